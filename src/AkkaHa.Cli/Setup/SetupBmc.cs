using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Node.Hocon;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Setup;

/// <summary>A node's BMC, with the protocol that was found at its address.</summary>
internal sealed record SetupBmc(NodeName Node, string Address, string User, string PasswordFile, BmcProbe Found)
{
    /// <summary>The device's settings, as HOCON.</summary>
    public string Settings =>
        $"type = {(Found.UsesRedfish ? "redfish" : "ipmi")}, host = {Conversions.Quoted(Address)}, "
        + $"user = {Conversions.Quoted(User)}, password-file = {Conversions.Quoted(PasswordFile)}"
        + (Found is { UsesRedfish: true, Fingerprint: { } pinned } ? $", fingerprint = \"{pinned}\"" : "");

    public static async Task<SetupBmc> Detect(
        NodeName node, string address, string user, string password, string passwordFile, CancellationToken stop) => new(
        node, address, user, passwordFile,
        await BmcProbe.RunAsync(address, user, password, passwordFile, SystemClock.Instance, stop)
            .ConfigureAwait(false));

    /// <summary>A sentence about the BMCs that refuse the login; null if none does.</summary>
    public static string? Refusal(IEnumerable<SetupBmc> bmcs) =>
        bmcs.Where(bmc => bmc.Found.RefusesLogin).ToList() is [var first, ..] all
            ? $"The BMC of {string.Join(", ", all.Select(bmc => bmc.Node))} refuses the user '{first.User}' with that password."
            : null;

    public void Print(TextWriter output)
    {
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
}
