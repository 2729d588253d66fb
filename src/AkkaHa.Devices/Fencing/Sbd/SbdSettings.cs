using AkkaHa.Core.Model;
using AkkaHa.Core.Node;

namespace AkkaHa.Devices.Fencing.Sbd;

/// <summary>Shared disks with a mailbox for each node.</summary>
/// <param name="Name">The name of the device in the configuration.</param>
/// <param name="Disks">
/// One to seven disks, the same on every node. A message must reach a strict majority, so an even number gains nothing.
/// </param>
/// <param name="Self">This node, which sends messages and watches its own mailbox.</param>
internal sealed record SbdSettings(string Name, IReadOnlyList<string> Disks, NodeName Self) : IFenceSettings
{
    private const int MaxDisks = 7;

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

    /// <summary>Only its delays apply. <see cref="IoTimeout"/> and the disks' msgwait limit an order.</summary>
    public FenceTiming Timing { get; init; } = new();

    /// <summary>How many disks are a strict majority.</summary>
    public int Majority => Sentry.Majority(Disks.Count);

    internal static FenceDeviceType DeviceType { get; } = new("sbd", Read, "disks", "command", "io-timeout");

    bool IFenceSettings.IsWatchedByTarget => true;

    IFenceDevice IFenceSettings.Create(FenceHost host) =>
        new SbdDevice(this with { Watchdog = host.Watchdog }, host.Time);

    private static SbdSettings Read(DeviceEntry entry)
    {
        var section = entry.Section;
        var disks = section.Texts("disks");
        if (disks.Count is 0 or > MaxDisks || disks.Distinct(StringComparer.Ordinal).Count() != disks.Count)
            throw section.Wrong("disks", FormattableString.Invariant(
                $"lists {disks.Count} disks; expected 1 to {MaxDisks} distinct disks"));
        var sbd = new SbdSettings(entry.Name, disks, entry.Self);
        return sbd with
        {
            FenceCommand = section.Has("command") && section.Choice("command", "off", "reset") == "reset"
                ? SbdCommand.Reset
                : SbdCommand.Off,
            IoTimeout = entry.Duration("io-timeout", minMilliseconds: 100, maxMinutes: 1) ?? sbd.IoTimeout,
            Timing = entry.Timing(sbd.Timing),
        };
    }
}
