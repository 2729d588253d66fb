using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Operator;

/// <summary>Asks a node to read the power of nodes through its fence devices. Changes nothing.</summary>
/// <param name="Node">Only the devices of this node; null for those of all nodes.</param>
/// <param name="Device">Only this device; null for all.</param>
internal sealed record FenceTestRequest(NodeName? Node, string? Device) : IOperatorRequest<FenceTestReport>
{
    /// <summary>Asks another node only for its system UUID. No device has this name, so none is read.</summary>
    public static FenceTestRequest WhoAreYou { get; } = new(null, "-");

    // It contacts the fence devices.
    Access? IOperatorRequest.Needs => Access.Operate;

    // Each device has its own timeout, and a test takes as long as the slowest.
    TimeSpan IOperatorRequest.Timeout => TimeSpan.FromMinutes(2);
}

/// <summary>Asks a node for its last automatic test of all fence devices. Reads no device.</summary>
internal sealed record LastFenceTestRequest : IOperatorQuery<FenceTestReport>
{
    /// <summary>The shared instance.</summary>
    public static LastFenceTestRequest Instance { get; } = new();

    private LastFenceTestRequest()
    {
    }
}

/// <summary>The test result for one device and node.</summary>
/// <param name="Node">The node.</param>
/// <param name="Level">The device's fence level for the node, starting at 1.</param>
/// <param name="Device">The device.</param>
/// <param name="Kind">Its type in the configuration.</param>
/// <param name="ProvesOff">Whether an off reading from this device counts as proof.</param>
/// <param name="Power"><c>on</c>, <c>off</c> or <c>unknown</c>.</param>
/// <param name="Works">
/// Whether it is usable: its configuration is valid and, if it can read the power state, the read succeeded.
/// </param>
/// <param name="Detail">What was read, or what is wrong, as sentences.</param>
internal sealed record FenceTestResult(
    NodeName Node, int Level, string Device, string Kind, bool ProvesOff, string Power, bool Works, string Detail);

/// <summary>The results, by node and level.</summary>
/// <param name="TestedBy">The node that queried its devices.</param>
/// <param name="Results">One entry for each device of each node.</param>
internal sealed record FenceTestReport(NodeName TestedBy, ImmutableList<FenceTestResult> Results)
{
    /// <summary>The firmware UUID of the node that ran the test; null if unknown.</summary>
    public SystemUuid? SystemUuid { get; init; }

    /// <summary>The time of the test; null for a test that was just run, or if none has finished yet.</summary>
    public DateTimeOffset? At { get; init; }
}
