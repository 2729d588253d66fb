using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Devices.Fencing;

/// <summary>What the devices of nodes that had been away for long read in one round, by the device's name.</summary>
public sealed record AwayReadings(ImmutableSortedDictionary<NodeName, ImmutableSortedDictionary<string, PowerState>> Nodes);

/// <summary>
/// Whose power each fence device switches, as far as devices and nodes have told. The daily tests and each <see cref="IdentifiedDevice"/> write it down; whoever is about to switch a node looks
/// here first, since a device with crossed cables or a wrong address would switch off another node, and take that for the proof.
/// </summary>
public sealed class PowerOwners
{
    private readonly Lock _lock = new();
    private ImmutableSortedDictionary<NodeName, Agreement> _told = ImmutableSortedDictionary<NodeName, Agreement>.Empty;
    private ImmutableSortedDictionary<NodeName, SystemUuid> _introduced = ImmutableSortedDictionary<NodeName, SystemUuid>.Empty;
    private ImmutableSortedDictionary<NodeName, NodeRecord> _logged = ImmutableSortedDictionary<NodeName, NodeRecord>.Empty;
    private ImmutableDictionary<(NodeName Node, string Device), SystemUuid> _named = ImmutableDictionary<(NodeName, string), SystemUuid>.Empty;
    private bool _doUuidsAgree;
    private ImmutableDictionary<(NodeName Node, string Device), AwayReadings> _apart = ImmutableDictionary<(NodeName, string), AwayReadings>.Empty;

    // The log comes first: a proof is for the boot that was admitted, and another machine may answer under its name. A node that is being replaced has no machine.
    private ImmutableSortedDictionary<NodeName, SystemUuid> Machines => _logged.Values.Where(node => node.SystemUuid is not null).Aggregate(
        _introduced, (machines, node) => node.Identity.Length == 0 ? machines.Remove(node.Name) : machines.SetItem(node.Name, node.SystemUuid!));

    /// <summary>A node has told what its firmware calls it. That counts where the log has no UUID of the node.</summary>
    public void Know(NodeName node, SystemUuid uuid)
    {
        lock (_lock)
            _introduced = _introduced.SetItem(node, uuid);
    }

    /// <summary>Takes from the log which machine each node was admitted on.</summary>
    public void Follow(ClusterState committed)
    {
        lock (_lock)
            _logged = committed.Nodes;
    }

    /// <summary>A node has told how it reaches the devices of all others.</summary>
    public void Know(NodeName node, Agreement agreement)
    {
        lock (_lock)
            _told = _told.SetItem(node, agreement);
    }

    /// <summary>A device has told whose power it switches, when it was asked for that of a node.</summary>
    /// <returns>What is wrong with that, as a sentence; null if nothing is, or nothing is known.</returns>
    public string? Note(NodeName node, IFenceDevice device, SystemUuid? told)
    {
        lock (_lock)
        {
            if (told is null)
                return null;
            _named = _named.SetItem((node, device.Name), told);
            _doUuidsAgree |= Machines.Values.Any(told.IsSameMachine);
            return Foreign(node, device, told) ?? Strange(node, device, told);
        }
    }

    /// <summary>A device answers and names no machine: the one that named a machine is not at that address any more.</summary>
    public void Forget(NodeName node, IFenceDevice device)
    {
        lock (_lock)
            _named = _named.Remove((node, device.Name));
    }

    /// <summary>A device has read a node that answers as on while others had been away for long: what it looks at is none of those.</summary>
    /// <param name="node">The node that answers.</param>
    /// <param name="device">The device.</param>
    /// <param name="away">The others, with what their own devices read in the same round.</param>
    public void NoteOn(NodeName node, IFenceDevice device, AwayReadings away)
    {
        lock (_lock)
            _apart = _apart.SetItem((node, device.Name), away);
    }

    /// <summary>
    /// Whether what a device looks at, when it is asked for the power of a node, is known not to be another one that is offline: it has read on while the other one
    /// was off. Where both were on, it may have looked at either. Cables and addresses may have been exchanged since: then the devices of the other one read
    /// something else than they did.
    /// </summary>
    /// <param name="node">The node.</param>
    /// <param name="device">The device.</param>
    /// <param name="other">The other node.</param>
    /// <param name="now">What the devices of the other one read now.</param>
    private bool IsApart(NodeName node, IFenceDevice device, NodeName other, IReadOnlyDictionary<string, PowerState> now) =>
        ReadThen(node, device, other) is { IsEmpty: false } then
        && then.All(d => d.Value == PowerState.Unknown || (d.Value == PowerState.Off && now.GetValueOrDefault(d.Key, PowerState.Unknown) == PowerState.Off));

    /// <summary>Whether that is known of all devices of a level.</summary>
    public bool AreApart(NodeName node, IEnumerable<IFenceDevice> level, NodeName other, IReadOnlyDictionary<string, PowerState> now) => level.All(d => IsApart(node, d, other, now));

    /// <summary>Whether a device of another node gave no answer when each device of a level was last seen to look elsewhere: it has no power then, and nobody waits for it.</summary>
    public bool WasSilent(NodeName node, IEnumerable<IFenceDevice> level, NodeName other, IFenceDevice silent) =>
        level.All(d => ReadThen(node, d, other)?.GetValueOrDefault(silent.Name) == PowerState.Unknown);

    /// <summary>What the devices of another node read when this device was last seen to look elsewhere; null where that was never seen.</summary>
    public ImmutableSortedDictionary<string, PowerState>? ReadThen(NodeName node, IFenceDevice device, NodeName other)
    {
        lock (_lock)
            return _apart.TryGetValue((node, device.Name), out var away) ? away.Nodes.GetValueOrDefault(other) : null;
    }

    /// <summary>Why a device must not be used to switch a node; null where nothing speaks against it.</summary>
    /// <param name="self">The node that would use it.</param>
    /// <param name="node">The node that it would switch.</param>
    /// <param name="device">The device.</param>
    public string? Refusal(NodeName self, NodeName node, IFenceDevice device)
    {
        if (Mismatch(node, device) is { } mismatch)
            return mismatch;
        lock (_lock)
        {
            return Agreement.CrossedWith(_told, self, node) is { } crossed
                ? $"{self} has the fence address for {node} that other nodes have for {crossed}: "
                    + "addresses in akkaha.fencing are swapped in one configuration file. "
                    + $"{self} will not power {node} on or off until they match. Run: akkaha fence test {node}"
                : null;
        }
    }

    /// <summary>Why a device is not that of a node, by the UUID that it told last; null where nothing says so.</summary>
    public string? Mismatch(NodeName node, IFenceDevice device)
    {
        lock (_lock)
        {
            if (!_named.TryGetValue((node, device.Name), out var told))
                return null;
            if (Foreign(node, device, told) is { } foreign)
                return foreign;
            return IsUuidComparable(device) && Strange(node, device, told) is { } strange ? $"{strange} It is not used for {node} until then." : null;
        }
    }

    // Some makers give BMCs UUIDs of their own. A mismatch counts only where another BMC matches a node, or the settings name the UUID.
    private bool IsUuidComparable(IFenceDevice device) =>
        _doUuidsAgree || device.ExpectedUuid is not null || _named.Values.Any(named => Machines.Values.Any(named.IsSameMachine));

    /// <summary>Whether all devices of a level have just told that they switch this very node.</summary>
    public bool AreConfirmed(NodeName node, IReadOnlyCollection<IFenceDevice> level, IReadOnlyCollection<SystemUuid?> told) =>
        told.Count == level.Count && level.Zip(told).All(d => Confirms(node, d.First, d.Second));

    /// <summary>Whether a device is a BMC that named this very node when it was last asked.</summary>
    internal bool IsOwnBmc(NodeName node, IFenceDevice device)
    {
        lock (_lock)
            return device.ReadsMachine && Confirms(node, device, _named.GetValueOrDefault((node, device.Name)));
    }

    private bool Confirms(NodeName node, IFenceDevice device, SystemUuid? told)
    {
        lock (_lock)
            return told is not null && Expected(node, device, Machines.Keys)?.IsSameMachine(told) == true;
    }

    // Two machines with one UUID have none.
    private SystemUuid? Expected(NodeName node, IFenceDevice device, IEnumerable<NodeName> among) =>
        device.ExpectedUuid ?? (Machines is var machines && machines.TryGetValue(node, out var own) && !among.Any(other => other != node && machines[other].IsSameMachine(own)) ? own : null);

    private string? Foreign(NodeName node, IFenceDevice device, SystemUuid told) =>
        (device.ExpectedUuid ?? Machines.GetValueOrDefault(node))?.IsSameMachine(told) != true && Machines.Where(n => n.Key != node && n.Value.IsSameMachine(told)).Select(n => n.Key).ToList() is [var other]
            ? $"{device.Kind} device '{device.Name}' controls {other}, not {node}, according to the UUIDs reported by "
                + $"the device and {other}: their cables or addresses are crossed. "
                + $"It is not used for {node} until this is fixed."
            : null;

    // An offline node with the same UUID may be one whose machine this node has got.
    private string? Strange(NodeName node, IFenceDevice device, SystemUuid told) =>
        Expected(node, device, Machines.Keys.Where(other => _logged.GetValueOrDefault(other)?.Condition != NodeCondition.Offline)) is { } expected && !expected.IsSameMachine(told)
            ? $"{device.Kind} device '{device.Name}' reports the UUID {told}, but {node} reports {expected}: "
                + "the device may control another host. Check which host it controls; "
                + $"if it is {node}, set akkaha.fencing.devices.{device.Name}.uuid = {told}."
            : null;
}
