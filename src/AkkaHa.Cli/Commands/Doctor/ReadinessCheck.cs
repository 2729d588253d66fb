using System.Globalization;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Network;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Node;
using AkkaHa.Node.Settings;
using AkkaHa.Node.State;

namespace AkkaHa.Cli.Commands;

/// <summary>One thing that a cluster should have.</summary>
/// <param name="What">What it is.</param>
/// <param name="Lacks">Why the cluster does not have it, as a phrase; null where it does.</param>
/// <param name="Mend">What to type or to set for it.</param>
internal sealed record ReadinessPoint(string What, string? Lacks, string Mend);

/// <summary>Holds a cluster against two lists: what high availability needs at least, and what a cluster has that people rely on at night.</summary>
/// <param name="settings">The node on this host.</param>
/// <param name="tools">Runs tools.</param>
/// <param name="time">The clock.</param>
internal sealed class ReadinessCheck(NodeSettings settings, IToolRunner tools, TimeProvider time)
{
    private const int Votes = 3;
    private const int LongestBackupDays = 7;

    private static readonly TimeSpan _upsTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Without one of these, a node that fails takes its guests along, or the cluster with it.</summary>
    /// <param name="fencing">What the look at the fence devices has found: they were tried just now.</param>
    public async Task<IReadOnlyList<ReadinessPoint>> MinimumAsync(IReadOnlyList<Finding> fencing) =>
    [
        new("three votes", settings.Voters.Count >= Votes ? null : string.Create(CultureInfo.InvariantCulture, $"there are {settings.Voters.Count}: none of them may fail"),
            "name a third node, or one with role = arbiter, under akkaha.nodes in every node's file; then: akkaha voter add NODE"),
        new("shared storage", await StorageLacksAsync().ConfigureAwait(false),
            "name it under akkaha.storage in every node's file; then: akkaha storage status"),
        new("a proof for every node that is lost", FencingLacks(fencing), "akkaha fence test says what each device answers; akkaha.fencing in the file names them"),
    ];

    /// <summary>Without one of these, a cluster gets through most failures, and not through all.</summary>
    /// <param name="networks">What the look at the networks has found.</param>
    /// <param name="spare">Whether any one node may fail, as the running cluster sees it.</param>
    public async Task<IReadOnlyList<ReadinessPoint>> ProductionAsync(IReadOnlyList<Finding> networks, IReadOnlyList<Finding> spare) =>
    [
        new("a watchdog", settings.Self.IsArbiter || settings.Watchdog.Device is not null ? null : "none guards this node: where its fence device fails, its guests wait for a person",
            "modprobe the driver of the host's own (iTCO_wdt, ipmi_watchdog), and set akkaha.watchdog.device = /dev/watchdog"),
        new("guests on the host's own processor", settings.Hypervisor is { Type: "qemu" or "libvirt", Accelerator: "tcg" } && !settings.Self.IsArbiter ? $"their processor is emulated{(HostFacts.HasKvm ? ", though this host has /dev/kvm" : "")}: they are many times slower" : null,
            $"{(HostFacts.HasKvm ? "" : "switch on the processor's virtualization (VT-x, AMD-V) in the host's firmware, so that there is a /dev/kvm; ")}set akkaha.hypervisor.qemu.accelerator = kvm on every node; it holds from a guest's next start on"),
        new("two links between the nodes", settings.Nodes.Values.All(n => n.SecondAddress is not null) ? null : "there is one: its switch takes the quorum along",
            "give every node a second-address on another switch"),
        new("storage on a network of its own", networks.FirstOrDefault(f => f.IsProblem && f.Text.StartsWith("storage ", StringComparison.Ordinal))?.Text.TrimEnd('.'),
            "move the storage or the cluster to another interface; akkaha doctor lists which share one"),
        new("room for the guests of any one node", spare.FirstOrDefault(f => f.IsProblem)?.Text.TrimEnd('.') ?? (spare.Any(f => f.Text.StartsWith("Any one", StringComparison.Ordinal)) ? null : "no running cluster could tell"),
            "akkaha plan --fail NODE says what finds no place"),
        new("a UPS that tells when it runs low", await UpsLacksAsync().ConfigureAwait(false), "apt install nut, name the UPS in /etc/nut/ups.conf; then: upsc -l"),
        new("clocks that are kept in time", HostClock.IsSynchronized ? null : "nothing keeps this host's clock: its log and its certificates go by it", "apt install chrony; then: chronyc tracking"),
        new("a backup of the cluster's state", BackupLacks(), "akkaha state backup /backup/, every night and to another machine"),
    ];

    private async Task<string?> StorageLacksAsync()
    {
        var shared = settings.Storages.Values.Select(s => s.Definition).Where(s => s.IsShared).ToList();
        if (shared.Count == 0)
            return "none is named: a guest's disk must be there where the guest starts anew";
        var problems = await Task.WhenAll(shared.Select(storage => StorageLook.ProblemAsync(storage, tools))).ConfigureAwait(false);
        return problems.OfType<string>().FirstOrDefault()?.TrimEnd('.');
    }

    private string? FencingLacks(IReadOnlyList<Finding> fencing)
    {
        var gap = new Node.Checks.NodeCheck(settings, new DeviceFactory(time, tools), tools, time).Fencing();
        return gap?.TrimEnd('.') ?? fencing.FirstOrDefault(f => f.IsProblem)?.Text.TrimEnd('.');
    }

    private async Task<string?> UpsLacksAsync()
    {
        try
        {
            var listed = await tools.RunAsync(new ToolCommand("upsc", ["-l"], _upsTimeout)).ConfigureAwait(false);
            return listed.Succeeded && listed.Output.Trim().Length > 0 ? null : "NUT knows none on this host: a power cut ends all nodes at once, with their guests' writes";
        }
        catch (ToolMissingException)
        {
            return "NUT is not installed, so nobody shuts guests down before the battery is empty";
        }
    }

    private string? BackupLacks()
    {
        var last = StateStore.LastBackup(settings.DataDirectory);
        return last is null ? "none was ever made on this host"
            : (time.GetUtcNow() - last.Value).TotalDays is > LongestBackupDays and var days ? string.Create(CultureInfo.InvariantCulture, $"the last one of this host is {days:0} days old")
            : null;
    }
}
