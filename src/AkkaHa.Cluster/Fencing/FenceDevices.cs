using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Cluster.Fencing;

/// <summary>
/// This node's means to switch another host and to tell whether it is on. The levels and the host probe change when the
/// settings are reloaded.
/// </summary>
internal sealed class FenceDevices(NodeContext context)
{
    public ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<IFenceDevice>>> Levels =>
        context.FenceLevels;

    public PowerOwners Owners => context.PowerOwners;

    public PowerReader Power => new(this);

    public IHostProbe? HostProbe => context.HostProbe;

    public StorageHeartbeat? Heartbeat => context.LeaseGuard.Freeze?.Heartbeat;

    public ImmutableList<IFenceDevice> DevicesOf(NodeName node) =>
        [.. Levels.GetValueOrDefault(node, []).SelectMany(level => level).Distinct()];

    /// <summary>
    /// The fence levels whose "off" proves that a node has no power. Levels with a device that is known to control
    /// another host, or is distrusted in the log, are excluded.
    /// </summary>
    public ImmutableList<ImmutableList<IFenceDevice>> ProvingLevels(NodeName node, ClusterState committed)
    {
        var distrusted = DistrustedDevices.Of(committed);
        return [.. Levels.GetValueOrDefault(node, []).Where(level => AreProof(node, level, distrusted))];
    }

    /// <summary>The proving levels whose readings say something about the node's power.</summary>
    public ImmutableList<ImmutableList<IFenceDevice>> PowerLevels(NodeName node, ClusterState committed) =>
        ProvingLevels(node, committed).FindAll(ReadsPower);

    public static bool ReadsPower(ImmutableList<IFenceDevice> level) => !level.Exists(device => device.IsReservation);

    /// <summary>Whether an "off" reading from all of these devices proves that the node has no power.</summary>
    public bool AreProof(
        NodeName node, ImmutableList<IFenceDevice> level,
        ImmutableSortedSet<(NodeName Node, string Device)> distrusted) =>
        DistrustedDevices.AreProof(level.Select(d => (d.ProvesOff, Refusal(node, d, distrusted))));

    /// <summary>
    /// Why a device must not be used for a node, according to the reported identities or the log; null if it may be.
    /// </summary>
    public string? Refusal(
        NodeName node, IFenceDevice device, ImmutableSortedSet<(NodeName Node, string Device)> distrusted) =>
        Owners.Refusal(context.Self, node, device) ?? DistrustedDevices.Refusal(distrusted, node, device.Name);
}
