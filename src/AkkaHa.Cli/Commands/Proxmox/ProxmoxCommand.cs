using System.CommandLine;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands.Proxmox;

/// <summary><c>akkaha proxmox switch-over | switch-back | watchdog</c>.</summary>
internal static class ProxmoxCommand
{
    public static Command Create()
    {
        var replicated =
            new Option<bool>("--replicated") { Description = "No effect: such guests are always adopted." };
        return new("proxmox", "Switch between Proxmox's HA daemons and AkkaHa. Guests keep running.")
        {
            Switch(
                "switch-over", "Replace pve-ha-crm and pve-ha-lrm on all nodes. The GUI and ha-manager keep working.",
                [replicated], (steps, confirm) => new SwitchOver(steps, Tag()).Run(confirm)),
            Switch(
                "switch-back", "Return all Proxmox guests to pve-ha-crm and pve-ha-lrm.",
                [], (steps, confirm) => new SwitchBack(steps).Run(confirm)),
            Watchdog(),
        };
    }

    public static Option<bool> ReplicatedOption() => new("--replicated")
    {
        Description = "Accept Proxmox guests on replicated ZFS. A failover loses the writes since the last replication.",
    };

    private static string Tag() => File.Exists(NodeOption.DefaultFile)
        ? SettingsReader.ReadFile(NodeOption.DefaultFile).ForDrivers.Options<ProxmoxOptions>().Tag
        : "";

    private static Command Switch(
        string name, string description, Option[] options, Func<SwitchSteps, Func<Task<bool>>, Task> run) =>
        ClusterSteps.Command(
            name, description, options, (endpoint, confirm, stop) => run(SwitchSteps.Of(endpoint, stop), confirm));

    private static Command Watchdog()
    {
        var config = ConfigOption.Create();
        var release = new Option<bool>("--release") { Description = "Give it back to watchdog-mux." };
        var inherit =
            new Option<bool>("--inherit") { Description = "Only trust it as Proxmox's HA does.", Hidden = true };
        var command =
            new Command("watchdog", "Take this host's watchdog over from watchdog-mux.") { release, inherit, config };
        command.SetAction(parsed => CommandRunner.Run(async () =>
        {
            var (file, host) = (parsed.GetValue(config)!.FullName, SwitchSteps.ThisHost());
            var steps = new ToolSteps(new ToolRunner(SystemClock.Instance), Console.WriteLine);
            var watchdog = new ProxmoxWatchdog(host, file, steps.Run);
            var own = parsed.GetValue(release) ? null : SettingsReader.ReadFile(file).Watchdog;
            var done = own is null ? watchdog.Release()
                : parsed.GetValue(inherit)
                    ? watchdog.Inherit(own.ProvesWithSoftdog, own.ProvesOnVirtualHost || !HostFacts.MayBeVirtual())
                : watchdog.Take(own.Device, own.ProvesWithSoftdog, ProxmoxView.Read(host));
            Console.WriteLine(await done.ConfigureAwait(false));
            return ExitCodes.Ok;
        }));
        return command;
    }
}
