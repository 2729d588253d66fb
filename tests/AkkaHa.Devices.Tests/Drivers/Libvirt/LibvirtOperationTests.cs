using System.Threading.Channels;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt;

/// <summary>What the driver reports while virsh works on a managed domain of a real libvirt.</summary>
[Collection(LibvirtCollection.Name)]
[Trait("Tier", "System")]
[Requires("root", "libvirtd", "virsh", "qemu-system-x86_64", "qemu-img", "qemu-nbd")]
public sealed class LibvirtOperationTests(LibvirtDaemons daemons) : IAsyncLifetime
{
    private const string Node = "pve1";
    private const string Domain = "files";

    private readonly TempFolder _folder = new();
    private readonly Guid _uuid = Guid.NewGuid();
    private readonly Channel<GuestExit> _exits = Channel.CreateUnbounded<GuestExit>();
    private LibvirtHypervisor _driver = null!;
    private ResourceDefinition _committed = null!;

    private VmDefinition Guest => new(_committed.Id, _uuid, []) { Driver = _committed.Driver };

    private IRestoreCheck Guard => _driver;

    public async Task InitializeAsync()
    {
        await daemons.ReadyAsync(Node);
        CanaryDisk.Create(_folder["raw"]);
        await Real.RunAsync("qemu-img", "convert", "-O", "qcow2", _folder["raw"], _folder["disk"]);
        await VirshAsync("define", _folder.Write("xml", $"""
            <domain type='qemu'><name>{Domain}</name><uuid>{_uuid}</uuid><memory unit='MiB'>16</memory>
            <os><type machine='pc'>hvm</type></os><features><acpi/></features><devices><disk type='file'>
            <driver type='qcow2' cache='none'/><source file='{_folder["disk"]}'/><target dev='hda'/>
            </disk></devices></domain>
            """));
        _driver = NewDriver();
        _committed = (await _driver.HandOverAsync(_uuid, HandOverStep.Hold)).Guest!;
        await RestartDaemonAsync();
    }

    public async Task DisposeAsync()
    {
        await _driver.DisposeAsync();
        await daemons.EmptyAsync(Node, Domain);
        string[] undefine = ["-c", daemons.UriOf(Node), "undefine", Domain, "--managed-save", "--snapshots-metadata"];
        await Real.Tools.RunAsync(new("virsh", undefine, Real.Patience));
        _folder.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_snapshot_with_memory_of_a_paused_guest_is_no_migration(bool isJobForgotten)
    {
        await StartAsync();
        await VirshAsync("suspend", Domain);
        await VirshAsync(
            "snapshot-create-as", Domain, "--memspec", $"file={_folder["memory"]}",
            "--diskspec", $"hda,file={_folder["top"]}");
        if (isJobForgotten)
            await VirshAsync("domjobinfo", Domain, "--completed");

        var guest = await ListedAsync();

        Assert.Equal((RunState.Paused, Standstill.Paused), (guest.State, guest.Standstill));
        Assert.False((await _driver.KillAsync(Guest.Id)).WasLeaving);
    }

    [Fact]
    public async Task A_backup_is_announced_and_refuses_a_migration_by_name()
    {
        await StartAsync();
        var announced = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var watch = ((IOperationEvents)_driver).WatchOperations(() => announced.TrySetResult());

        await BeginBackupAsync();

        await announced.Task.WaitAsync(Real.Patience);
        Assert.Equal(OperationKind.Backup, (await ListedAsync()).Operation?.Kind);
        var refused = await _driver.CopyToSwitchOverAsync(Guest.Id, "", new MigrationLimits(), _ => { });
        Assert.Contains("a backup", refused.Detail, StringComparison.Ordinal);
        Assert.Equal(["scratch"], ((IHasLiveDisks)_driver.Definitions).LiveDisks.BackupFiles()[Guest.Uuid]);
        await VirshAsync("domjobabort", Domain);
        await Real.EventuallyAsync(ListedAsync, guest => guest.Operation is null, "its end");
    }

    [Fact]
    public async Task A_block_job_is_an_operation()
    {
        await StartAsync();

        await VirshAsync("blockcopy", Domain, "hda", _folder["copy"], "--transient-job");

        Assert.Equal(new(OperationKind.BlockJob, "a block job (copy)"), (await ListedAsync()).Operation);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_aborted_job_leaves_its_guest_running_on_its_own_disk(bool isBackup)
    {
        var process = await StartAsync();
        IOperationAbort jobs = _driver;
        Assert.Null(await jobs.AbortOperationAsync(Guest.Id));
        await (isBackup
            ? BeginBackupAsync()
            : VirshAsync("blockcopy", Domain, "hda", _folder["copy"], "--transient-job", "--wait"));

        var aborted = await jobs.AbortOperationAsync(Guest.Id);

        Assert.Equal(isBackup ? OperationKind.Backup : OperationKind.BlockJob, aborted?.Kind);
        var guest = await Real.EventuallyAsync(ListedAsync, listed => listed.Operation is null, "its end");
        Assert.Equal((RunState.Running, process), (guest.State, guest.ProcessId));
        Assert.Contains(_folder["disk"], await VirshAsync("domblklist", Domain), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_paused_start_has_not_run_until_it_is_resumed()
    {
        await VirshAsync("start", Domain, "--paused");
        await BeginBackupAsync();

        var guest = await ListedAsync();
        Assert.Equal((RunState.Prelaunch, false), (guest.State, guest.IsUnbegun));
        Assert.Equal(new(OperationKind.PausedStart, "a backup"), guest.Operation);

        await VirshAsync("resume", Domain);
        Assert.Equal(RunState.Running, (await ListedAsync()).State);
    }

    [Theory]
    [InlineData("domstate", RunState.Prelaunch)]
    [InlineData("resume", RunState.Unknown)]
    public async Task A_new_daemon_knows_a_paused_start_while_libvirt_is_down(string meanwhile, RunState state)
    {
        await VirshAsync("start", Domain, "--paused");
        await ListedAsync();
        await _driver.DisposeAsync();
        await VirshAsync(meanwhile, Domain);

        var guest = await ListedWithoutLibvirtAsync();

        Assert.Equal((state, false), (guest.State, guest.IsUnbegun));
        Assert.Equal(state == RunState.Prelaunch, guest.Operation?.Kind == OperationKind.PausedStart);
    }

    [Theory]
    [InlineData("resume files; suspend files")]
    [InlineData("destroy files; start files; suspend files")]
    public async Task A_guest_that_has_run_since_its_paused_start_is_not_taken_for_one(string commands)
    {
        await VirshAsync("start", Domain, "--paused");
        await ListedAsync();
        await VirshAsync(commands);
        await Real.EventuallyAsync(() => _driver.ListAsync(), all => all is [{ State: RunState.Paused }], "its pause");
        await _driver.DisposeAsync();

        Assert.Equal(RunState.Unknown, (await ListedWithoutLibvirtAsync()).State);
    }

    [Theory]
    [InlineData(true, "--running", RunState.Running)]
    [InlineData(false, "--running", RunState.Running)]
    [InlineData(false, "--paused", RunState.Paused)]
    public async Task A_saved_guest_stays_listed_until_its_restore(bool isManaged, string how, RunState restored)
    {
        var first = await StartAsync();
        await (isManaged ? VirshAsync("managedsave", Domain, how) : VirshAsync("save", Domain, _folder["memory"], how));

        Assert.True(await Guard.HasCurrentMemoryAsync(Guest.Id));
        Assert.Equal(OperationKind.Saved, (await ListedAsync()).Operation?.Kind);
        Assert.False(_exits.Reader.TryPeek(out _));

        await (isManaged ? VirshAsync("start", Domain) : VirshAsync("restore", _folder["memory"]));
        var guest = await ListedAsync();
        var exit = await NextExitAsync();
        Assert.Equal((restored, null), (guest.State, guest.Operation));
        Assert.Equal((first, guest.ProcessId), (exit.ProcessId, exit.Successor));

        await _driver.KillAsync(Guest.Id);
        Assert.False(await Guard.HasCurrentMemoryAsync(Guest.Id));
    }

    [Fact]
    public async Task A_new_daemon_holds_a_saved_guest_only_where_the_log_places_it()
    {
        await StartAsync();
        await _driver.DisposeAsync();
        await VirshAsync("save", Domain, _folder["memory"]);
        await RestartDaemonAsync();
        IGuestSearch search = _driver;

        Assert.Null(await search.SearchAsync(Guest, isPlaced: false));
        Assert.Equal(OperationKind.Saved, (await search.SearchAsync(Guest, isPlaced: true))?.Operation?.Kind);
    }

    [Fact]
    public async Task Saved_memory_outlasts_a_stop_and_the_daemon_but_not_a_stay_on_another_node()
    {
        await StartAsync();
        await VirshAsync("save", Domain, _folder["memory"]);
        await ListedAsync();

        Assert.Equal(StopVerdict.Stopped, (await _driver.StopAsync(Guest.Id, Real.Patience)).Verdict);
        Assert.Empty(await _driver.ListAsync());
        await RestartDaemonAsync();
        Assert.True(await Guard.HasCurrentMemoryAsync(Guest.Id));

        _driver.Definitions.Know([_committed with { Driver = _committed.Driver! with { Source = new("pve2") } }]);
        Assert.False(await Guard.HasCurrentMemoryAsync(Guest.Id));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 2)]
    public async Task A_start_restores_a_managed_save_only_if_its_order_allows_that(bool mayRestore, int boots)
    {
        await StartAsync();
        await Real.EventuallyAsync(CanaryAsync, canary => canary?.Counter > 1, "its writes");
        await VirshAsync("managedsave", Domain);
        Assert.True((await ListedAsync()).Operation?.IsManagedSave);
        await _driver.StopAsync(Guest.Id, Real.Patience);
        await RestartDaemonAsync();
        var saved = (await CanaryAsync())!;

        var spawned = await _driver.SpawnPausedAsync(Guest with { MayRestoreMemory = mayRestore }, Real.Token(5));
        Assert.True((await _driver.ContinueAsync(Guest.Id)).Runs, spawned.Detail);

        var running = await Real.EventuallyAsync(CanaryAsync, canary => canary?.Counter > saved.Counter, "its writes");
        Assert.Equal(boots, (int)running!.Boots);
        Assert.Equal(RunState.Running, (await ListedAsync()).State);
        Assert.False(await Guard.HasCurrentMemoryAsync(Guest.Id));
    }

    [Fact]
    public async Task A_disk_for_the_next_start_is_pending_and_a_hot_plugged_one_is_not()
    {
        await AddScsiControllerAsync();
        await StartAsync();

        await VirshAsync("attach-disk", Domain, _folder["raw"], "sda", "--live");
        await VirshAsync("attach-disk", Domain, _folder["next"], "vda", "--config", "--sourcetype", "file");

        var read = (await _driver.Definitions.ReadAsync(_committed, isStopped: false, default))!;
        Assert.Equal((3, _folder["next"]), (read.Disks.Count, read.Driver!.PendingDisks));
    }

    [Fact]
    public async Task The_status_file_shows_the_overlay_that_replaces_a_recorded_disk()
    {
        var (id, disks) = (ResourceId.Vm(7), ((IHasLiveDisks)_driver.Definitions).LiveDisks);
        var (raw, top) = (_folder["raw"], _folder["top"]);
        var disk = new DiskDefinition("nfs", raw) { Bus = DiskBus.Virtio };
        var record = new ResourceDefinition(id, Guid.NewGuid(), "", 16, 1, [disk]);
        await _driver.SpawnPausedAsync(new(id, record.Uuid, [new(raw)]) { MemoryMib = 16 }, Real.Token(4));
        try
        {
            Assert.True((await _driver.ContinueAsync(id)).Runs);
            Assert.True(disks.HasRecordedGuests);
            Assert.Empty(disks.SwitchesOf(record));
            Assert.True(disks.WritesOnlyDisksOf(record));

            await VirshAsync($"snapshot-create-as vm-7 --disk-only --no-metadata --diskspec vda,file={top}");

            Assert.Equal(new(raw, top, DiskFormat.Qcow2), Assert.Single(disks.SwitchesOf(record)));
            Assert.False(disks.WritesOnlyDisksOf(record));
        }
        finally
        {
            await _driver.KillAsync(id);
        }
    }

    [Fact]
    public async Task The_status_file_shows_which_domain_has_hot_plugged_a_network_disk()
    {
        var (port, disks) = (Ports.Free(), ((IHasLiveDisks)_driver.Definitions).LiveDisks);
        string[] lent = [$"nbd://127.0.0.1:{port}/lent"];
        string[] export = ["--persistent", "-f", "raw", "-x", "lent", "-b", "127.0.0.1", "-p", $"{port}"];
        using var server = ChildProcess.Start(new ChildOptions("qemu-nbd", [.. export, _folder["raw"]]));
        try
        {
            await Real.EventuallyAsync(
                () => Real.Tools.RunAsync(new("qemu-img", ["info", lent[0]], Real.Patience)),
                info => info.Succeeded,
                "the export");
            await AddScsiControllerAsync();
            await StartAsync();
            Assert.Null(disks.NetworkWriterOf(Guid.Empty, lent));

            await VirshAsync(
                "attach-disk", Domain, "lent", "sda", "--source-protocol=nbd", $"--source-host-name=127.0.0.1:{port}");

            Assert.Equal(_uuid, disks.NetworkWriterOf(Guid.Empty, lent)?.Uuid);
            Assert.Null(disks.NetworkWriterOf(_uuid, lent));
        }
        finally
        {
            server.Process.Kill();
        }
    }

    [Fact]
    public async Task A_guest_whose_saved_memory_is_removed_has_exited()
    {
        await StartAsync();
        await VirshAsync("managedsave", Domain);
        await ListedAsync();

        await VirshAsync("managedsave-remove", Domain);

        Assert.Empty(await _driver.ListAsync());
        Assert.Null((await NextExitAsync()).Successor);
    }

    [Fact]
    public async Task A_guest_whose_saved_memory_is_removed_restarts_with_its_hot_plugged_disk()
    {
        await AddScsiControllerAsync();
        await StartAsync();
        await Real.RunAsync("truncate", "--size", "1M", _folder["plugged"]);
        await VirshAsync("attach-disk", Domain, _folder["plugged"], "sda", "--live");
        var plugged = (await _driver.Definitions.ReadAsync(_committed, isStopped: false, default))!;
        await VirshAsync("managedsave", Domain);
        await ListedAsync();
        await _driver.Definitions.ReadAsync(plugged, isStopped: false, default);
        await VirshAsync("managedsave-remove", Domain);
        Assert.Empty(await _driver.ListAsync());

        await _driver.SpawnPausedAsync(Guest with { Driver = plugged.Driver, MayRestoreMemory = true }, Real.Token(5));

        Assert.Contains(_folder["plugged"], await VirshAsync("domblklist", Domain), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--running", RunState.Running)]
    [InlineData("--paused", RunState.Paused)]
    public async Task A_revert_is_no_crash(string how, RunState reverted)
    {
        await StartAsync();
        await VirshAsync("snapshot-create-as", Domain, "before");

        await VirshAsync("snapshot-revert", Domain, "before", how);

        var guest = await ListedAsync();
        Assert.Equal((reverted, guest.ProcessId), (guest.State, (await NextExitAsync()).Successor));
    }

    [Fact]
    public async Task A_paused_revert_of_a_guest_that_is_off_is_a_paused_start()
    {
        await StartAsync();
        await VirshAsync("snapshot-create-as", Domain, "before");
        await _driver.KillAsync(Guest.Id);
        await RestartDaemonAsync();
        Assert.Empty(await _driver.ListAsync());

        await VirshAsync("snapshot-revert", Domain, "before", "--paused");

        var seen = await ListedAsync();
        await RestartDaemonAsync();
        Assert.All([seen, await ListedAsync(), await ListedWithoutLibvirtAsync()], guest => Assert.Equal(
            (RunState.Prelaunch, false, OperationKind.PausedStart),
            (guest.State, guest.IsUnbegun, guest.Operation?.Kind)));
    }

    [Fact]
    public async Task A_removed_domain_that_was_undefined_stays_undefined()
    {
        await VirshAsync("undefine", Domain);

        _driver.Definitions.Know([]);
        await _driver.Definitions.ReleaseAsync([_committed], default);

        Assert.DoesNotContain(Domain, await VirshAsync("list", "--all", "--name"), StringComparison.Ordinal);
    }

    private async Task<int> StartAsync()
    {
        var spawned = await _driver.SpawnPausedAsync(Guest, Real.Token(4));
        Assert.True((await _driver.ContinueAsync(Guest.Id)).Runs, spawned.Detail);
        return spawned.Guest!.ProcessId;
    }

    private Task<string> AddScsiControllerAsync() => VirshAsync(
        "attach-device", Domain, _folder.Write("scsi", "<controller type='scsi' model='virtio-scsi'/>"), "--config");

    private async Task<CanaryState?> CanaryAsync()
    {
        await Real.RunAsync("qemu-img", "convert", "-U", _folder["disk"], _folder["read"]);
        return CanaryDisk.Read(_folder["read"]).State;
    }

    private Task<string> BeginBackupAsync() => VirshAsync("backup-begin", Domain, _folder.Write("backup", $"""
        <domainbackup mode='pull'><server transport='unix' socket='{_folder["nbd"]}'/>
        <disks><disk name='hda' type='file'><scratch file='{_folder["scratch"]}'/></disk></disks></domainbackup>
        """));

    private async Task<RunningGuest> ListedAsync() => Assert.Single(await _driver.ListAsync());

    private async Task<RunningGuest> ListedWithoutLibvirtAsync()
    {
        await using var driver = NewDriver($"qemu+unix:///system?socket={_folder["no-libvirt"]}");
        driver.Know([GuestTraits.Of(Guest)]);
        return Assert.Single(await driver.ListAsync());
    }

    private Task<GuestExit> NextExitAsync() => _exits.Reader.ReadAsync().AsTask().WaitAsync(Real.Patience);

    private async Task<string> VirshAsync(params string[] arguments) =>
        (await Real.RunAsync("virsh", ["-c", daemons.UriOf(Node), .. arguments])).Output;

    private LibvirtHypervisor NewDriver(string? uri = null) => new(
        new LibvirtSettings(new NodeName(Node), uri ?? daemons.UriOf(Node), _folder[Node])
        {
            Timeouts = new() { Command = Real.Patience },
        },
        Real.Tools,
        Real.Time);

    private async Task RestartDaemonAsync()
    {
        await _driver.DisposeAsync();
        _driver = NewDriver();
        _driver.Watch(exit => _exits.Writer.TryWrite(exit));
        _driver.Know([GuestTraits.Of(Guest)]);
        _driver.Definitions.Know([_committed]);
        await _driver.Definitions.DefineAsync(_committed, default);
    }
}
