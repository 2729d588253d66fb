using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>
/// Powers a node on or off through its fence devices. No device is used before this is committed. The same entry denies
/// a node that may run guests, so powering it off is an ordinary fence.
/// </summary>
/// <param name="Node">The node.</param>
/// <param name="On">True to power it on, which is refused while the node is not proven off.</param>
/// <param name="Why">Why, as a phrase.</param>
internal sealed record SwitchPower(NodeName Node, bool On, string Why) : LogCommand
{
    /// <summary>
    /// When an operator ordered it, on the CRM's wall clock; null if HA did, and in entries of earlier versions.
    /// </summary>
    public DateTimeOffset? At { get; init; }
}

/// <summary>
/// Records that a node presumed off has power, because it was switched on or the mains returned. The state is then the
/// same as after <c>akkaha fence on</c>.
/// </summary>
/// <param name="Node">The node.</param>
/// <param name="Device">The fence device that reads it on, or <see cref="ByNetwork"/>.</param>
/// <param name="AsOf">The newest committed entry when the reading began.</param>
internal sealed record NoticePower(NodeName Node, string Device, long AsOf) : LogCommand
{
    /// <summary>Replaces the device name if the host itself answers at its address.</summary>
    public const string ByNetwork = "the network";
}

/// <summary>Closes a power request that the devices have completed or abandoned.</summary>
/// <param name="Node">The node.</param>
/// <param name="OrderIndex">The entry that made the request. A newer request is not affected.</param>
/// <param name="Result">The devices' result, as a sentence.</param>
internal sealed record EndPower(NodeName Node, long OrderIndex, string Result) : LogCommand;

/// <summary>A committed request to switch the power of a node that runs nothing.</summary>
/// <param name="IsOn">Whether it is to be on.</param>
/// <param name="Index">The entry that ordered it.</param>
/// <param name="Open">False once the devices have answered, or if the node was fenced for it.</param>
internal sealed record PowerRequest(bool IsOn, long Index, bool Open)
{
    /// <summary>
    /// Whether the host was on again when it was ordered off. An order is no proof, so guests wait until it reads off.
    /// </summary>
    public bool WasOn { get; init; }
}
