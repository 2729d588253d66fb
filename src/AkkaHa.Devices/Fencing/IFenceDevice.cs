using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Agents;

namespace AkkaHa.Devices.Fencing;

/// <summary>
/// One configured device that switches the power of one node (a BMC) or of many (a PDU, shared disks).
/// </summary>
/// <remarks>
/// A dead, slow, lying or misconfigured device is reported in the result, never by an exception. Every call returns
/// within the device's configured time. Only cancellation by the caller throws
/// (<see cref="OperationCanceledException"/>).
/// </remarks>
public interface IFenceDevice
{
    /// <summary>The name of the device in the configuration.</summary>
    string Name { get; }

    /// <summary>
    /// The configured type, such as <c>ipmi</c>, <c>redfish</c> or <c>agent</c>.
    /// </summary>
    string Kind { get; }

    /// <summary>
    /// The switching mechanism. Two BMCs belong to two hosts, but a BMC and a plug may belong to the same host. Agents
    /// and commands are distinguished by their programs.
    /// </summary>
    string Means => Kind;

    /// <summary>Whether it reads the power of the host itself. An outlet may be on while its host is off.</summary>
    bool ReadsMachine => false;

    /// <summary>
    /// Whether it may switch an outlet. A host keeps running for a moment after its outlet reads off.
    /// </summary>
    bool MayBeOutlet => !ReadsMachine;

    /// <summary>
    /// Whether it switches power off and on. Other devices only send a request to the node or an operator.
    /// </summary>
    bool SwitchesPower => true;

    /// <summary>Whether a reading of "off" from this device proves that the node runs nothing.</summary>
    bool ProvesOff { get; }

    /// <summary>
    /// The problems in the device's configuration for these nodes, one sentence each. Checks only local programs and
    /// files, and never reads the power.
    /// </summary>
    Task<IReadOnlyList<string>> CheckAsync(
        IReadOnlyCollection<NodeName> nodes, CancellationToken cancellationToken = default) =>
        Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>Reads the node's power and changes nothing.</summary>
    Task<PowerReading> StatusAsync(NodeName node, CancellationToken cancellationToken = default);

    /// <summary>Asks the device for the UUID of the host that it controls; null if it reports none.</summary>
    Task<SystemUuid?> IdentifyAsync(NodeName node, CancellationToken cancellationToken = default) =>
        Task.FromResult<SystemUuid?>(null);

    /// <summary>
    /// The UUID configured for the device; null if it must match the one that the host's kernel reports.
    /// </summary>
    SystemUuid? ExpectedUuid => null;

    /// <summary>Powers the node off, and polls until it reads off or the device's deadline passes.</summary>
    Task<FenceOutcome> OffAsync(NodeName node, CancellationToken cancellationToken = default);

    /// <summary>
    /// Powers the node off to fence one boot. A device that can distinguish boots spares any other boot.
    /// </summary>
    Task<FenceOutcome> FenceAsync(Boot boot, CancellationToken cancellationToken = default) =>
        OffAsync(boot.Node, cancellationToken);

    /// <summary>Withdraws a stored fence request after the node was readmitted. Most devices store none.</summary>
    Task WithdrawAsync(NodeName node) => Task.CompletedTask;

    /// <summary>Powers the node on, and polls until it reads on or the device's deadline passes.</summary>
    Task<FenceOutcome> OnAsync(NodeName node, CancellationToken cancellationToken = default);

    /// <summary>
    /// Whether "on" and "off" say only whether the node's key is registered with a SCSI reservation. They then say
    /// nothing about its power, and only the node itself can switch it on.
    /// </summary>
    internal bool IsReservation => Luns is not null;

    /// <summary>The LUNs of a SCSI reservation; null for any other device.</summary>
    internal ReservedLuns? Luns => null;

    /// <summary>Its failed logins; null if it uses no password.</summary>
    internal LoginBackoff? Logins => null;

    /// <summary>The host's event log; null if the device cannot read it.</summary>
    internal IEventLog? EventLog => null;

    /// <summary>Why the device would refuse to switch the node, as far as it reveals that; otherwise null.</summary>
    internal Task<string?> SwitchProblemAsync(NodeName node, CancellationToken cancellationToken) =>
        Task.FromResult<string?>(null);

    /// <summary>Gives a device that manages several systems the nodes' firmware UUIDs.</summary>
    internal void SelectBy(Func<NodeName, SystemUuid?> hostUuid)
    {
    }
}
