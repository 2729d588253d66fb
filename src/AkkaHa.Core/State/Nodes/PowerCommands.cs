using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>
/// Has the power of a node switched by its fence devices. No device is asked before this is committed. A node that may run guests is given up
/// and denied by the same entry, so that switching it off is a fence like any other.
/// </summary>
/// <param name="Node">The node.</param>
/// <param name="On">True to switch it on; refused while it is not proven that the node is off.</param>
/// <param name="Why">Why, as a phrase.</param>
public sealed record SwitchPower(NodeName Node, bool On, string Why) : LogCommand
{
    /// <summary>When an operator ordered it, on the CRM's wall clock; null where HA did, and in entries of earlier versions.</summary>
    public DateTimeOffset? At { get; init; }
}

/// <summary>A node that is taken for off has power: somebody has switched it on, or its mains are back. The state is then the same as after <c>akkaha fence on</c>.</summary>
/// <param name="Node">The node.</param>
/// <param name="Device">The fence device that reads it on, or <see cref="ByNetwork"/>.</param>
/// <param name="AsOf">The newest committed entry when the reading began.</param>
public sealed record NoticePower(NodeName Node, string Device, long AsOf) : LogCommand
{
    /// <summary>Stands in the place of a device where the host itself answers at its address.</summary>
    public const string ByNetwork = "the network";
}

/// <summary>The devices have carried out a request to switch a node's power, or have given up.</summary>
/// <param name="Node">The node.</param>
/// <param name="OrderIndex">The entry that ordered it: void for a newer order.</param>
/// <param name="Result">What they said, as a sentence.</param>
public sealed record EndPower(NodeName Node, long OrderIndex, string Result) : LogCommand;

/// <summary>A committed request to switch the power of a node that runs nothing.</summary>
/// <param name="IsOn">Whether it is to be on.</param>
/// <param name="Index">The entry that ordered it.</param>
/// <param name="Open">False once the devices have answered, or where the node was fenced for it.</param>
public sealed record PowerRequest(bool IsOn, long Index, bool Open)
{
    /// <summary>Whether the host was on again when it was ordered off. An order proves nothing: guests wait for it until it reads off.</summary>
    public bool WasOn { get; init; }
}
