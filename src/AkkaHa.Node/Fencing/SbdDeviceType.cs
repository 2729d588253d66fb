using AkkaHa.Core.Node;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Sbd;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Fencing;

/// <summary>Mailboxes on shared disks.</summary>
internal sealed class SbdDeviceType() : FenceDeviceType("sbd")
{
    private const int MaxSbdDisks = 7;

    public override FenceDeviceSettings Read(DeviceEntry entry) =>
        new FenceDeviceSettings.Sbd(Settings(entry, entry.Section));

    public override IFenceDevice? Create(
        FenceDeviceSettings device, NodeSettings node, IToolRunner tools, TimeProvider time) =>
        device is FenceDeviceSettings.Sbd own
            ? new SbdDevice(
                own.Settings with { Watchdog = node.Watchdog.Device is null ? null : node.Watchdog.Timeout }, time)
            : null;

    private static SbdSettings Settings(DeviceEntry entry, Section section)
    {
        var disks = section.Texts("disks");
        if (disks.Count is 0 or > MaxSbdDisks || disks.Distinct(StringComparer.Ordinal).Count() != disks.Count)
            throw section.Wrong("disks", FormattableString.Invariant(
                $"lists {disks.Count} disks; expected 1 to {MaxSbdDisks} distinct disks"));
        var sbd = new SbdSettings(entry.Name, disks, entry.Self);
        return sbd with
        {
            FenceCommand = section.Has("command") && section.Choice("command", "off", "reset") == "reset"
                ? SbdCommand.Reset
                : SbdCommand.Off,
            IoTimeout = entry.Duration("io-timeout", minMilliseconds: 100, maxMinutes: 1) ?? sbd.IoTimeout,
        };
    }
}
