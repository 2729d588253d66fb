using System.Globalization;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// When many nodes are lost at once, the network or the observer is the likelier fault. Above a limit, no fence device
/// is used until an operator approves. Denials and the self-fence bound still apply.
/// </summary>
internal static class FenceStorm
{
    /// <summary>Losses further apart than this are no storm.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    /// <summary>The number of nodes that are lost and unproven, or were lost within the window.</summary>
    public static int Size(ClusterState state, DateTimeOffset now) => state.Nodes.Values.Count(n =>
        n.Condition == NodeCondition.Lost || (n.Losses is [.., var last] && last <= now && now - last < Window));

    /// <summary>Whether fencing a lost node needs approval. A <paramref name="limit"/> of 0 means no limit.</summary>
    public static bool HoldsBack(ClusterState state, NodeRecord node, DateTimeOffset now, int limit) =>
        limit > 0 && !node.IsFencingApproved && Size(state, now) > limit;

    internal static RecordIncident Incident(NodeRecord node, int limit) => new(
        node.Name.Value,
        string.Create(
            CultureInfo.InvariantCulture,
            $"{node.Name} was lost (entry {node.DenialIndex}), and more than {limit} nodes are unproven or were lost "
            + $"within {Window.TotalSeconds:0} s: its fence devices are not used before an operator says "
            + $"'akkaha fence approve {node.Name}'. ")
        + (LostNodes.EndsByTime(node)
            ? "Its self-fence bound goes on."
            : "No watchdog guards its guests, so nothing else proves it off."));

    /// <summary>The status text; empty if the fence is not held back.</summary>
    public static string Describe(ClusterState state, NodeRecord node, DateTimeOffset now, int limit) =>
        node is { Condition: NodeCondition.Lost, Fence: null } && HoldsBack(state, node, now, limit)
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"held back: {Size(state, now)} nodes are unproven or were lost within {Window.TotalSeconds:0} s, "
                + $"more than akkaha.fencing.storm-limit = {limit}; "
                + $"run 'akkaha fence approve {node.Name}' to fence it")
            : "";
}
