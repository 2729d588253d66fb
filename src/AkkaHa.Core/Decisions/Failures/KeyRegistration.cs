using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>What a node does next about one LUN of a reservation device.</summary>
internal enum KeyStep
{
    /// <summary>It registers its key, which cuts off no other host.</summary>
    Register,

    /// <summary>It reserves the LUN, which cuts off every host without a key.</summary>
    Reserve,

    /// <summary>It has a key, and the LUN is reserved.</summary>
    Keep,

    /// <summary>It has no key, and is not empty.</summary>
    AwaitEmpty,

    /// <summary>It has a key, but a reservation would cut off another node.</summary>
    AwaitOtherKeys,
}

/// <summary>Decides when a node registers its key, which unfences it, and when it reserves a LUN.</summary>
/// <param name="State">The committed state.</param>
/// <param name="Self">The node, which is admitted.</param>
/// <param name="Users">The nodes that the reservation fences.</param>
internal sealed record KeyRegistration(ClusterState State, NodeName Self, IReadOnlyCollection<NodeName> Users)
{
    /// <summary>The session in which a boot is admitted; null if it is not. A fenced boot needs a new one.</summary>
    public static Session? SessionOf(ClusterState state, Boot boot) =>
        state.Nodes.GetValueOrDefault(boot.Node) is { IsOnline: true } node && node.Admitted == boot
            ? node.Session
            : null;

    /// <summary>Whether only other hosts can write to a LUN. The node then starts no guest.</summary>
    public static bool IsCutOff(LunKeys lun, NodeName node) =>
        lun.Writers != LunWriters.Everyone && !lun.Registered.Contains(node);

    /// <param name="lun">The LUN as it was just read.</param>
    /// <param name="isEmpty">
    /// Whether the node has no guest, no start under way and no pending write. It may be fenced at any moment, and
    /// these would then reach disks that another node uses.
    /// </param>
    /// <param name="hasRegistered">
    /// Whether it has registered in this session. An older key may be bound to the SCSI sessions of an earlier boot.
    /// </param>
    public KeyStep Decide(LunKeys lun, bool isEmpty, bool hasRegistered)
    {
        var (hasKey, isReserved) = (lun.Registered.Contains(Self), lun.Writers != LunWriters.Everyone);
        if (isEmpty && !(hasKey && hasRegistered))
            return KeyStep.Register;
        if (!hasKey)
            return KeyStep.AwaitEmpty;
        return isReserved ? KeyStep.Keep : WouldCutOff(lun).Any() ? KeyStep.AwaitOtherKeys : KeyStep.Reserve;
    }

    /// <summary>
    /// The nodes whose keys a reservation waits for. An online node counts even without managed guests: it may have
    /// others, or get one at any time. An absent node registers when it returns.
    /// </summary>
    public IEnumerable<NodeName> WouldCutOff(LunKeys lun) =>
        from node in Users
        where !lun.Registered.Contains(node)
        where State.Nodes.GetValueOrDefault(node) is { IsOnline: true }
        select node;
}
