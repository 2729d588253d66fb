using System.CommandLine;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands.Proxmox;

/// <summary><c>akkaha proxmox switch-over | switch-back | watchdog</c>.</summary>
internal static class ProxmoxCommand
{
    public static Command Create()
    {
        var dryRun = new Option<bool>("--dry-run") { Description = "Show the steps and change nothing." };
        var replicated = ReplicatedOption();
        return new("proxmox", "Switch between Proxmox's ha-manager and AkkaHa. Guests keep running.")
        {
            OperatorCommand.Create(
                "switch-over", "Take over the resources, groups and rules of ha-manager.", [], [dryRun, replicated],
                parsed => (client, endpoint, stop) => new SwitchOver(client, endpoint, new(parsed.GetValue(dryRun)))
                    .Run(parsed.GetValue(replicated), stop)),
            OperatorCommand.Create(
                "switch-back", "Hand all Proxmox guests to ha-manager, with their groups and rules.", [], [dryRun],
                parsed => (client, endpoint, stop) =>
                    SwitchBack.Run(client, endpoint, new(parsed.GetValue(dryRun)), stop)),
            Watchdog(),
        };
    }

    public static Option<bool> ReplicatedOption() => new("--replicated")
    {
        Description = "Accept Proxmox guests on replicated ZFS. A failover loses the writes since the last replication.",
    };

    private static Command Watchdog()
    {
        var config = ConfigOption.Create();
        var release = new Option<bool>("--release") { Description = "Give it back, and start Proxmox's HA services." };
        var command = new Command("watchdog", "Take this host's watchdog over from watchdog-mux.") { release, config };
        command.SetAction(parsed => CommandRunner.Run(async () =>
        {
            var (file, steps) = (parsed.GetValue(config)!.FullName, new SwitchSteps(isDryRun: false));
            var watchdog = new ProxmoxWatchdog(steps.Host, file, steps.Run);
            var own = parsed.GetValue(release) ? null : SettingsReader.ReadFile(file).Watchdog;
            var done = own is null
                ? watchdog.Release()
                : watchdog.Take(own.Device, own.ProvesWithSoftdog, ProxmoxView.Read(steps.Host));
            Console.WriteLine(await done.ConfigureAwait(false));
            return ExitCodes.Ok;
        }));
        return command;
    }
}
