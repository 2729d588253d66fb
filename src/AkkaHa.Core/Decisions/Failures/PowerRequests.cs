using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Starts;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>Decides which nodes are powered on or off, apart from fencing.</summary>
internal static class PowerRequests
{
    private const int MostDoublings = 6;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The open requests. A node that has since been admitted has none: it is on, and may run guests.
    /// </summary>
    public static ImmutableList<PowerTask> Open(ClusterState committed) =>
        [.. from node in committed.Nodes.Values
            where committed.IsArmed && node is { Condition: NodeCondition.Offline, Power.Open: true } && !IsOutdated(committed, node)
            select new PowerTask(node.Name, node.Power!)];

    public static string? Refusal(ClusterState projected, SwitchPower command, Observations seen, ManagerSettings settings)
    {
        if (ClusterStateMachine.Refusal(projected, command) is { } refusal)
            return refusal;
        if (settings.Fenceable?.Contains(command.Node) == false)
        {
            return $"{command.Node}: it has no fence device (akkaha.fencing.nodes.{command.Node}); "
                + "switch its power manually"
                + (command.On
                    ? "."
                    : $". If it then shows as lost, run 'akkaha fence confirm {command.Node} --i-know-it-is-off'.");
        }

        return !command.On && projected.Nodes[command.Node].Condition == NodeCondition.Online
            && !RemainingVotes.AreMajority(projected, seen, command.Node)
            ? $"{command.Node}: without this node the cluster would lose quorum and could not recover guests. "
                + "Bring another node back first."
            : null;
    }

    /// <summary>
    /// Closes finished requests, notes hosts that have power again, and powers fenced nodes on by policy.
    /// </summary>
    internal static IEnumerable<LogCommand> Decide(ClusterState state, Observations seen, ManagerSettings settings)
    {
        foreach (var ended in seen.Switched)
            yield return new EndPower(ended.Task.Node, ended.Task.Request.Index, ended.Result);
        foreach (var node in state.Nodes.Values.Where(node => IsOutdated(state, node)))
            yield return new EndPower(
                node.Name,
                node.Power!.Index,
                $"{node.Name} was not powered on: 'akkaha quorum expected' declared it dead after the request");
        foreach (var notice in EvidenceNotes.PowerReturns(state, seen))
            yield return notice;
        // Voters excluded by 'quorum expected' stay off: unaware of it, they could form the old majority. Only an
        // operator knows when they can reach this cluster.
        foreach (var name in settings.SwitchedOnAgain.Except(state.LeftOut).Where(n => settings.Fenceable?.Contains(n) != false))
        {
            if (state.Nodes.TryGetValue(name, out var node) && WasFenced(state, node)
                && !MayOutliveFence(node, settings) && HasWaited(state, node, seen.Clock))
                yield return new SwitchPower(name, On: true, "it was fenced, and akkaha.fencing.after-fence is on");
        }
    }

    // A host stays off if an operator has shut it down, has confirmed it off, or may be working on it.
    private static bool WasFenced(ClusterState state, NodeRecord node) =>
        node is { Condition: NodeCondition.Offline, Power: null, DenialIndex: not null, Maintenance: false }
        && node.Proof is { Kind: ProofKind.Device } proof && proof.Boot == node.Admitted
        && state.OpenDrill?.Hits(node.Name) != true;

    private static bool HasWaited(ClusterState state, NodeRecord node, DateTimeOffset now)
    {
        if (node.Losses is not [.., var lostAt])
            return true;
        var repeats = Math.Min(Quarantine.RecentLosses(node, lostAt) - 2, MostDoublings);
        // A start that comes late must ask a host that is on again, and would then wait for its boot.
        var hasWaitingGuests = state.Resources.Values.Any(
            guest => guest is { IsWanted: true, Owner: null, Actual: not (ActualState.Error or ActualState.Frozen) });
        var pause = repeats > 0 ? FirstPause * (1 << (repeats - 1)) : hasWaitingGuests ? FirstPause : TimeSpan.Zero;
        return (now - lostAt).Duration() >= pause;
    }

    // Powering it on lifts a fence that has only cut its storage, and its guests may still be running.
    private static bool MayOutliveFence(NodeRecord node, ManagerSettings settings) =>
        node is { Freeze.Overrun.Ticks: > 0, Proof.Kind: ProofKind.Device }
        && settings.FabricDevices.Overlaps(node.Proof.Devices);

    // The request predates the node's exclusion from the voters.
    private static bool IsOutdated(ClusterState state, NodeRecord node) =>
        node.Power is { IsOn: true, Open: true } order
        && state.LeftOut.Contains(node.Name) && order.Index < state.Configuration?.Index;
}
