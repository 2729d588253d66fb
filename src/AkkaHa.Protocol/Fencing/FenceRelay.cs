using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Fencing;

/// <summary>From the CRM, whose own devices do not do it: a member is to switch a node off, or to read its power, with its devices.</summary>
/// <param name="Number">Tells the answer to this one from others.</param>
/// <param name="Node">The node that is fenced.</param>
/// <param name="Devices">The names of the devices.</param>
/// <param name="IsReading">Whether nothing is to be switched.</param>
/// <param name="Permit">What the member has answered a moment ago; 0 at first. So an order that was long on its way switches nothing.</param>
internal sealed record FenceRelay(long Number, NodeName Node, ImmutableList<string> Devices, bool IsReading, long Permit)
{
    /// <summary>Whether it withdraws the earlier orders about the node, as one without devices does.</summary>
    public bool Withdraws => Devices.IsEmpty;

    /// <summary>The order that withdraws all about a node. It is not answered.</summary>
    public static FenceRelay Withdrawal(NodeName node) => new(0, node, [], IsReading: true, 0);
}

/// <summary>The answer of a member.</summary>
/// <param name="Number">The number of the order.</param>
/// <param name="Permit">With what the order is to be given again at once; 0 where it was carried out.</param>
/// <param name="Words">What its devices say, in the order in which they were named.</param>
internal sealed record FenceRelayed(long Number, long Permit, ImmutableList<DeviceWord> Words);
