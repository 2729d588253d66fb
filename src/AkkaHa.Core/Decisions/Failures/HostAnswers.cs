using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// A host that answers at its node's address is on, whatever a device reads or a person says. Its kernel answers without the daemon, and that is when it matters: nothing
/// ends the guests of a dead daemon. Silence proves nothing.
/// </summary>
internal static class HostAnswers
{
    /// <summary>How long an answer is waited for where a failover waits, too. A host in the same network needs a millisecond.</summary>
    public static readonly TimeSpan ShortPatience = TimeSpan.FromMilliseconds(100);

    /// <summary>The same where there is time. Linux repeats a lost first packet after a second.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(1.5);

    /// <summary>
    /// How long a host may answer after its outlets are off, by what its power supplies hold. A device that reads off for longer than this looks at another machine. And a
    /// host that has answered counts as on for so long: one lost packet must not make a proof.
    /// </summary>
    public static readonly TimeSpan RunDown = TimeSpan.FromSeconds(3);

    /// <summary>For how long a BMC that has just restarted may read off although its host is on.</summary>
    public static readonly TimeSpan BmcSettling = TimeSpan.FromSeconds(8);

    /// <summary>What a probe says, as the word of a device that reads the machine itself.</summary>
    public static DeviceWord Word(NodeName node, bool answers) =>
        new(IsOff: false, IsOn: answers, answers ? $"{node}: a host responds at its address, so it is on." : "");

    /// <summary>
    /// A connection was refused, but a BMC that names the node's UUID reads off. The BMC wins once that has lasted for
    /// <see cref="BmcSettling"/>: the reset then comes from a firewall.
    /// </summary>
    public static DeviceWord DisputedReset(NodeName node) =>
        new(
            IsOff: false,
            IsOn: true,
            $"{node}: its BMC reports power off, but something refuses connections at its address.");
}
