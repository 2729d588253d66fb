using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Node.Hocon;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Setup;

/// <summary>A node's BMC, with the protocol that was found at its address, or its smart plug.</summary>
internal sealed record SetupBmc(NodeName Node, string Address, string User, string PasswordFile, BmcProbe? Found)
{
    private static readonly string[] _plugTypes = ["shelly", "tasmota"];

    public string Name => $"{(Found is null ? "plug" : "bmc")}-{Node}";

    /// <summary>The device's settings, as HOCON.</summary>
    public string Settings =>
        $"type = {PlugType(Address) ?? (Found!.UsesRedfish ? "redfish" : "ipmi")}, "
        + $"host = {Conversions.Quoted(HostOf(Address))}, "
        + (Found is null ? "" : $"user = {Conversions.Quoted(User)}, ")
        + $"password-file = {Conversions.Quoted(PasswordFile)}"
        + (Found is { UsesRedfish: true, Fingerprint: { } pinned } ? $", fingerprint = \"{pinned}\"" : "");

    public static bool IsPlug(string address) => PlugType(address) is not null;

    /// <summary>Parses <c>pve1=10.0.1.1,pve2=shelly:10.0.1.2</c>.</summary>
    public static ImmutableSortedDictionary<NodeName, string> Addresses(
        IEnumerable<string> typed, string option, IEnumerable<NodeName> nodes)
    {
        var addresses = SetupAnswers.Addresses(typed, option);
        if (addresses.Keys.Except(nodes).ToList() is [var unknown, ..])
            throw new FormatException($"{option}: unknown node {unknown}; expected one of {string.Join(", ", nodes)}.");
        foreach (var address in addresses.Values)
            BmcProbe.CheckAddress(HostOf(address));
        return addresses;
    }

    public static async Task<SetupBmc> Detect(
        NodeName node, string address, string user, string password, string passwordFile, CancellationToken stop) => new(
        node, address, user, passwordFile,
        IsPlug(address)
            ? null
            : await BmcProbe.RunAsync(address, user, password, passwordFile, SystemClock.Instance, stop)
                .ConfigureAwait(false));

    /// <summary>The lines that add it to a configuration.</summary>
    public string Entries(string moreSettings = "") =>
        $"\nakkaha.fencing.devices.{Name} {{ {Settings}{moreSettings} }}\nakkaha.fencing.nodes.{Node} = [[{Name}]]";

    /// <summary>A sentence about the BMCs that refuse the login; null if none does.</summary>
    public static string? Refusal(IEnumerable<SetupBmc> bmcs) =>
        bmcs.Where(bmc => bmc.Found is { RefusesLogin: true }).ToList() is [var first, ..] all
            ? $"The BMC of {string.Join(", ", all.Select(bmc => bmc.Node))} refuses the user '{first.User}' with that password."
            : null;

    public void Print(TextWriter output)
    {
        if (Found is null)
        {
            output.WriteLine($"Plug of {Node} ({HostOf(Address)}): {PlugType(Address)}");
            return;
        }

        var title = $"BMC of {Node} ({Address})";
        if (Found is { HasIpmi: false, HasRedfish: false })
        {
            output.WriteLine($"!!  {title}: no answer over Redfish or IPMI, so IPMI is assumed. Run: akkaha fence test");
            return;
        }

        output.WriteLine($"{title}: {(Found.UsesRedfish ? "Redfish" : "IPMI")}");
        if (Found is { UsesRedfish: true, Fingerprint: { } pinned })
            output.WriteLine($"    Pinned its certificate, SHA-256 {pinned}");
        if (Found.IpmiError is { } untested)
            output.WriteLine($"!!  Its login could not be tested: {untested}");
        if (Found is { HasRedfish: true, RedfishError: { } error })
            output.WriteLine($"!!  Its Redfish service {error}.");
    }

    private static string? PlugType(string address) =>
        Array.Find(_plugTypes, type => address.StartsWith($"{type}:", StringComparison.OrdinalIgnoreCase));

    private static string HostOf(string address) =>
        PlugType(address) is { } type ? address[(type.Length + 1)..] : address;
}
