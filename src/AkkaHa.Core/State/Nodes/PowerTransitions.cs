using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>What the commands that switch power make of the committed state. Each can be given again without another effect.</summary>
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
        // Devices may carry out late what was withdrawn: the two would overtake each other.
        if (node.Power is { Open: true } open && open.IsOn != command.On)
            return new Applied(
                state,
                $"{command.Node}: it is being powered {(open.IsOn ? "on" : "off")}; "
                + "try again when that has finished.");
        return command.On ? On(state, entry, node) : Off(state, entry, node, command);
    }

    public static Applied Apply(ClusterState state, EndPower command) =>
        state.Nodes.TryGetValue(command.Node, out var node) && node.Power is { Open: true } power && power.Index == command.OrderIndex
            ? state.With(node with { Power = power with { Open = false } })
            : new Applied(state, $"{command.Node}: no such power request is pending.");

    public static Applied Apply(ClusterState state, LogEntry entry, NoticePower command) =>
        state.Nodes.GetValueOrDefault(command.Node) is { IsTakenForOff: true, Power: null or { Open: false } } node && command.AsOf >= node.OffIndex
            ? state.With(node with { HoldsStrangers = true, Power = new PowerRequest(IsOn: true, entry.Index, Open: false) })
            : new Applied(
                state,
                $"{command.Node}: it is not considered off, has a pending power request, "
                + "or was proven off after that reading.");

    private static Applied On(ClusterState state, LogEntry entry, NodeRecord node) => node.Condition switch
    {
        NodeCondition.Online => state,
        // With two outlets, one that comes on again while the other goes off would make each look off in its turn, and the node never was.
        NodeCondition.Lost =>
            new Applied(state, $"{node.Name}: it is being fenced and cannot be powered on until it is proven off."),
        NodeCondition.Offline when node.Power is { IsOn: true, Open: true } => state,
        NodeCondition.Offline => state.With(node with { Power = new PowerRequest(IsOn: true, entry.Index, Open: true) }),
        _ => throw new InvariantViolation($"{node.Name} is in the unknown condition {node.Condition}"),
    };

    private static Applied Off(ClusterState state, LogEntry entry, NodeRecord node, SwitchPower command)
    {
        // Who has a node switched off wants it to stay so: the policy for fenced nodes does not apply.
        var staysOff = new PowerRequest(IsOn: false, entry.Index, Open: false);
        switch (node.Condition)
        {
            case NodeCondition.Online:
                var lost = NodeTransitions.Lose(state, entry, node with { HoldsStrangers = node.HoldsStrangers || command.At is not null }, command.Why, node.Losses, fences: true, command.At, command.At);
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
                return state.With(node with { Power = staysOff with { Open = true, WasOn = command.At is not null && node.IsOnAgain } });
            default:
                throw new InvariantViolation($"{node.Name} is in the unknown condition {node.Condition}");
        }
    }
}
