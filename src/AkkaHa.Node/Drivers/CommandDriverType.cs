using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drivers.Commands;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.Commands;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Drivers;

/// <summary>The administrator's own command, or an OCF resource agent.</summary>
internal sealed class CommandDriverType(string name) : DriverType(name)
{
    public static CommandDriverType Exec { get; } = new("exec");

    public static CommandDriverType Ocf { get; } = new("ocf");

    public override HypervisorSettings Read(Section section, HypervisorSettings settings)
    {
        var (exec, ocf, hour) = (section.Child("exec"), section.Child("ocf"), TimeSpan.FromHours(1));
        ocf.Allow("agent");
        var start = section.DurationOrAuto("start-timeout", TimeSpan.FromSeconds(1), hour);
        settings = settings with
        {
            Parameters = ocf.TextsByKey("parameters"),
            StartTimeout = start ?? GuestTimeouts.Start(memoryMib: 0),
            IsStartTimeoutAuto = start is null,
            MonitorInterval = section.Duration("monitor-interval", TimeSpan.FromMilliseconds(100), hour),
        };
        if (!settings.Has(Name))
            return settings;
        var command = this == Ocf ? [ocf.Text("agent")] : exec.Texts("command");
        return command.IsEmpty
            ? throw exec.Wrong("command", "is empty; expected a program and its arguments")
            : settings with { Command = command };
    }

    public override IHypervisor Create(NodeSettings settings, DriverTools host)
    {
        var hypervisor = settings.Hypervisor;
        GuestCommands commands = Name == "exec"
            ? new ExecCommands(hypervisor.Command)
            : new OcfCommands(hypervisor.Command[0], hypervisor.Parameters)
            {
                MonitorInterval = hypervisor.MonitorInterval,
            };
        var timing = new CommandSettings(hypervisor.RunDirectory)
        {
            SecondDirectory = DeviceFactory.BootDirectoryOf(settings),
            StartTimeout = hypervisor.IsStartTimeoutAuto ? null : hypervisor.StartTimeout,
            MonitorInterval = hypervisor.MonitorInterval,
        };
        return new CommandHypervisor(commands, timing, host.Tools, host.Time);
    }
}
