using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// Fence devices that reported a running node as off, because of crossed cables or addresses or a false reading. Such a
/// device proves nothing, and may switch another node.
/// </summary>
internal static class DistrustedDevices
{
    private const string Prefix = "A FENCE DEVICE IS NOT BELIEVED: ";

    /// <summary>The distrusted devices, each with the node that it is configured for.</summary>
    public static ImmutableSortedSet<(NodeName Node, string Device)> Of(ClusterState state) =>
        [.. from node in state.Nodes.Values from device in node.DoubtedDevices select (node.Name, device)];

    public static string Refusal(NodeName node, string device) =>
        $"fence device '{device}' reported {node} as off while it was running, and is no longer used. "
        + $"Fix it, then run: akkaha fence test {node}";

    /// <summary>Why a device is not used; null if it is trusted.</summary>
    public static string? Refusal(ImmutableSortedSet<(NodeName Node, string Device)> distrusted, NodeName node, string device) =>
        distrusted.Contains((node, device)) ? Refusal(node, device) : null;

    /// <summary>
    /// Why a fence level is not used, given each device's refusal. All must read off, so one refusal rules out the
    /// level.
    /// </summary>
    public static string? RefusalOfLevel(IEnumerable<string?> devices) => devices.FirstOrDefault(refusal => refusal is not null);

    /// <summary>
    /// Whether "off" from a level is a proof: every device can prove a node off, and none is refused.
    /// </summary>
    public static bool AreProof(IEnumerable<(bool ProvesOff, string? Refusal)> level) =>
        level.All(device => device.ProvesOff && device.Refusal is null);

    /// <summary>
    /// The hosts that have neither a level that proves them off nor a level with manual fencing. A single host needs
    /// no fencing, since its guests cannot fail over.
    /// </summary>
    public static ImmutableList<NodeName> HostsWithoutFencing(
        IReadOnlyCollection<NodeName> hosts,
        IEnumerable<(NodeName Node, IEnumerable<(bool ProvesOff, bool IsManual)> Devices)> levels) =>
        hosts.Count < 2 ? [] : [.. hosts.Except(levels
            .Where(level => level.Devices.All(d => d.ProvesOff) || level.Devices.Any(d => d.IsManual))
            .Select(level => level.Node))];

    /// <summary>A status message for each distrusted device, with the remedy.</summary>
    public static IEnumerable<Problem> Problems(ClusterState state) =>
        from use in Of(state)
        let text = $"{Prefix}'{use.Device}' reported {use.Node} as off while it was running, "
            + $"so it controls another machine or only one of two power supplies. It is not used for {use.Node}. "
            + $"Check and fix its cables, addresses and plugs, then run: akkaha fence test {use.Node}"
        select new Problem(ProblemKinds.FenceDeviceDistrusted, use.Device, text) { Node = use.Node };

    /// <summary>
    /// Trusts the devices again that passed a test. An operator confirms a repair by testing that one node; the automatic
    /// test of all nodes restores no trust.
    /// </summary>
    public static IEnumerable<JudgeDevice> TrustedAgain(
        ImmutableSortedSet<(NodeName Node, string Device)> distrusted, IEnumerable<DeviceReading> readings,
        ImmutableSortedSet<NodeName> alive, bool isNodeNamed) =>
        from reading in readings
        where isNodeNamed && reading.IsConfirmed(alive) && distrusted.Contains((reading.Use.Node, reading.Use.Device))
        select new JudgeDevice(
            reading.Use.Node,
            reading.Use.Device,
            IsBelieved: true,
            $"it passed a test and reports {reading.Use.Node} as on");

    /// <summary>Distrusts the devices behind a false proof.</summary>
    internal static IEnumerable<LogCommand> Behind(NodeRecord node) =>
        node.Proof is { Kind: ProofKind.Device } proof
            ? from device in proof.Devices
              where !node.DoubtedDevices.Contains(device)
              select new JudgeDevice(
                  node.Name, device, IsBelieved: false, $"{node.Name} was proven off by {proof.By} but is running")
            : [];
}
