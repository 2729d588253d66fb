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

    public static DrillFault? Due(ClusterState committed, Observations seen)
    {
        if (committed.OpenDrill is not { StruckAt: { } struck, StruckSession: { } session } drill
            || committed.Nodes[drill.Node].Session != session)
            return null;
        var isInjectedByNode =
            drill.UsesWatchdog || drill.Kind is DrillKind.Partition or DrillKind.ServiceStop or DrillKind.Storage;
        if (isInjectedByNode && drill is { Phase: DrillPhase.Struck, Interrupted: null })
            return seen.Clock - struck < SendWindow ? new(session, drill.Index, drill.Kind, drill.Lasts) : null;
        return drill.Kind == DrillKind.Storage ? new(session, drill.Index, drill.Kind, TimeSpan.Zero) : null;
    }
}
