using System.CommandLine;
using AkkaHa.Cli.Assess;
using AkkaHa.Cli.Setup;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Inventory.Proxmox;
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
        var unprotected = new Option<bool>("--allow-unprotected")
        {
            Description = "Switch even if a guest would stay down after a failure that it survives under Proxmox's HA.",
        };
        return new("proxmox", "Switch between Proxmox's HA daemons and AkkaHa. Guests keep running.")
        {
            ClusterSteps.Command(
                "switch-over", "Replace pve-ha-crm and pve-ha-lrm on all nodes. The GUI and ha-manager keep working.",
                [unprotected, replicated],
                (parsed, endpoint, confirm, stop) =>
                    SwitchOver(endpoint, parsed.GetValue(unprotected), stop).Run(confirm)),
            ClusterSteps.Command(
                "switch-back", "Return all Proxmox guests to pve-ha-crm and pve-ha-lrm.", [],
                (_, endpoint, confirm, stop) => new SwitchBack(SwitchSteps.Of(endpoint, stop)).Run(confirm)),
            RemovalCheck.Create(),
            Watchdog(),
        };
    }

    public static Option<bool> ReplicatedOption() => new("--replicated")
    {
        Description = "Accept Proxmox guests on replicated ZFS. A failover loses the writes since the last replication.",
    };

    /// <summary>Removes AkkaHa's rules from the firewall, if this host is a Proxmox node.</summary>
    public static async Task CloseFirewallAsync()
    {
        var host = new ProxmoxHost();
        var firewall = new ProxmoxFirewall(host, new ToolRunner(SystemClock.Instance));
        if (host.IsPresent && await firewall.OpenAsync([]).ConfigureAwait(false) is { } failure)
            Console.WriteLine($"!!  AkkaHa's rules stay in Proxmox's firewall: {failure}");
    }

    private static SwitchOver SwitchOver(NodeEndpoint endpoint, bool allowsLosses, CancellationToken stop)
    {
        var steps = SwitchSteps.Of(endpoint, stop);
        var settings = File.Exists(NodeOption.DefaultFile) ? SettingsReader.ReadFile(NodeOption.DefaultFile) : null;
        return new(steps, settings?.ForDrivers.Options<ProxmoxOptions>().Tag ?? "")
        {
            AllowsLosses = allowsLosses,
            Assess = () => AssessCommand.OfOwnClusterAsync(stop),
            OpenFirewall = () => settings is null
                ? Task.CompletedTask
                : new ProxmoxSetup(steps.Host).OpenFirewallAsync(settings.SetupHost()),
        };
    }

    private static Command Watchdog()
    {
        var config = ConfigOption.Create();
        var release = new Option<bool>("--release") { Description = "Give it back to watchdog-mux." };
        var inherit =
            new Option<bool>("--inherit") { Description = "Only trust it as Proxmox's HA does.", Hidden = true };
        var check = new Option<bool>("--check") { Description = "Only say what keeps it from AkkaHa.", Hidden = true };
        var command = new Command("watchdog", "Take this host's watchdog over from watchdog-mux.")
        {
            release, inherit, check, config,
        };
        command.SetAction(parsed => CommandRunner.Run(async () =>
        {
            var (file, host) = (parsed.GetValue(config)!.FullName, SwitchSteps.ThisHost());
            var steps = new ToolSteps(new ToolRunner(SystemClock.Instance), Console.WriteLine);
            var watchdog = new ProxmoxWatchdog(host, file, steps.Run);
            if (parsed.GetValue(check))
            {
                Console.WriteLine(watchdog.Obstacle);
                return ExitCodes.Ok;
            }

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
