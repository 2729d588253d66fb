using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Drills;

/// <summary>
/// Has a node break something of its own for a drill. It is told for a moment only, and takes it once in a session: what it does ends by itself, and
/// begins no second time.
/// </summary>
/// <param name="Session">The session.</param>
/// <param name="Drill">The drill, by its log entry.</param>
/// <param name="Kind">What is to be broken.</param>
/// <param name="Lasts">After how long it ends at the latest; zero to end it now, where that can be.</param>
internal sealed record DrillBlow(Session Session, long Drill, DrillKind Kind, TimeSpan Lasts)
{
    // A blow that comes late would hit a cluster that has gone on.
    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(10);

    /// <summary>What the struck node is to be told now; null for nothing.</summary>
    public static DrillBlow? Due(ClusterState committed, Observations seen)
    {
        if (committed.OpenDrill is not { StruckAt: { } struck, StruckSession: { } session } drill || committed.Nodes[drill.Node].Session != session)
            return null;
        return drill.Kind switch
        {
            DrillKind.Partition or DrillKind.ServiceStop or DrillKind.Storage when drill is { Phase: DrillPhase.Struck, Interrupted: null } =>
                seen.Clock - struck < Moment ? new DrillBlow(session, drill.Index, drill.Kind, drill.Lasts) : null,
            DrillKind.Storage => new DrillBlow(session, drill.Index, drill.Kind, TimeSpan.Zero),
            _ => null,
        };
    }
}
