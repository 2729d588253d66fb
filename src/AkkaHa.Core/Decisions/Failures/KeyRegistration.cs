using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>What a node does about its key on reserved LUNs.</summary>
internal enum KeyStep
{
    /// <summary>It registers its key, and reserves the LUNs unless they are reserved.</summary>
    Register,

    /// <summary>Its key is registered.</summary>
    Keep,

    /// <summary>Nobody has a key, so all nodes can write. It tries again later.</summary>
    Postpone,

    /// <summary>Only other nodes can write. It starts no guest, and tries again later.</summary>
    Refuse,
}

/// <summary>Decides when a node is unfenced, which means that it registers its key with a SCSI reservation.</summary>
internal static class KeyRegistration
{
    /// <summary>The session in which a boot is admitted; null if it is not. A fenced boot needs a new one.</summary>
    public static Session? SessionOf(ClusterState state, Boot boot) =>
        state.Nodes.GetValueOrDefault(boot.Node) is { IsOnline: true } node && node.Admitted == boot
            ? node.Session
            : null;

    /// <param name="state">The committed state.</param>
    /// <param name="self">The node, which is admitted.</param>
    /// <param name="isEmpty">
    /// Whether it has no guest and no pending write. It may have been fenced a moment ago, and these would then reach
    /// disks that another node uses.
    /// </param>
    /// <param name="registered">The nodes that have a key.</param>
    /// <param name="users">The nodes that the reservation fences.</param>
    public static KeyStep Decide(
        ClusterState state, NodeName self, bool isEmpty, IReadOnlySet<NodeName> registered,
        IReadOnlyCollection<NodeName> users)
    {
        // A new reservation would cut these guests off.
        var writers =
            from guest in state.Resources.Values
            where guest is { Owner: not null, Actual: not ActualState.Starting }
            let node = guest.Owner!.Value.Node
            where node != self && state.Nodes[node].IsOnline && users.Contains(node)
            select node;
        // An older node never registers, and may get guests at any time.
        var dependents = state.FeatureLevel >= FeatureLevel.Release04 ? writers : users.Where(node => node != self);
        return isEmpty && dependents.All(registered.Contains) ? KeyStep.Register
            : registered.Contains(self) ? KeyStep.Keep
            : registered.Count == 0 ? KeyStep.Postpone
            : KeyStep.Refuse;
    }
}
