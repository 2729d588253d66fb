using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Exec;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Fencing;

/// <summary>The administrator's own command.</summary>
internal sealed class ExecDeviceType() : FenceDeviceType("exec")
{
    public override FenceDeviceSettings Read(DeviceEntry entry) =>
        new FenceDeviceSettings.Exec(Settings(entry, entry.Section));

    public override IFenceDevice? Create(
        FenceDeviceSettings device, NodeSettings node, IToolRunner tools, TimeProvider time) =>
        device is FenceDeviceSettings.Exec own ? new ExecDevice(own.Settings, tools, time) : null;

    private static ExecSettings Settings(DeviceEntry entry, Section section)
    {
        var command = section.Texts("command");
        if (command.IsEmpty)
            throw section.Wrong("command", "is empty; expected a program and its arguments");
        var exec = new ExecSettings(entry.Name, command)
        {
            ProvesOff = section.Has("proves-off") && section.Flag("proves-off"),
            HasStatus = !section.Has("has-status") || section.Flag("has-status"),
            Timing = entry.Timing(new FenceTiming()),
        };
        return exec is { ProvesOff: true, HasStatus: false }
            ? throw section.Wrong(
                "proves-off",
                "is on, but has-status is off; a command without a status action cannot prove a power-off")
            : exec;
    }
}
