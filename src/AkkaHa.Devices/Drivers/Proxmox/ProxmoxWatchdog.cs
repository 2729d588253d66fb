using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Inventory.Proxmox;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// Hands a host's watchdog between watchdog-mux and AkkaHa. Only one process can open the device, and as a client of
/// watchdog-mux AkkaHa would inherit its timeout of 60 s.
/// </summary>
/// <param name="host">This host.</param>
/// <param name="nodeFile">The node's configuration.</param>
/// <param name="run">Runs a command, and throws if it fails.</param>
internal sealed class ProxmoxWatchdog(ProxmoxHost host, string nodeFile, Func<string[], Task> run)
{
    private const string Device = "/dev/watchdog";
    private const string Setting = $"akkaha.watchdog.device = {Device} # set by 'akkaha proxmox watchdog'";

    // watchdog-mux would have loaded the operator's choice of driver. Without one, the daemon finds the board's.
    private const string LoadDriver = """
        [Service]
        EnvironmentFile=-/etc/default/pve-ha-manager
        ExecStartPre=-/bin/sh -c 'test -z "${WATCHDOG_MODULE}" || modprobe ${WATCHDOG_MODULE}'

        """;

    private string DropIn => host.Root + "/etc/systemd/system/akkaha.service.d/proxmox-watchdog.conf";

    private static WatchdogFacts? Facts(ProxmoxHost host) =>
        new WatchdogDevices(host.Root + WatchdogFacts.SysfsDirectory).Facts(Device);

    /// <summary>Why AkkaHa could not fence by the watchdog that Proxmox's HA fences by; null if it could.</summary>
    public string? Obstacle => Facts(host) is { } facts ? ObstacleOf(facts, provesWithSoftdog: true) : null;

    /// <summary>Accepts the risks of this host's watchdog that Proxmox's HA has taken so far.</summary>
    public async Task<string> Inherit(bool acceptsSoftdog, bool acceptsHost)
    {
        if (Facts(host) is not { } facts)
            return "This host has no watchdog.";
        List<(string Key, string What)> risks = [];
        if (facts.IsSoftware && !acceptsSoftdog)
            risks.Add(("proves-with-softdog", "softdog"));
        if (!acceptsHost)
            risks.Add(("proves-on-virtual-host", "the watchdog of a host that may be virtual"));
        var lines = risks.Select(risk => $"\nakkaha.watchdog.{risk.Key} = on # as Proxmox's HA did\n");
        await File.AppendAllTextAsync(nodeFile, string.Concat(lines)).ConfigureAwait(false);
        return risks.Count == 0
            ? $"Its watchdog ({facts.Identity}) needs no further setting."
            : $"AkkaHa relies on {string.Join(", and on ", risks.Select(risk => risk.What))}, as Proxmox's HA did. "
                + $"See {nodeFile}.";
    }

    public async Task<string> Take(string? configured, bool provesWithSoftdog, ProxmoxView view)
    {
        if (configured is not null && !File.Exists(DropIn) && WatchdogFacts.HolderOf(configured) is null)
            return $"AkkaHa is configured for {configured} already.";
        if (configured is not null && File.Exists(DropIn) && host.IsMasked("watchdog-mux"))
            return "AkkaHa has the watchdog already.";
        if (Facts(host) is not { } facts)
            return "This host has no watchdog, so failover needs a fence device.";
        if (ObstacleOf(facts, provesWithSoftdog) is { } obstacle)
            return $"watchdog-mux keeps the watchdog of this host: {obstacle}.";
        if (view.Guests.Keys.Any(view.HasOtherManager))
            return "watchdog-mux keeps the watchdog while ha-manager has guests. Next: akkaha proxmox switch-over";

        await Systemctl(["stop", .. HaExclusion.Units]).ConfigureAwait(false);
        if (Path.Exists(host.Root + "/run/watchdog-mux.active"))
        {
            if (!view.IsHaManagerMasked)
                await Systemctl(["start", .. HaExclusion.Units]).ConfigureAwait(false);
            throw new InvalidOperationException("watchdog-mux still has a client, so stopping it would reset this host.");
        }

        Directory.CreateDirectory(Path.GetDirectoryName(DropIn)!);
        await File.WriteAllTextAsync(DropIn, LoadDriver).ConfigureAwait(false);
        await Systemctl(["mask", "--now", .. HaExclusion.Units, "watchdog-mux"]).ConfigureAwait(false);
        if (configured is null)
            await File.AppendAllTextAsync(nodeFile, $"\n{Setting}\n").ConfigureAwait(false);
        await Systemctl(["try-restart", "akkaha"]).ConfigureAwait(false);
        return $"AkkaHa has the watchdog ({facts.Identity}). Proxmox's HA services are masked.";
    }

    public async Task<string> Release()
    {
        if (!File.Exists(DropIn))
            return "AkkaHa has not taken the watchdog of this host.";
        // A daemon that stops with quorum, or without guests, disarms the watchdog.
        await Systemctl(["stop", "akkaha"]).ConfigureAwait(false);
        try
        {
            if (WatchdogFacts.HolderOf(host.Root + Device) is { } holder)
                throw new InvalidOperationException($"The watchdog is still in use ({holder}): managed guests run here.");
            await HandBack().ConfigureAwait(false);
        }
        finally
        {
            await Systemctl(["start", "akkaha"]).ConfigureAwait(false);
        }

        return "watchdog-mux has the watchdog again.";
    }

    /// <summary>Undoes <see cref="Take"/>, once AkkaHa has closed the device.</summary>
    public async Task HandBack()
    {
        if (!File.Exists(DropIn))
            return;
        var lines = await File.ReadAllLinesAsync(nodeFile).ConfigureAwait(false);
        await File.WriteAllLinesAsync(nodeFile, lines.Where(line => line != Setting)).ConfigureAwait(false);
        // Only a switch of the whole cluster brings the HA daemons back. Without pmxcfs, the pins cannot be seen.
        var isFree = File.Exists(host.Etc + "/.members") && !new HaLocks(host).IsAnyPinned;
        string[] units = ["watchdog-mux", .. isFree ? HaExclusion.Units : []];
        await Systemctl(["unmask", .. units]).ConfigureAwait(false);
        await Systemctl(["start", .. units]).ConfigureAwait(false);
        File.Delete(DropIn);
        await Systemctl(["daemon-reload"]).ConfigureAwait(false);
    }

    private static string? ObstacleOf(WatchdogFacts facts, bool provesWithSoftdog) => facts.Warning(provesWithSoftdog)
        ?? (facts.NoWayOut == true ? "its driver has nowayout set, so a handover would reset the host" : null);

    private Task Systemctl(string[] arguments) => run(["systemctl", .. arguments]);
}
