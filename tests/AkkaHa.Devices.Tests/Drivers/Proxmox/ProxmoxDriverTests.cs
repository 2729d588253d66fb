using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Starts;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Tests.Host.Hypervisors;

namespace AkkaHa.Devices.Tests.Drivers.Proxmox;

[Requires("qemu-system-x86_64", "python3")]
public sealed class ProxmoxDriverTests : StandInCluster
{
    [Fact]
    public async Task A_failover_waits_for_quorum_then_moves_the_configuration_and_drops_a_leftover_lock()
    {
        await Boot();
        await _a.Qm("set 100 --lock backup");
        Assert.Equal(StopVerdict.Killed, (await _a.Driver.KillAsync(_vm)).Verdict);
        await Fail("a", HostState.Off);
        _folder.Write("no-quorum", "");
        await Until(() => !ProxmoxView.Read(_b.Host).IsQuorate);

        Assert.Equal(StartVerdict.Waiting, (await _b.Start()).Verdict);
        File.Delete(_folder["no-quorum"]);
        await Until(() => ProxmoxView.Read(_b.Host).IsQuorate);
        await Boot(_b, "b");

        await _a.Qm("start 100", 255);
        Assert.Equal(StopVerdict.Stopped, (await _b.Driver.StopAsync(_vm, StandInNode.Timeout)).Verdict);
        Assert.True(Written is { Conflicts: 0, Boots: 2, IsClean: true });
    }

    [Fact]
    [Requires("root", "/dev/fuse", "/usr/include/fuse3", "gcc")]
    public Task An_isolated_node_starts_nothing_and_kills_its_guests_while_a_write_blocks() => Isolate(seconds: 1);

    [Fact]
    [Trait("Tier", "Long")]
    [Requires("root", "/dev/fuse", "/usr/include/fuse3", "gcc")]
    public Task A_kill_does_not_wait_for_a_write_that_blocks_as_long_as_corosync_does() => Isolate(seconds: 8);

    [Fact]
    public async Task A_new_daemon_recognizes_the_backup_of_a_stopped_guest()
    {
        var backup = _a.Qm("long-backup 100");
        await Until(async () => await _a.ListedVm() is { IsWaiting: true });

        await using var restarted = new StandInNode(_folder.Path, "a");

        await Until(async () => await restarted.ListedVm() is { IsWaiting: true, Standstill: Standstill.PlatformTask });
        _folder.Write("backup-done", "");
        await backup;
    }

    [Fact]
    [Requires("root")]
    public async Task A_guest_that_a_full_storage_has_paused_resumes()
    {
        await using var disk = await FullDisk.CreateAsync(_folder["disk"]);
        await _a.Start();
        await Until(async () => await _a.ListedVm() is { Standstill: Standstill.DiskError });
        var before = Written?.Counter ?? 0;
        disk.MakeRoom();

        await Until(async () => await _a.Driver.RetryIoAsync(_vm, default) is null && Written?.Counter > before + 2);

        Assert.Equal(1u, Written!.Boots);
    }

    [Fact]
    public async Task The_bridges_of_connected_NICs_are_known_on_every_node()
    {
        await _a.Qm("set 100 --net0 virtio=02:00:00:00:00:01,bridge=vmbr1,link_down=1");
        await _a.Qm("set 100 --net1 virtio=02:00:00:00:00:02,bridge=vmbr2,tag=7");
        var guest = new ResourceDefinition(_vm, Guid.Empty, "", 1, 1, []) { Driver = new(DriverDefinition.Proxmox) };

        await Until(async () => await _b.Driver.InterfacesAsync(guest) is ["vmbr2"]);
    }

    [Fact]
    public async Task A_hung_backup_does_not_hold_up_a_stop_forever()
    {
        await Boot();
        var backup = _a.Qm("long-backup 100");
        await Until(() => ProxmoxView.Read(_a.Host).Guests[_vm].Lock == "backup");

        var stopped = await _a.Driver.StopAsync(_vm, TimeSpan.FromSeconds(0.05)).WaitAsync(StandInNode.Timeout);

        Assert.True(stopped.IsGone, stopped.Detail);
        _folder.Write("backup-done", "");
        await backup;
    }

    [Fact]
    public async Task A_reboot_and_a_backup_are_no_exit_and_a_shutdown_is_no_crash()
    {
        await Boot();
        await _a.Qm("reboot 100");
        await Until(() => Written?.Boots == 2);
        await _a.Qm("backup 100");
        await Until(() => Written?.Boots == 3);
        Assert.Equal(0, _a.Exits);

        await _a.Qm("shutdown 100");
        Assert.Equal(GuestExitReason.GuestShutdown, await _a.NextExit());
        await Boot();
        new ProxmoxProcesses(_a.Host).Kill(_vm, sparesMonitor: false);
        Assert.Equal(GuestExitReason.Crashed, await _a.NextExit());
    }

    [Fact]
    public async Task A_stop_that_Proxmox_has_not_listed_yet_is_no_crash()
    {
        await Boot();

        await _a.Qm("unlisted-stop 100");

        Assert.Equal(GuestExitReason.GuestShutdown, await _a.NextExit());
    }

    [Fact]
    public async Task A_host_that_shuts_down_migrates_without_the_connection_state()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_a.Host.ConntrackHelper)!);
        await File.WriteAllTextAsync(_a.Host.ConntrackHelper, "");
        _folder.Write("a/stopping", "");

        var sent = await _a.Driver.CopyToSwitchOverAsync(_vm, "b", new MigrationLimits(), _ => { });

        Assert.True(sent.Stage == MigrationStage.AtSwitchOver, sent.Detail);
    }

    [Fact]
    public async Task Ordered_and_manual_migrations_keep_the_guest_running()
    {
        await Boot();
        var incoming = await _b.Driver.PrepareIncomingAsync(StandInNode.Vm, Token.None, "");
        var sent = await _a.Driver.CopyToSwitchOverAsync(_vm, incoming.Address!, new MigrationLimits(), _ => { });
        Assert.True(sent.Stage == MigrationStage.AtSwitchOver, sent.Detail);
        Assert.Equal(MigrationStage.Completed, (await _a.Driver.CompleteAsync(_vm)).Stage);
        Assert.True((await _b.Driver.ContinueAsync(_vm)).Runs);

        await _b.Qm("migrate 100 a --online");

        Assert.Equal(GuestExitReason.MigratedAway, await _b.NextExit());
        var counter = Written!.Counter;
        await Until(() => Written!.Counter > counter);
        Assert.True(Written is { Conflicts: 0, Boots: 1 });
    }

    [Fact]
    public async Task The_hookscript_of_0_5_0_guards_and_calls_the_users_and_a_removed_guest_keeps_running_without_it()
    {
        await _a.Qm("set 100 --hookscript local:snippets/akkaha-guard+local+own");
        await _a.Platform.ObserveAsync(_vm, RequestedState.Stopped, default);
        var held = await _a.Driver.HandOverAsync(StandInNode.Vm.Uuid, HandOverStep.Hold);
        _a.Files.WriteList([GuardEntry.Of(held.Guest!)]);
        await _a.Qm("start 100", 255);
        _a.Files.WriteList([]);
        await Boot();
        Assert.Equal(["100 pre-start", "100 post-start"], await File.ReadAllLinesAsync(_folder["own.log"]));

        _a.Driver.Know([]);
        await _a.Platform.ReleaseAsync([], default);

        Assert.False((await _a.Driver.ContinueAsync(_vm)).Runs);
        Assert.False((await _a.Start()).Runs);
        await _a.Driver.CancelMigrationAsync(_vm);
        Assert.Empty(await _a.Driver.ListAsync());
        Assert.Equal(StopVerdict.NotRunning, (await _a.Driver.KillAsync(_vm)).Verdict);
        Assert.NotNull(new ProxmoxProcesses(_a.Host).Find(_vm));
        Assert.Equal("local:snippets/own", ProxmoxView.Read(_a.Host).Guests[_vm].Hookscript);
    }

    [Fact]
    public async Task A_half_restored_guest_and_one_of_ha_manager_are_not_started()
    {
        await _a.Qm("set 100 --lock rollback");
        await Fail("a", HostState.Off);
        Assert.Contains("disks may be incomplete", (await _b.Start()).Detail, StringComparison.Ordinal);
        _folder.Write("a/etc/pve/ha/resources.cfg", "ct: 200\n");
        Assert.Equal(StartVerdict.Waiting, (await _a.Start(StandInNode.Container)).Verdict);
    }

    [Fact]
    public async Task A_replicated_container_needs_a_replica_and_is_synchronized_while_its_node_lives()
    {
        var container = StandInNode.Container;
        Assert.Equal(StartVerdict.HostLacks, (await _b.Start(container)).Verdict);
        _folder.Write("snapshots", "tank/subvol-200-disk-0@__replicate_200-0_1700000000__\n");
        Assert.Empty(await _b.Driver.CheckAsync([container]));
        Assert.Equal(1700000000, _b.Driver.Replicas[container.Id].ToUnixTimeSeconds());
        Assert.Equal(1700000100 + 900 + 1800, _b.Driver.ReplicaDeadlines[container.Id].ToUnixTimeSeconds());

        var started = await _b.Start(container);

        Assert.True(started.Runs, started.Detail);
        Assert.Contains(ProxmoxTask.All(_a.Host), task => task is { Type: "vzmigrate", IsOk: true });
        Assert.Equal(StopVerdict.Killed, (await _b.Driver.KillAsync(container.Id)).Verdict);
        Assert.True(ProcessStat.Read(started.Guest!.ProcessId) is null or { IsDead: true });
    }

    [Fact]
    public void A_damaged_task_line_never_names_init_or_a_process_group()
    {
        const string Line = "UPID:pve1:00000053:0006E297:6B352186:qmigrate:100:root@pam: 1 6B35219B OK";
        var expected = new ProxmoxTask(0x53, 0x6E297, "qmigrate", "100", 0x6B35219B, true) { Upid = Line.Split(' ')[0] };
        Assert.Equal(expected, ProxmoxTask.Parse(Line));
        var random = new Random(1);
        for (var round = 0; round < 5000; round++)
        {
            var damaged = string.Concat(Line.Select(c => random.Next(20) == 0 ? "0F: -"[random.Next(5)] : c));
            Assert.True(ProxmoxTask.Parse(damaged) is null or { Pid: > 1 });
        }
    }

    private async Task Isolate(int seconds)
    {
        var nodes = _folder["a/etc/pve/nodes"];
        await Fail("b", HostState.Off);
        File.Move(_b.Host.ConfigOf(_vm, "a"), _b.Host.ConfigOf(_vm, "b"));
        File.Delete(nodes);
        await using var fuse = await FuseProgram.StartAsync(
            _folder, "hangfs", nodes, _folder["nodes"], "a/lxc/200.conf");
        Assert.True((await _a.Start(StandInNode.Container)).Runs);
        _folder.Write("nodes.isolated", $"{seconds}000");

        var start = _a.Start();
        await Until(() => File.Exists(_folder["nodes.held"]));

        Assert.Equal(StopVerdict.Killed, (await _a.Driver.KillAsync(StandInNode.Container.Id)).Verdict);
        Assert.True(seconds == 1 || !start.IsCompleted, "The kill has waited for the write.");
        Assert.Equal(StartVerdict.Waiting, (await start).Verdict);
        Assert.Equal(StartVerdict.Waiting, (await _a.Start()).Verdict);
        Assert.Equal("b", ProxmoxView.Read(_a.Host).Guests[_vm].Node);
        Assert.Null(await _a.ListedVm());
    }
}
