using AkkaHa.Core.Model;
using AkkaHa.Core.Node;

namespace AkkaHa.Devices.Fencing.Sbd;

/// <summary>Shared disks with a mailbox for each node.</summary>
/// <param name="Name">The name of the device in the configuration.</param>
/// <param name="Disks">
/// One to seven disks, the same on every node. A message must reach a strict majority, so an even number gains nothing.
/// </param>
/// <param name="Self">This node, which sends messages and watches its own mailbox.</param>
public sealed record SbdSettings(string Name, IReadOnlyList<string> Disks, NodeName Self)
{
    /// <summary>
    /// The command to send: <see cref="SbdCommand.Off"/>, or <see cref="SbdCommand.Reset"/> if nodes should reboot.
    /// </summary>
    public SbdCommand FenceCommand { get; init; } = SbdCommand.Off;

    /// <summary>The time limit for one read or write of a disk.</summary>
    public TimeSpan IoTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// This node's watchdog timeout, which the disks' headers must allow for; null without a watchdog.
    /// </summary>
    public TimeSpan? Watchdog { get; init; }

    /// <summary>How many disks are a strict majority.</summary>
    public int Majority => Sentry.Majority(Disks.Count);
}
