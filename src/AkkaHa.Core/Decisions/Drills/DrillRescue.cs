using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Drills;

/// <summary>
/// A drill has a node switched off, and another one fails for good reason: then no majority may be left that could have the first one switched on again. Any
/// node does it that has heard of the drill. Power that comes on proves nothing and starts nothing, so no majority is needed. A voter that was left out of
/// a new generation stays off: it could form the old majority.
/// </summary>
internal static class DrillRescue
{
    // What is off for longer may be off on purpose by now.
    private static readonly TimeSpan ValidFor = TimeSpan.FromHours(1);

    /// <summary>What is to be switched on, after how long outside of any quorate cluster, and the devices that are not believed; null for nothing.</summary>
    /// <param name="committed">What this node knows as committed.</param>
    /// <param name="self">This node.</param>
    /// <param name="clock">The wall clock.</param>
    public static (PowerTask Task, TimeSpan After, ImmutableSortedSet<(NodeName Node, string Device)> Doubted)? Due(ClusterState committed, NodeName self, DateTimeOffset clock) =>
        committed.OpenDrill is { Kind: DrillKind.PowerOff, StruckAt: { } struckAt, Phase: DrillPhase.Struck or DrillPhase.Healing } drill
        && drill.Node != self && !committed.LeftOut.Contains(drill.Node) && clock - struckAt < ValidFor
            ? (new PowerTask(drill.Node, new PowerRequest(IsOn: true, drill.Index, Open: true)), drill.Lasts, DeviceDoubts.Of(committed))
            : null;
}
