using System.Net;
using System.Net.Sockets;
using AkkaHa.Cli.Commands.Cluster;
using AkkaHa.Cli.Import;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Reload;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Setup;

/// <summary>The details of a joining host that a running cluster needs to add it.</summary>
internal sealed record JoinRequest(NodeName Node, string? Address, string? Fqdn, string? Bmc, bool IsArbiter)
{
    /// <summary>Whether it takes the place of another machine with its name.</summary>
    public bool Replaces { get; init; }

    /// <summary>Whether the operator has confirmed that the machine which it replaces is off.</summary>
    public bool IsOldMachineOff { get; init; }

    /// <summary>This host's fully qualified name; null if it has none.</summary>
    public static string? LocalFqdn()
    {
        try
        {
            var name = Dns.GetHostEntry(Dns.GetHostName()).HostName;
            return name.Contains('.', StringComparison.Ordinal) && Uri.CheckHostName(name) == UriHostNameType.Dns
                ? name
                : null;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    /// <summary>
    /// The local address that routes to a host; null if the name does not resolve, like an SSH alias.
    /// </summary>
    private static string? LocalAddressToward(string host)
    {
        try
        {
            return LocalAddress.Toward(host, SetupAnswers.Port);
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }

    public static string? HostName(string? text, string option) =>
        text is null || Uri.CheckHostName(text) != UriHostNameType.Unknown
            ? text
            : throw new FormatException($"{option}: '{text}' is not a host name or an IP address.");

    /// <summary>Requests an invitation over SSH. <c>ssh</c> itself prompts for a password on the terminal.</summary>
    public async Task<string> SendAsync(
        string host, IClusterPlatform? platform, Questions? questions, CancellationToken stop)
    {
        // Proxmox nodes usually know each other's names only from corosync.conf.
        if (LocalAddressToward(host) is null && NodeName.IsValid(host)
            && platform?.Links(ImportFile.Lines).GetValueOrDefault(new NodeName(host)) is [var link, ..])
            host = link;
        var invite = string.Join(' ', (this with { Address = Address ?? LocalAddressToward(host) }).RemoteArguments());
        string[] arguments = ["--", $"root@{HostText.Bare(host)}", "akkaha", "setup", invite];
        var (exitCode, invitation) = await TerminalTool.OutputAsync("ssh", arguments, stop).ConfigureAwait(false);
        if (exitCode == MachineReplacement.NeedsConfirmation && !IsOldMachineOff)
        {
            var question = $"Is the old {Node} without power, or was this machine the old {Node}?";
            return await questions.ConfirmOrDefaultAsync(question, byDefault: false).ConfigureAwait(false)
                ? await (this with { IsOldMachineOff = true }).SendAsync(host, platform, questions, stop)
                    .ConfigureAwait(false)
                : throw new OperatorException($"{Node} was not replaced. Power the old machine off, and try again.");
        }

        return exitCode == ExitCodes.Ok
            ? invitation
            : throw new InvalidOperationException(
                $"{host} returned no invitation. Fix the error above and try again. If SSH is unavailable, run on {host}: "
                + $"akkaha setup {invite} > FILE; copy the file here, and run: akkaha setup --join - < FILE");
    }

    private IEnumerable<string> RemoteArguments()
    {
        (string Option, string? Value)[] options =
        [
            ("--invite", Node.Value), ("--address", Address), ("--fqdn", Fqdn),
            ("--bmc", Bmc is null ? null : $"{Node}={Bmc}"), ("--arbiter", IsArbiter ? Node.Value : null),
        ];
        return options.Where(each => each.Value is not null)
            .Select(each => $"{each.Option} '{each.Value!.Replace("'", "'\\''", StringComparison.Ordinal)}'")
            .Concat(Replaces ? ["--replace"] : [])
            .Concat(IsOldMachineOff ? ["--i-know-it-is-off"] : []);
    }

    /// <summary>
    /// Adds the node to the configuration of all nodes. Standard output is reserved for the invitation.
    /// </summary>
    public async Task AddTo(NodeSettings cluster)
    {
        var entries = NodeEntry(cluster) + (Bmc is null ? "" : await BmcEntries(cluster, Bmc).ConfigureAwait(false));
        var endpoint = NodeEndpoint.Of(cluster);
        await using var client = OperatorClient.Start(endpoint);
        var shown = await client.Ask(endpoint, new ShowConfig()).ConfigureAwait(false);
        var change = new ChangeConfig { Text = $"{shown.Text.TrimEnd()}\n{entries}\n", BasedOn = shown.Revision };
        if (ConfigCommand.Print(await client.Ask(endpoint, change).ConfigureAwait(false), Console.Error) != 0)
            throw new OperatorException($"Not all nodes know {Node} yet. Fix that, and run the same command again.");
        if (Bmc is null && !IsArbiter)
            await Console.Error.WriteLineAsync(
                $"!!  {Node} has no fence device. To add one: akkaha setup --bmc {Node}=ADDRESS").ConfigureAwait(false);
    }

    private string NodeEntry(NodeSettings cluster)
    {
        if (Address is null)
            throw new FormatException(
                $"{Node} is not one of {string.Join(", ", cluster.Nodes.Keys)}. To add it, give --address.");
        var role =
            IsArbiter ? "role = arbiter" : cluster.Voters.Count < Configuration.MaxVoters ? "votes = 1" : "votes = 0";
        var address = Conversions.Quoted(HostText.WithPort(Address, cluster.Self.Port));
        return $"akkaha.nodes.{Node} {{ address = {address}, {role} }}";
    }

    private async Task<string> BmcEntries(NodeSettings cluster, string address)
    {
        var model = cluster.FenceDevices.Values
            .FirstOrDefault(device => device.HasBmcLogin && !SetupBmc.IsPlug(address))
            ?? throw new FormatException("A join can only copy the login of another BMC. "
                + $"Join without --bmc, then run: akkaha setup --bmc {Node}={address}");
        var values = SettingsDiff.Values(cluster);
        string? Copied(string key) => values.GetValueOrDefault($"akkaha.fencing.devices.{model.Name}.{key}")?.GetString();
        var file = Copied("password-file")!;
        var bmc = await SetupBmc.Detect(Node, address, Copied("user")!, SecretFile.Read(file), file, CancellationToken.None)
            .ConfigureAwait(false);
        if (SetupBmc.Refusal([bmc]) is { } refusal)
            throw new FormatException($"{refusal} Give it the login of the other BMCs, or join without --bmc.");
        bmc.Print(Console.Error);
        var isIpmi = bmc.Found is { UsesRedfish: false };
        return bmc.Entries(isIpmi && Copied("privilege") is { } level ? $", privilege = {level}" : "");
    }
}
