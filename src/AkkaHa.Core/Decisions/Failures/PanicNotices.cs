using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// Decides when a BMC's event log is read. Linux can record a panic there. A record that follows a mark from the
/// current boot ends the grace period of a silent node. It is no proof: the node is fenced as usual.
/// </summary>
internal static class PanicNotices
{
    /// <summary>How often a mark is renewed. It is useless once the log has been cleared.</summary>
    public static readonly TimeSpan MarkInterval = TimeSpan.FromMinutes(5);

    /// <summary>How often the log of a silent node is read.</summary>
    public static readonly TimeSpan ReadInterval = TimeSpan.FromSeconds(2);

    /// <summary>The boots whose logs are marked.</summary>
    public static IEnumerable<Boot> Marked(ClusterState state, Observations seen) =>
        from report in seen.OnlineReports(state)
        where !report.AwaitsCrashDump && !seen.Unreachable.Contains(report.Session.Node)
        select report.Session.Boot;

    /// <summary>The command that records a mark; null if it is known already or no longer wanted.</summary>
    public static SetEventLogMark? Record(ClusterState state, Observations seen, Boot boot, EventLogMark mark) =>
        Marked(state, seen).Contains(boot) && state.Nodes[boot.Node].EventLogMark != mark ? new(boot, mark) : null;

    /// <summary>A host that has loaded a crash kernel keeps its grace period, in which it can save a dump.</summary>
    public static IEnumerable<LogCommand> Withdrawals(ClusterState state, Observations seen) =>
        from report in seen.OnlineReports(state)
        where report.AwaitsCrashDump && state.Nodes[report.Session.Node].EventLogMark is not null
        select new SetEventLogMark(report.Session.Boot, Mark: null);

    /// <summary>The silent boots whose logs may show a panic.</summary>
    public static IEnumerable<(Boot Boot, EventLogMark Mark)> Suspects(ClusterState state, Observations seen) =>
        from node in state.Nodes.Values
        where node is { IsOnline: true, EventLogMark: not null } && IsSilent(node.Name, seen)
            && !seen.Panicked.Contains(node.Name) && !DaemonStops.RunsWithoutDaemon(node, seen)
        select (node.Admitted!.Value, node.EventLogMark!);

    /// <summary>Records a notice, unless the node has returned while its log was read.</summary>
    public static Observations Found(ClusterState state, Observations seen, Boot boot) =>
        Suspects(state, seen).Any(suspect => suspect.Boot == boot)
            ? seen with { Panicked = seen.Panicked.Add(boot.Node) }
            : seen;

    private static bool IsSilent(NodeName node, Observations seen) =>
        !seen.Members.Contains(node) || seen.Unreachable.Contains(node);
}
