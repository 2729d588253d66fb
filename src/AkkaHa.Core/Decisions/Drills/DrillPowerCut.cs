using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Drills;

/// <summary>
/// Asks a node to cut the power of a drill's target. That is no fence and proves nothing: the cluster must detect the
/// loss and fence the target as after any power cut.
/// </summary>
/// <param name="Drill">The drill's log index.</param>
/// <param name="Distrusted">The target's devices that must not be used.</param>
internal sealed record DrillPowerCut(long Drill, ImmutableList<string> Distrusted)
{
    /// <summary>Chooses how a power-off drill takes its node down.</summary>
    public static BeginDrill WithMethod(BeginDrill drill, ClusterState state, ManagerSettings settings)
    {
        var cuts = drill.Kind == DrillKind.PowerOff;
        var isOnlyFence =
            state.HostsNamed(drill.Node).Exists(host => !settings.CanSwitch(host.Name) && host.Terms.IsArmed);
        return drill with { CutsPower = cuts, UsesWatchdog = cuts && (drill.UsesWatchdog || isOnlyFence) };
    }

    public static bool IsPending(Drill drill) =>
        drill is { CutsPower: true, UsesWatchdog: false, Phase: DrillPhase.Struck, Interrupted: null }
        && !drill.Timeline.Exists(moment => moment.Event == DrillProgress.NodeLost);

    /// <summary>The order and the node that executes it. A host often cannot reach its own BMC.</summary>
    public static (DrillPowerCut Order, NodeName By)? Due(ClusterState committed, Observations seen)
    {
        if (committed is not { IsArmed: true, OpenDrill: { } drill }
            || !IsPending(drill) || drill.StruckIn != seen.Epoch
            || !drill.PerHost().All(host => host.StruckSession is { } session && committed.IsOpen(session))
            || DrillRefusals.CostsMajority(committed, drill.Kind, drill.Node, seen))
            return null;
        var by = committed.Nodes.Keys.Where(seen.Reached.Contains).Prepend(seen.Epoch.Node)
            .FirstOrDefault(node => !drill.Hits(node), drill.Hosts.First());
        return (new(drill.Index, [.. drill.Hosts.SelectMany(host => committed.Nodes[host].DoubtedDevices)]), by);
    }
}
