using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// Fence devices that read a node as off while it was alive: their cables or addresses are crossed, or they tell what is not so. What such a device says proves
/// nothing, and what it switches may be another node.
/// </summary>
internal static class DeviceDoubts
{
    private const string Lead = "A FENCE DEVICE IS NOT BELIEVED: ";

    /// <summary>Whether a problem in the status is about such a device.</summary>
    public static bool IsProblem(string problem) => problem.StartsWith(Lead, StringComparison.Ordinal);

    /// <summary>The devices that are not to be used, each for the node that it is to switch.</summary>
    public static ImmutableSortedSet<(NodeName Node, string Device)> Of(ClusterState state) =>
        [.. from node in state.Nodes.Values from device in node.DoubtedDevices select (node.Name, device)];

    /// <summary>Why a device is not used.</summary>
    public static string Refusal(NodeName node, string device) =>
        $"fence device '{device}' reported {node} as off while it was running, and is no longer used. "
        + $"Fix it, then run: akkaha fence test {node}";

    /// <summary>Why a device is not used; null where it is believed.</summary>
    public static string? Refusal(ImmutableSortedSet<(NodeName Node, string Device)> doubted, NodeName node, string device) =>
        doubted.Contains((node, device)) ? Refusal(node, device) : null;

    /// <summary>Why a level of fence devices is not used; null where nothing speaks against it. All of them must read off, so one that is not believed rules out the level.</summary>
    /// <param name="devices">For each device why it is not to be used; null where nothing speaks against it.</param>
    public static string? RefusalOfLevel(IEnumerable<string?> devices) => devices.FirstOrDefault(refusal => refusal is not null);

    /// <summary>Whether a node has no power where a level of its fence devices reads off: each of them can prove that, and nothing speaks against any.</summary>
    /// <param name="level">For each device whether it can prove a node off, and why it is not to be used; null where nothing speaks against it.</param>
    public static bool AreProof(IEnumerable<(bool ProvesOff, string? Refusal)> level) => level.All(device => device.ProvesOff && device.Refusal is null);

    /// <summary>The nodes that fencing was left out for: no level of their devices proves them off, or leaves it to a person by intent. Nobody takes over from the only one.</summary>
    /// <param name="hosts">The nodes that run guests.</param>
    /// <param name="levels">The fence levels of all nodes; for each device whether it can prove a node off, and whether it is a person.</param>
    public static ImmutableList<NodeName> LeftOut(IReadOnlyCollection<NodeName> hosts, IEnumerable<(NodeName Node, IEnumerable<(bool ProvesOff, bool IsPerson)> Devices)> levels) =>
        hosts.Count < 2 ? [] : [.. hosts.Except(levels.Where(level => level.Devices.All(d => d.ProvesOff) || level.Devices.Any(d => d.IsPerson)).Select(level => level.Node))];

    /// <summary>The same for status, with what to do.</summary>
    public static IEnumerable<string> Problems(ClusterState state) =>
        from doubt in Of(state)
        select $"{Lead}'{doubt.Device}' reported {doubt.Node} as off while it was running, "
            + $"so it controls another machine or only one of two power supplies. It is not used for {doubt.Node}. "
            + $"Check and fix its cables, addresses and plugs, then run: akkaha fence test {doubt.Node}";

    /// <summary>The devices that are believed again. Who has mended one says so by a test of its node alone; the daily test of all of them ends no doubt.</summary>
    /// <param name="doubted">Those that are not believed.</param>
    /// <param name="readings">What the test has read.</param>
    /// <param name="alive">The nodes that answered after that.</param>
    /// <param name="isNodeNamed">Whether the devices of one node were asked for.</param>
    public static IEnumerable<JudgeDevice> Ended(ImmutableSortedSet<(NodeName Node, string Device)> doubted, IEnumerable<DeviceReading> readings, ImmutableSortedSet<NodeName> alive, bool isNodeNamed) =>
        from reading in readings
        where isNodeNamed && reading.IsConfirmed(alive) && doubted.Contains((reading.Use.Node, reading.Use.Device))
        select new JudgeDevice(
            reading.Use.Node,
            reading.Use.Device,
            IsBelieved: true,
            $"it passed a test and reports {reading.Use.Node} as on");

    /// <summary>The devices behind a proof that has turned out to be false.</summary>
    internal static IEnumerable<LogCommand> Behind(NodeRecord node) =>
        node.Proof is { Kind: ProofKind.Device } proof
            ? from device in proof.Devices
              where !node.DoubtedDevices.Contains(device)
              select new JudgeDevice(
                  node.Name, device, IsBelieved: false, $"{node.Name} was proven off by {proof.By} but is running")
            : [];
}
