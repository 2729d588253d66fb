using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.Nodes;

/// <summary>Applies the power commands. All are idempotent.</summary>
internal static class PowerTransitions
{
    public static Applied Apply(ClusterState state, LogEntry entry, SwitchPower command)
    {
        if (!state.Nodes.TryGetValue(command.Node, out var node))
            return new Applied(state, state.NoSuchHost(command.Node));
        if (!state.IsArmed)
            return new Applied(
                state,
                $"{command.Node}: the cluster is disarmed and does not power nodes on or off. "
                + "Run 'akkaha arm' first.");
        // A device may execute a withdrawn request late, so the two could be reordered.
        if (node.Power is { Open: true } open && open.IsOn != command.On)
            return new Applied(
                state,
                $"{command.Node}: it is being powered {(open.IsOn ? "on" : "off")}; "
                + "try again when that has finished.");
        return command.On ? On(state, entry, node) : Off(state, entry, node, command);
    }

    public static Applied Apply(ClusterState state, EndPower command) =>
        state.Nodes.TryGetValue(command.Node, out var node) && node.Power is { Open: true } power
        && power.Index == command.OrderIndex
            ? state.With(node with { Power = power with { Open = false } })
            : new Applied(state, $"{command.Node}: no such power request is pending.");

    public static Applied Apply(ClusterState state, LogEntry entry, NoticePower command) =>
        state.Nodes.GetValueOrDefault(command.Node) is { IsTakenForOff: true, Power: null or { Open: false } } node
        && command.AsOf >= node.OffIndex
            ? state.With(node with { HoldsStrangers = true, Power = new PowerRequest(IsOn: true, entry.Index, Open: false) })
            : new Applied(
                state,
                $"{command.Node}: it is not considered off, has a pending power request, "
                + "or was proven off after that reading.");

    private static Applied On(ClusterState state, LogEntry entry, NodeRecord node) => node.Condition switch
    {
        NodeCondition.Online => state,
        // With two outlets, one could come on while the other goes off. Both would read off, yet the node never was.
        NodeCondition.Lost =>
            new Applied(state, $"{node.Name}: it is being fenced and cannot be powered on until it is proven off."),
        NodeCondition.Offline when node.Power is { IsOn: true, Open: true } => state,
        NodeCondition.Offline => state.With(node with { Power = new PowerRequest(IsOn: true, entry.Index, Open: true) }),
        _ => throw new InvariantViolation($"{node.Name} is in the unknown condition {node.Condition}"),
    };

    private static Applied Off(ClusterState state, LogEntry entry, NodeRecord node, SwitchPower command)
    {
        // An explicit power-off is meant to last, so the policy for fenced nodes does not apply.
        var staysOff = new PowerRequest(IsOn: false, entry.Index, Open: false);
        switch (node.Condition)
        {
            case NodeCondition.Online:
                var marked = node with { HoldsStrangers = node.HoldsStrangers || command.At is not null };
                var lost = NodeTransitions.Lose(
                    state, entry, marked, command.Why, node.Losses, fences: true, command.At, command.At);
                return lost.With(lost.Nodes[node.Name] with { Power = staysOff });
            case NodeCondition.Lost:
                return state.With(node with
                {
                    Power = staysOff,
                    IsFencingApproved = true,
                    Fence = node.Fence ?? new FenceAttempt(node.Admitted!.Value, entry.Index, Open: true),
                });
            case NodeCondition.Offline when node.Power is { IsOn: false, Open: true }:
                return state;
            case NodeCondition.Offline:
                var wasOn = command.At is not null && node.IsOnAgain;
                return state.With(node with { Power = staysOff with { Open = true, WasOn = wasOn } });
            default:
                throw new InvariantViolation($"{node.Name} is in the unknown condition {node.Condition}");
        }
    }
}
