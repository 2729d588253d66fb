using System.Globalization;
using System.Net;
using System.Net.Sockets;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drills;

/// <summary>Injects faults on a Linux host, with <c>nft</c>, signals and the watchdog feeder.</summary>
internal sealed class NodeFaults(IReadOnlyCollection<(NodeName Node, string Host)> peers, IToolRunner tools)
    : INodeFaults
{
    private const string Table = "akkaha_drill";

    private static readonly TimeSpan ToolTimeout = TimeSpan.FromSeconds(10);

    // A separate process ends the stop. It has its own session, so it outlives its parent, and it keeps no pipe open.
    private const string Pause = """
        exec < /dev/null > /dev/null 2>&1
        sleep 0.5
        kill -STOP "$1"
        sleep "$2"
        kill "-$3" "$1"
        """;

    public FeederClient? Feeder { get; init; }

    public async Task<string?> PartitionAsync(TimeSpan lasts, params IReadOnlyCollection<NodeName> spared)
    {
        IPAddress[] addresses;
        try
        {
            var others = peers.Where(peer => !spared.Contains(peer.Node)).Select(peer => peer.Host);
            var resolved = await Task.WhenAll(others.Select(Dns.GetHostAddressesAsync)).ConfigureAwait(false);
            addresses = [.. resolved.SelectMany(a => a).Distinct()];
        }
        catch (SocketException e)
        {
            return $"cannot resolve the address of another node: {e.Message}";
        }

        // In a lab all nodes can share one host: its kernel would cut all of them off from each other.
        if (Array.Find(addresses, a => IPAddress.IsLoopback(a) || Interfaces.With(a) is not null) is { } own)
            return $"{own} is the address of both this host and another node, so they cannot be partitioned";
        var command = new ToolCommand("nft", ["-f", "-"], ToolTimeout) { Input = Rules(addresses, lasts) };
        return await Run(command).ConfigureAwait(false);
    }

    public Task<string?> StandStillAsync(TimeSpan lasts) => Run(Suspend(Environment.ProcessId, lasts));

    async Task<string?> INodeFaults.HangAsync(TimeSpan lasts)
    {
        if (Feeder is null)
            return "it has no watchdog";
        // A watchdog that lets the host outlive this is no proof. Only a new daemon says so, and systemd starts one.
        var hang = Suspend(Environment.ProcessId, lasts, ServiceUnit.OwnName() is null ? "CONT" : "KILL");
        var problem = await Feeder.WithholdAsync(lasts).ConfigureAwait(false) ?? await Run(hang).ConfigureAwait(false);
        if (problem is not null)
            await Feeder.WithholdAsync(TimeSpan.Zero).ConfigureAwait(false);
        return problem;
    }

    internal static ToolCommand Suspend(int process, TimeSpan lasts, string end = "CONT") => new(
        "setsid",
        ["--fork", "sh", "-c", Pause, "drill-pause", Text(process), Text((long)Math.Ceiling(lasts.TotalSeconds)), end],
        ToolTimeout);

    /// <summary>
    /// The rules, as one transaction that first removes an earlier drill's table. The kernel expires each address
    /// whatever happens to the daemon, and a reboot clears the rules.
    /// </summary>
    internal static string Rules(IEnumerable<IPAddress> addresses, TimeSpan lasts)
    {
        var elements = addresses.Select(a => string.Create(
            CultureInfo.InvariantCulture,
            $"add element inet {Table} {(a.AddressFamily == AddressFamily.InterNetworkV6 ? "nodes6" : "nodes4")} {{ {a} timeout {Math.Ceiling(lasts.TotalSeconds)}s }}"));
        return $$"""
            table inet {{Table}}
            delete table inet {{Table}}
            table inet {{Table}} {
              set nodes4 { type ipv4_addr; flags timeout; }
              set nodes6 { type ipv6_addr; flags timeout; }
              chain in { type filter hook input priority raw; ip saddr @nodes4 drop; ip6 saddr @nodes6 drop; }
              chain out { type filter hook output priority raw; ip daddr @nodes4 drop; ip6 daddr @nodes6 drop; }
            }
            {{string.Join('\n', elements)}}

            """;
    }

    private async Task<string?> Run(ToolCommand command)
    {
        try
        {
            var result = await tools.RunAsync(command).ConfigureAwait(false);
            return result.Succeeded ? null : $"{command.Program} failed: {result.LastWords}";
        }
        catch (ToolMissingException e)
        {
            return e.Message;
        }
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
