using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Fencing;

/// <summary>
/// Asks a member to power a node off, or read its power state, through the member's fence devices. The CRM sends it
/// when its own devices fail.
/// </summary>
/// <param name="Number">Matches the reply to this request.</param>
/// <param name="Node">The node to fence.</param>
/// <param name="Devices">The names of the devices.</param>
/// <param name="IsReading">Whether to only read the power state.</param>
/// <param name="Permit">
/// The permit from the member's last reply; 0 at first. It expires quickly, so a delayed request switches nothing.
/// </param>
internal sealed record FenceRelay(long Number, NodeName Node, ImmutableList<string> Devices, bool IsReading, long Permit)
{
    /// <summary>A request without devices withdraws the earlier requests for the node.</summary>
    public bool Withdraws => Devices.IsEmpty;

    /// <summary>Withdraws all requests for a node. It gets no reply.</summary>
    public static FenceRelay Withdrawal(NodeName node) => new(0, node, [], IsReading: true, 0);
}

/// <summary>The reply to a <see cref="FenceRelay"/>.</summary>
/// <param name="Number">The number of the request.</param>
/// <param name="Permit">The permit with which to repeat the request at once; 0 if it was carried out.</param>
/// <param name="Readings">The devices' readings, in the order of the request.</param>
internal sealed record FenceRelayReply(long Number, long Permit, ImmutableList<FenceReading> Readings);
