using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Operator;

/// <summary>Asks a node to read the power of nodes through its fence devices. Changes nothing.</summary>
/// <param name="Node">Only the devices of this node; null for those of all nodes.</param>
/// <param name="Device">Only this device; null for all.</param>
public sealed record FenceTestRequest(NodeName? Node, string? Device) : IOperatorRequest<FenceTestReport>
{
    /// <summary>Nodes ask each other so who they are: no device has that name, so none is read.</summary>
    public static FenceTestRequest WhoAreYou { get; } = new(null, "-");

    // It contacts the fence devices.
    Access? IOperatorRequest.Needs => Access.Operate;

    // Each device has its own timeout, and a test takes as long as the slowest.
    TimeSpan IOperatorRequest.Timeout => TimeSpan.FromMinutes(2);
}

/// <summary>Asks a node for the last test of all its fence devices that it made by itself. Reads no device.</summary>
public sealed record LastFenceTestRequest : IOperatorQuery<FenceTestReport>
{
    /// <summary>The one request.</summary>
    public static LastFenceTestRequest Instance { get; } = new();

    private LastFenceTestRequest()
    {
    }
}

/// <summary>What one device read of one node.</summary>
/// <param name="Node">The node.</param>
/// <param name="Level">The device's fence level there, from 1.</param>
/// <param name="Device">The device.</param>
/// <param name="Kind">Its type in the configuration.</param>
/// <param name="ProvesOff">Whether a state of off that it reads back is a proof.</param>
/// <param name="Power"><c>on</c>, <c>off</c> or <c>unknown</c>.</param>
/// <param name="Works">Whether it would be of use now: nothing is wrong with its configuration, and a device that reads power read it.</param>
/// <param name="Detail">What was read, or what is wrong, as sentences.</param>
public sealed record FenceTestResult(NodeName Node, int Level, string Device, string Kind, bool ProvesOff, string Power, bool Works, string Detail);

/// <summary>The results, by node and level.</summary>
/// <param name="TestedBy">The node that asked its devices.</param>
/// <param name="Results">One entry for each device of each node.</param>
public sealed record FenceTestReport(NodeName TestedBy, ImmutableList<FenceTestResult> Results)
{
    /// <summary>What the firmware of the node that asked its devices calls it; null where that is not known.</summary>
    public SystemUuid? SystemUuid { get; init; }

    /// <summary>When that was; null for a test that was just made, and where none has ended yet.</summary>
    public DateTimeOffset? At { get; init; }
}
