using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Devices.Fencing;

/// <summary>
/// One round of readings from the devices of nodes that had long been offline, by node and device name.
/// </summary>
internal sealed record AwayReadings(
    ImmutableSortedDictionary<NodeName, ImmutableSortedDictionary<string, PowerState>> Nodes);

/// <summary>
/// Records which host each fence device controls, as reported by devices and nodes. The daily tests and each
/// <see cref="IdentifiedDevice"/> update it. It is checked before a node is switched: a device with crossed cables or a
/// wrong address would power off another node, and that would count as a proof.
/// </summary>
internal sealed class PowerOwners
{
    private readonly Lock _lock = new();
    private ImmutableSortedDictionary<NodeName, Agreement> _agreements = ImmutableSortedDictionary<NodeName, Agreement>.Empty;
    private ImmutableSortedDictionary<NodeName, SystemUuid> _reportedUuids =
        ImmutableSortedDictionary<NodeName, SystemUuid>.Empty;
    private ImmutableSortedDictionary<NodeName, NodeRecord> _logged =
        ImmutableSortedDictionary<NodeName, NodeRecord>.Empty;
    private ImmutableDictionary<(NodeName Node, string Device), SystemUuid> _deviceUuids =
        ImmutableDictionary<(NodeName, string), SystemUuid>.Empty;
    private bool _doUuidsAgree;
    private ImmutableDictionary<(NodeName Node, string Device), AwayReadings> _awayReadings =
        ImmutableDictionary<(NodeName, string), AwayReadings>.Empty;

    // The log takes precedence: a proof applies to the admitted boot, and another host may answer under the node's
    // name. A node that is being replaced has no host.
    private ImmutableSortedDictionary<NodeName, SystemUuid> HostUuids =>
        _logged.Values.Where(node => node.SystemUuid is not null).Aggregate(
            _reportedUuids,
            (hostUuids, node) =>
                node.Identity.Length == 0 ? hostUuids.Remove(node.Name) : hostUuids.SetItem(node.Name, node.SystemUuid!));

    /// <summary>Records the firmware UUID that a node reported. It is used if the log has none for the node.</summary>
    public void Know(NodeName node, SystemUuid uuid)
    {
        lock (_lock)
            _reportedUuids = _reportedUuids.SetItem(node, uuid);
    }

    /// <summary>Reads from the log which host each node was admitted on.</summary>
    public void Follow(ClusterState committed)
    {
        lock (_lock)
            _logged = committed.Nodes;
    }

    /// <summary>Records the fence addresses that a node has configured for the other nodes.</summary>
    public void Know(NodeName node, Agreement agreement)
    {
        lock (_lock)
            _agreements = _agreements.SetItem(node, agreement);
    }

    /// <summary>Records the UUID that a node's device reported.</summary>
    /// <returns>The mismatch as a sentence; null if the UUID matches or is unknown.</returns>
    public string? Note(NodeName node, IFenceDevice device, SystemUuid? told)
    {
        lock (_lock)
        {
            if (told is null)
                return null;
            _deviceUuids = _deviceUuids.SetItem((node, device.Name), told);
            _doUuidsAgree |= HostUuids.Values.Any(told.IsSameMachine);
            return CrossedProblem(node, device, told) ?? UnknownUuidProblem(node, device, told);
        }
    }

    /// <summary>Forgets a device's UUID. If it answers without one, another device now has that address.</summary>
    public void Forget(NodeName node, IFenceDevice device)
    {
        lock (_lock)
            _deviceUuids = _deviceUuids.Remove((node, device.Name));
    }

    /// <summary>
    /// Records that a device reported a responding node as on while others had long been offline. This is the evidence
    /// for <see cref="AreApart"/>.
    /// </summary>
    /// <param name="node">The responding node.</param>
    /// <param name="device">The device.</param>
    /// <param name="away">The offline nodes, with their own devices' readings from the same round.</param>
    public void NoteOn(NodeName node, IFenceDevice device, AwayReadings away)
    {
        lock (_lock)
            _awayReadings = _awayReadings.SetItem((node, device.Name), away);
    }

    /// <summary>
    /// Whether a node's device is known not to control another, offline node: it reported "on" while that node's
    /// devices reported "off" or did not respond. Those that reported "off" must still do so <paramref name="now"/>,
    /// or cables or addresses may have been swapped since.
    /// </summary>
    private bool IsKnownDistinct(
        NodeName node, IFenceDevice device, NodeName other, IReadOnlyDictionary<string, PowerState> now) =>
        ReadThen(node, device, other) is { IsEmpty: false } then
        && then.All(d => d.Value == PowerState.Unknown
            || (d.Value == PowerState.Off && now.GetValueOrDefault(d.Key, PowerState.Unknown) == PowerState.Off));

    /// <summary>Whether all devices of a level are known not to control another, offline node.</summary>
    public bool AreApart(
        NodeName node, IEnumerable<IFenceDevice> level, NodeName other, IReadOnlyDictionary<string, PowerState> now) =>
        level.All(d => IsKnownDistinct(node, d, other, now));

    /// <summary>
    /// Whether another node's device was unresponsive at the last <see cref="NoteOn"/> of every device in a level. It
    /// is then presumed to have no power, and fencing does not wait for it.
    /// </summary>
    public bool WasSilent(NodeName node, IEnumerable<IFenceDevice> level, NodeName other, IFenceDevice silent) =>
        level.All(d => ReadThen(node, d, other)?.GetValueOrDefault(silent.Name) == PowerState.Unknown);

    /// <summary>
    /// The readings of another node's devices at this device's last <see cref="NoteOn"/>; null if there are none.
    /// </summary>
    public ImmutableSortedDictionary<string, PowerState>? ReadThen(NodeName node, IFenceDevice device, NodeName other)
    {
        lock (_lock)
            return _awayReadings.TryGetValue((node, device.Name), out var away) ? away.Nodes.GetValueOrDefault(other) : null;
    }

    /// <summary>Why a device must not be used to switch a node; null if it may be.</summary>
    /// <param name="self">The node that would use it.</param>
    /// <param name="node">The node that it would switch.</param>
    /// <param name="device">The device.</param>
    public string? Refusal(NodeName self, NodeName node, IFenceDevice device)
    {
        if (Mismatch(node, device) is { } mismatch)
            return mismatch;
        lock (_lock)
        {
            return Agreement.CrossedWith(_agreements, self, node) is { } crossed
                ? $"{self} has the fence address for {node} that other nodes have for {crossed}: "
                    + "addresses in akkaha.fencing are swapped in one configuration file. "
                    + $"{self} will not power {node} on or off until they match. Run: akkaha fence test {node}"
                : null;
        }
    }

    /// <summary>
    /// Why a device's last reported UUID shows that it does not control the node; null if it does not show that.
    /// </summary>
    public string? Mismatch(NodeName node, IFenceDevice device)
    {
        lock (_lock)
        {
            if (!_deviceUuids.TryGetValue((node, device.Name), out var uuid))
                return null;
            if (CrossedProblem(node, device, uuid) is { } crossed)
                return crossed;
            return IsUuidComparable(device) && UnknownUuidProblem(node, device, uuid) is { } problem
                ? $"{problem} It is not used for {node} until then."
                : null;
        }
    }

    // Some vendors give BMCs their own UUIDs, so a mismatch counts only if another BMC matches a node, or the UUID is
    // configured.
    private bool IsUuidComparable(IFenceDevice device) =>
        _doUuidsAgree
        || device.ExpectedUuid is not null
        || _deviceUuids.Values.Any(uuid => HostUuids.Values.Any(uuid.IsSameMachine));

    /// <summary>Whether the UUIDs that all devices of a level have just reported match this node.</summary>
    public bool AreConfirmed(NodeName node, IReadOnlyCollection<IFenceDevice> level, IReadOnlyCollection<SystemUuid?> told) =>
        told.Count == level.Count && level.Zip(told).All(d => Confirms(node, d.First, d.Second));

    /// <summary>Whether a device is a BMC whose last reported UUID matches this node.</summary>
    internal bool IsOwnBmc(NodeName node, IFenceDevice device)
    {
        lock (_lock)
            return device.ReadsMachine && Confirms(node, device, _deviceUuids.GetValueOrDefault((node, device.Name)));
    }

    internal SystemUuid? HostUuid(NodeName node)
    {
        lock (_lock)
            return HostUuids.GetValueOrDefault(node);
    }

    private bool Confirms(NodeName node, IFenceDevice device, SystemUuid? uuid)
    {
        lock (_lock)
            return uuid is not null && Expected(node, device, HostUuids.Keys)?.IsSameMachine(uuid) == true;
    }

    // A UUID that two hosts share identifies neither.
    private SystemUuid? Expected(NodeName node, IFenceDevice device, IEnumerable<NodeName> among) =>
        device.ExpectedUuid
        ?? (HostUuids is var hostUuids
            && hostUuids.TryGetValue(node, out var own)
            && !among.Any(other => other != node && hostUuids[other].IsSameMachine(own))
                ? own
                : null);

    private string? CrossedProblem(NodeName node, IFenceDevice device, SystemUuid uuid) =>
        (device.ExpectedUuid ?? HostUuids.GetValueOrDefault(node))?.IsSameMachine(uuid) != true
        && HostUuids.Where(n => n.Key != node && n.Value.IsSameMachine(uuid)).Select(n => n.Key).ToList() is [var other]
            ? $"{device.Kind} device '{device.Name}' controls {other}, not {node}, according to the UUIDs reported by "
                + $"the device and {other}: their cables or addresses are crossed. "
                + $"It is not used for {node} until this is fixed."
            : null;

    // Offline nodes are ignored: this node may now run on the former host of one of them.
    private string? UnknownUuidProblem(NodeName node, IFenceDevice device, SystemUuid uuid) =>
        Expected(node, device, HostUuids.Keys.Where(IsNotOffline)) is { } expected && !expected.IsSameMachine(uuid)
            ? $"{device.Kind} device '{device.Name}' reports the UUID {uuid}, but {node} reports {expected}: "
                + "the device may control another host. Check which host it controls; "
                + $"if it is {node}, set akkaha.fencing.devices.{device.Name}.uuid = {uuid}."
            : null;

    private bool IsNotOffline(NodeName node) => _logged.GetValueOrDefault(node)?.Condition != NodeCondition.Offline;
}
