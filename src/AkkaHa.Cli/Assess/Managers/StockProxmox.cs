using AkkaHa.Cli.Assess.Hosts;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Drivers.Proxmox.Ha;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Cli.Assess.Managers;

/// <summary>Reads the files and services of Proxmox's own HA.</summary>
internal sealed class StockProxmox(ProxmoxHost host) : IPresentManager
{
    public const string Lrm = "pve-ha-lrm";
    public const string Crm = "pve-ha-crm";
    public const string WatchdogMux = "watchdog-mux";

    /// <summary>Present if its scheduler also counts the guests outside HA, as later versions do.</summary>
    public const string CountsAll = "counts-all";

    public const string Votes = "votes";

    private const string TakenOver = "taken-over";

    private static readonly string[] _files =
        ["corosync.conf", "datacenter.cfg", "ha/resources.cfg", "ha/groups.cfg", "ha/rules.cfg", "ha/manager_status"];

    public string Kind => DriverDefinition.Proxmox;

    public string Title => "Proxmox's HA";

    public async Task<Dictionary<string, string>?> ReadAsync(IToolRunner tools)
    {
        if (!host.IsPresent)
            return null;
        var texts = _files.ToDictionary(
            name => name, name => string.Join('\n', ProxmoxHost.Lines($"{host.Etc}/{name}")));
        foreach (var unit in (string[])[Lrm, Crm, WatchdogMux])
            texts[unit] = await HostCommand.UnitStateAsync(tools, unit).ConfigureAwait(false);
        if (new Corosync(texts["corosync.conf"]).HasDevice)
            texts[Votes] = await HostCommand.OutputAsync(tools, "corosync-quorumtool", "-s").ConfigureAwait(false);
        if (new HaFolder(host).Mentions("Manager.pm", "get_basic_service_stats"))
            texts[CountsAll] = "";
        if (new HaLocks(host).IsPinned)
            texts[TakenOver] = "";
        return texts;
    }

    public IEnumerable<Member> Members(HostSurvey survey) => new Corosync(survey.Texts["corosync.conf"]).Members;

    public IManagerRules RulesFor(AssessedCluster cluster)
    {
        // A host whose pmxcfs is down has no files.
        var texts = cluster.With(Kind).Select(each => each.Survey).MinBy(survey => survey.Outage is not null)!.Texts;
        return texts.ContainsKey(TakenOver) ? throw Assessment.ManagedAlready() : new StockProxmoxRules(cluster, texts);
    }
}
