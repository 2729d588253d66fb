using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.Commands;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Drivers;

/// <summary>The administrator's own command, or an OCF resource agent.</summary>
internal sealed class CommandDriverType(string name) : DriverType(name)
{
    public static CommandDriverType Exec { get; } = new("exec");

    public static CommandDriverType Ocf { get; } = new("ocf");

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
            SecondDirectory = DeviceFactory.BootFolderOf(settings),
            StartTimeout = hypervisor.StartTimeout,
            MonitorInterval = hypervisor.MonitorInterval,
        };
        return new CommandHypervisor(commands, timing, host.Tools, host.Time);
    }
}
