using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Tests.Drivers.Proxmox;

/// <summary>
/// Every operation of qm, pct and vzdump that touches a guest's disks or configuration, with the task, the file lock
/// and the <c>lock:</c> that it has while it works. From qemu-server 9.2.6, pve-container 6.1.10 and pve-manager
/// 9.2.11.
/// </summary>
public sealed class ProxmoxOperationTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("qm create", "qmcreate", FileShare.None, "create")]
    [InlineData("qmrestore", "qmrestore", FileShare.None, "create")]
    [InlineData("qm importovf, qm import", null, null, "create")]
    [InlineData("qm set in the GUI", "qmconfig", FileShare.None, null)]
    [InlineData("qm set, unlink, unlock, rescan, cloudinit update, enroll-efi-keys", null, FileShare.None, null)]
    [InlineData("qm set with import-from, as the source", null, FileShare.Read, null)]
    [InlineData("qm cleanup", null, FileShare.None, null)]
    [InlineData("qm destroy", "qmdestroy", FileShare.None, null)]
    [InlineData("qm start", "qmstart", FileShare.None, null)]
    [InlineData("qm stop", "qmstop", FileShare.None, null)]
    [InlineData("qm shutdown", "qmshutdown", FileShare.None, null)]
    [InlineData("qm reboot", "qmreboot", FileShare.None, null)]
    [InlineData("qm reset", "qmreset", null, null)]
    [InlineData("qm suspend", "qmpause", FileShare.None, null)]
    [InlineData("qm suspend --todisk", "qmsuspend", null, "suspending")]
    [InlineData("qm resume", "qmresume", FileShare.None, null)]
    [InlineData("qm clone, as the source", "qmclone", FileShare.None, null)]
    [InlineData("qm clone, as the target", null, FileShare.None, "clone")]
    [InlineData("qm disk move", "qmmove", FileShare.None, null)]
    [InlineData("qm disk move --target-vmid", null, FileShare.None, null)]
    [InlineData("qm disk resize", "resize", FileShare.None, null)]
    [InlineData("qm migrate, qm remote-migrate", "qmigrate", null, "migrate")]
    [InlineData("qm migrate, as the target", null, null, "migrate")]
    [InlineData("qm remote-migrate, as the target", "qmtunnel", null, "create")]
    [InlineData("qm snapshot", "qmsnapshot", null, "snapshot")]
    [InlineData("qm rollback", "qmrollback", null, "rollback")]
    [InlineData("qm delsnapshot", "qmdelsnapshot", null, "snapshot-delete")]
    [InlineData("qm template", "qmtemplate", FileShare.None, null)]
    [InlineData("vzdump of a VM", "vzdump", null, "backup")]
    [InlineData("pct create", "vzcreate", FileShare.None, "create")]
    [InlineData("pct restore", "vzrestore", FileShare.None, "create")]
    [InlineData("pct set, unlock, rescan, fsck", null, FileShare.None, null)]
    [InlineData("pct destroy", "vzdestroy", FileShare.None, "destroyed")]
    [InlineData("pct start", "vzstart", FileShare.None, null)]
    [InlineData("pct stop", "vzstop", FileShare.None, null)]
    [InlineData("pct shutdown", "vzshutdown", FileShare.None, null)]
    [InlineData("pct reboot", "vzreboot", FileShare.None, null)]
    [InlineData("pct suspend", "vzsuspend", FileShare.None, null)]
    [InlineData("pct resume", "vzresume", null, null)]
    [InlineData("pct clone, as the source", "vzclone", null, "disk")]
    [InlineData("pct clone, as the target", null, null, "create")]
    [InlineData("pct move-volume", "move_volume", null, "disk")]
    [InlineData("pct move-volume --target-vmid", null, FileShare.None, null)]
    [InlineData("pct resize", "resize", FileShare.None, null)]
    [InlineData("pct migrate, pct remote-migrate", "vzmigrate", null, "migrate")]
    [InlineData("pct remote-migrate, as the target", "vzmtunnel", null, "create")]
    [InlineData("pct snapshot", "vzsnapshot", null, "snapshot")]
    [InlineData("pct rollback", "vzrollback", null, "rollback")]
    [InlineData("pct delsnapshot", "vzdelsnapshot", null, "snapshot-delete")]
    [InlineData("pct template", "vztemplate", null, null)]
    [InlineData("pct mount", null, null, "mounted")]
    [InlineData("pct unmount, df", null, FileShare.None, "mounted")]
    [InlineData("pct fstrim", null, null, "fstrim")]
    [InlineData("pct pull", "pull_file", FileShare.None, null)]
    [InlineData("pct push", "push_file", FileShare.None, null)]
    [InlineData("vzdump of a container", "vzdump", null, "backup")]
    public async Task A_start_waits_for_a_conflicting_operation(string operation, string? task, FileShare? fileLock, string? configLock)
    {
        var guest = operation.Contains("pct", StringComparison.Ordinal)
            || operation.EndsWith("container", StringComparison.Ordinal)
            ? StandInNode.Container
            : StandInNode.Vm;
        var host = Arrange(guest.Id, task, configLock);
        // .NET maps these modes to flock.
        await using var held =
            fileLock is { } share ? File.Open(host.LockFile(guest.Id), FileMode.Open, FileAccess.Read, share) : null;
        await using var node = new StandInNode(_folder.Path, "a");

        var (outcome, found) = (await node.Start(guest), await node.Search(guest));

        Assert.Equal(StartVerdict.Waiting, outcome.Verdict);
        Assert.True(found?.Operation?.Kind is OperationKind.Task or OperationKind.Lock);
        Assert.Contains(task ?? (held is null ? $"'{configLock}'" : held.Name), found!.Name, StringComparison.Ordinal);
        Assert.Contains(found.Name, outcome.Detail, StringComparison.Ordinal);
        Assert.Equal(configLock, ProxmoxView.Read(host).Guests[guest.Id].Lock);
    }

    [Theory]
    [InlineData("a console", "vncproxy", null)]
    [InlineData("a note of AkkaHa", "akkaha-restart", null)]
    [InlineData("qm disk import, which writes only a new volume", null, null)]
    [InlineData("a replication, which reads a snapshot", null, null)]
    [InlineData("a backup job that works on another guest", "vzdump", null)]
    [InlineData("a hibernated guest", null, "suspended")]
    public async Task A_start_does_not_wait_for_a_harmless_operation(string operation, string? task, string? configLock)
    {
        Arrange(StandInNode.Vm.Id, task, configLock);
        await using var node = new StandInNode(_folder.Path, "a");

        Assert.True(await node.Search(StandInNode.Vm) is null, operation);
    }

    [Theory]
    [InlineData(true, "Member", null, "Migrate")]
    [InlineData(true, "Off", "backup", "Migrate")]
    [InlineData(true, "Unproven", null, "Migrate")]
    [InlineData(false, "Off", "mounted", "Take")]
    [InlineData(false, "GuestsGone", "backup", "Take")]
    [InlineData(false, "GuestsGone", "mounted", "AwaitProof")]
    [InlineData(false, "Member", null, "Take")]
    [InlineData(false, "Member", "backup", "AwaitProof")]
    [InlineData(false, "Unproven", null, "AwaitProof")]
    public void The_route_of_a_configuration_depends_on_corosync_the_proof_and_the_lock(
        bool isInCorosync, string proven, string? configLock, string route) =>
        Assert.Equal(route, Route("nfs:disk", isInCorosync, Enum.Parse<HostState>(proven), configLock, []).ToString());

    [Theory]
    [InlineData("ceph:disk", true, true)]
    [InlineData("ceph:disk", false, false)]
    [InlineData("nfs:disk", true, false)]
    public void Only_a_guest_that_Ceph_has_fenced_is_taken_from_a_node_in_corosync(
        string disk, bool hasFailed, bool isTaken) =>
        Assert.Equal(
            isTaken ? ConfigRoute.Take : ConfigRoute.Migrate,
            Route(disk, true, HostState.Unproven, null, hasFailed ? [StandInNode.Vm.Id] : []));

    [Theory]
    [InlineData("memory: 2048", 20, 30, "")]
    [InlineData("memory: 524288|hostpci0: mapping=gpu|net0: virtio", 600, 2053, "")]
    [InlineData("hugepages: 2", null, 150, "")]
    [InlineData("memory: 2048", 900, 900, " timeout=900")]
    public void A_start_has_at_least_the_time_that_Proxmox_gives_it(
        string keys, int? timeout, int seconds, string options)
    {
        var config = new ProxmoxConfig(StandInNode.Vm.Id, "a", 1, ProxmoxFile.Guest(keys.Split('|')));

        var command = ProxmoxStart.Request(config, timeout is { } given ? TimeSpan.FromSeconds(given) : null);

        Assert.Equal("vm start 100" + options, string.Join(' ', command.Words));
        Assert.Equal(TimeSpan.FromSeconds(seconds) + ProxmoxCluster.ToolTimeout, command.Timeout);
    }

    [Theory]
    [InlineData("order=2,up=30,down=300", 2, 30, 300)]
    [InlineData("0", 0, 0, null)]
    [InlineData("down=5", null, 0, 5)]
    public void The_startup_setting_is_part_of_the_definition(string text, int? order, int up, int? down)
    {
        var config = new ProxmoxConfig(StandInNode.Vm.Id, "a", 1, ProxmoxFile.Guest([$"startup: {text}"]));

        var startup = new GuestSummary(config, View(config, true)).Describe(new("a"), false).Driver!.Startup!;

        Assert.Equal(
            (order, up, down), (startup.Order, (int)startup.Up.TotalSeconds, (int?)startup.Down?.TotalSeconds));
    }

    private static ConfigRoute Route(
        string disk, bool isInCorosync, HostState proven, string? held, HashSet<ResourceId> failed)
    {
        var config =
            new ProxmoxConfig(StandInNode.Vm.Id, "a", 1, ProxmoxFile.Guest([$"scsi0: {disk}", $"lock: {held}"]));
        var evidence = new FenceEvidence(new Dictionary<NodeName, HostState> { [new("a")] = proven }, failed);
        return ConfigRoutes.Choose(config, View(config, isInCorosync), evidence);
    }

    private static ProxmoxView View(ProxmoxConfig config, bool isInCorosync) => new(
        "b", true, new Dictionary<string, string> { [isInCorosync ? "a" : "b"] = "" },
        new Dictionary<ResourceId, ProxmoxConfig> { [config.Id] = config },
        ProxmoxFile.Storages(["nfs: nfs", "rbd: ceph"]), [], []);

    private ProxmoxHost Arrange(ResourceId id, string? task, string? configLock)
    {
        var (host, worker) = (new ProxmoxHost(_folder["a"]), ProcessStat.Read(Environment.ProcessId)!);
        var type = id.Kind == ResourceKind.Vm ? "qemu" : "lxc";
        Write(host.Etc + "/.members", """{"nodename": "a"}""");
        Write(
            host.Etc + "/.vmlist",
            $$"""{"ids": {"{{id.Number}}": {"node": "a", "type": "{{type}}", "version": 1} } }""");
        Write(host.ConfigOf(id, "a"), $"lock: {configLock}\n");
        Write(host.LockFile(id), "");
        var vmid = task == "vzdump" ? "" : ProxmoxHost.Vmid(id);
        var upid = $"UPID:a:{worker.Id:X8}:{worker.StartTicks:X8}:0:{task}:{vmid}:root@pam: 0\n";
        Write(host.Root + "/var/log/pve/tasks/active", task is null ? "" : upid);
        return host;

        static void Write(string path, string text)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, text);
        }
    }
}
