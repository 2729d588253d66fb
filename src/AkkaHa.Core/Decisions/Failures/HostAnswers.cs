using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// A host that responds at its node's address is on, whatever a device or an operator says. Its kernel responds even
/// without the daemon, which is when it matters: nothing kills the guests of a dead daemon. Silence proves nothing.
/// </summary>
internal static class HostAnswers
{
    /// <summary>The probe timeout during a failover. A host on the same network needs a millisecond.</summary>
    public static readonly TimeSpan ShortTimeout = TimeSpan.FromMilliseconds(100);

    /// <summary>The probe timeout otherwise. Linux retransmits a lost SYN after one second.</summary>
    public static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1.5);

    /// <summary>
    /// How long a host may run on stored energy after its outlets are off. A device that reads off for longer while the
    /// host responds controls another host. A host also counts as on for this long after a response, so that one lost
    /// packet cannot produce a proof.
    /// </summary>
    public static readonly TimeSpan RunDown = TimeSpan.FromSeconds(3);

    /// <summary>For how long a BMC that has just restarted may read off although its host is on.</summary>
    public static readonly TimeSpan BmcSettling = TimeSpan.FromSeconds(8);

    /// <summary>A probe's result, as the reading of a device that reads the host's own power.</summary>
    public static FenceReading Reading(NodeName node, bool answers) =>
        new(IsOff: false, IsOn: answers, answers ? $"{node}: a host responds at its address, so it is on." : "");

    /// <summary>A probe's result, weighed against the BMC that names the node's UUID.</summary>
    public static FenceReading Weigh(NodeName node, HostReply reply, bool isOwnBmcOff) =>
        reply == HostReply.Reset && isOwnBmcOff ? DisputedReset(node) : Reading(node, reply != HostReply.Silent);

    /// <summary>Whether a probe shows the host on, where no proof depends on it and the BMC wins at once.</summary>
    public static bool IsOn(NodeName node, HostReply reply, bool isOwnBmcOff) =>
        Weigh(node, reply, isOwnBmcOff) is { IsOn: true } reading && reading != DisputedReset(node);

    /// <summary>
    /// A connection was refused, but a BMC that names the node's UUID reads off. The BMC wins once that has lasted for
    /// <see cref="BmcSettling"/>: the reset then comes from a firewall.
    /// </summary>
    public static FenceReading DisputedReset(NodeName node) =>
        new(
            IsOff: false,
            IsOn: true,
            $"{node}: its BMC reports power off, but something refuses connections at its address.");
}
