using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Drills;

/// <summary>
/// Orders a node to inject a fault for a drill. The order is sent only briefly, and is accepted once per session. The
/// fault ends by itself.
/// </summary>
/// <param name="Session">The target session.</param>
/// <param name="Drill">The drill's log index.</param>
/// <param name="Kind">The kind of fault.</param>
/// <param name="Lasts">The fault's maximum duration; zero ends it now, if possible.</param>
internal sealed record DrillFault(Session Session, long Drill, DrillKind Kind, TimeSpan Lasts)
{
    // A late fault would hit a cluster that has moved on.
    private static readonly TimeSpan SendWindow = TimeSpan.FromSeconds(10);

    /// <summary>The other hosts of the target zone, which a partition does not cut off.</summary>
    public ImmutableList<NodeName> Spared { get; init; } = [];

    public static IEnumerable<DrillFault> Due(ClusterState committed, Observations seen) =>
        (committed.OpenDrill?.PerHost() ?? []).Select(host => Of(host, committed, seen)).OfType<DrillFault>();

    private static DrillFault? Of(Drill drill, ClusterState committed, Observations seen)
    {
        if (drill is not { StruckAt: { } struck, StruckSession: { } session }
            || committed.Nodes[drill.Node].Session != session)
            return null;
        var isInjectedByNode =
            drill.UsesWatchdog || drill.Kind is DrillKind.Partition or DrillKind.ServiceStop or DrillKind.Storage;
        if (isInjectedByNode && drill is { Phase: DrillPhase.Struck, Interrupted: null })
        {
            var fault = new DrillFault(session, drill.Index, drill.Kind, drill.Lasts)
            {
                Spared = [.. drill.Hosts.Where(host => host != drill.Node)],
            };
            return seen.Clock - struck < SendWindow ? fault : null;
        }

        return drill.Kind == DrillKind.Storage ? new(session, drill.Index, drill.Kind, TimeSpan.Zero) : null;
    }
}
