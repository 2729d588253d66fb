using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Drills;

/// <summary>
/// Powers a drill's node on again if quorum was lost while it was off, as when another node really fails. Any node that
/// knows of the drill does this. Powering on proves and starts nothing, so it needs no majority. A voter that was
/// excluded from a new generation stays off: it could form the old majority.
/// </summary>
internal static class DrillRescue
{
    // A node that has been off for longer may be off on purpose by now.
    private static readonly TimeSpan ValidFor = TimeSpan.FromHours(1);

    /// <summary>
    /// The power-on tasks, how long this node must be without quorum first, and the distrusted devices; null if nothing
    /// is due.
    /// </summary>
    public static (List<PowerTask> Tasks, TimeSpan After, ImmutableSortedSet<(NodeName Node, string Device)> Doubted)?
        Due(ClusterState committed, NodeName self, DateTimeOffset clock) =>
        committed.OpenDrill is
        { Kind: DrillKind.PowerOff, StruckAt: { } struckAt, Phase: DrillPhase.Struck or DrillPhase.Healing } drill
        && !drill.UsesWatchdog
        && clock - struckAt < ValidFor
        && drill.Hosts.Except(committed.LeftOut.Add(self)).ToList() is [_, ..] hosts
            ? (hosts.ConvertAll(host => new PowerTask(host, new PowerRequest(IsOn: true, drill.Index, Open: true))),
                drill.Lasts, DistrustedDevices.Of(committed))
            : null;
}
