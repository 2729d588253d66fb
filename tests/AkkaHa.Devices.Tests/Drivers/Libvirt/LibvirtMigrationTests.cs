using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Drivers.Commands;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Tests.Host.Hypervisors;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt;

/// <summary>
/// A guest that migrates between two real libvirt daemons, with its disk on a server that both reach.
/// </summary>
[Collection(LibvirtCollection.Name)]
[Requires("root", "libvirtd", "virsh", "qemu-system-x86_64")]
public sealed class LibvirtMigrationTests : IAsyncLifetime
{
    private static readonly ResourceId Id = ResourceId.Vm(103);
    // Its memory is empty, but sending it still takes a few seconds at 1 MiB/s.
    private const int LargeMib = 3072;
    private static readonly MigrationLimits Slow = new() { BandwidthBytes = 1 };

    private readonly TempFolder _folder = new();
    private readonly LibvirtDaemons _daemons;
    private readonly Dictionary<string, EditedCalls> _calls = [];
    private VmDefinition _guest;
    private readonly ChildProcess _server;
    private LibvirtHypervisor _source = null!;
    private LibvirtHypervisor _target = null!;

    public LibvirtMigrationTests(LibvirtDaemons daemons)
    {
        _daemons = daemons;
        CanaryDisk.Create(_folder["disk"]);
        var port = Ports.Free();
        _server = ChildProcess.Start(new ChildOptions("qemu-nbd", ["--persistent", "--shared=8", "--format=raw", "--cache=none", "--export-name=disk", "--bind=127.0.0.1", "--port=" + port, _folder["disk"]]));
        var disk = new VmDisk(string.Create(CultureInfo.InvariantCulture, $"nbd://127.0.0.1:{port}/disk")) { Bus = DiskBus.Ide };
        _guest = new VmDefinition(Id, Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0103"), [disk]) { MemoryMib = 16, Cpu = "x86-64-v2", Cpus = 2 };
    }

    public async Task InitializeAsync() => (_source, _target) = (await AtAsync("pve1"), await AtAsync("pve2"));

    public async Task DisposeAsync()
    {
        // A driver that has refused an arrival follows libvirt's events, and would kill the next test's copy.
        await _source.DisposeAsync();
        await _target.DisposeAsync();
        await _daemons.EmptyAsync("pve1", _guest.GuestName);
        await _daemons.EmptyAsync("pve2", _guest.GuestName);
        _server.Process.Kill();
        _server.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task An_arrived_guest_stays_paused_until_it_is_resumed()
    {
        await RunsAsync();
        var exits = new List<GuestExitReason>();
        using var watch = _source.Watch(exit => exits.Add(exit.Reason));
        Assert.True((await _source.CapabilitiesAsync()).LiveMigration);

        var copied = await _source.CopyToSwitchOverAsync(Id, await AwaitedAsync(5), new MigrationLimits(), _ => { });

        Assert.True(copied.Stage == MigrationStage.AtSwitchOver, copied.Detail);
        Assert.Equal([GuestExitReason.MigratedAway], exits);
        Assert.Empty(await _source.ListAsync());
        var arrived = Assert.Single(await _target.ListAsync());
        Assert.Equal((Id, RunState.Arrived, Real.Token(5)), (arrived.Id!.Value, arrived.State, arrived.Token!.Value));
        Assert.Equal(MigrationStage.Completed, (await _source.CompleteAsync(Id)).Stage);
        var still = CanaryDisk.Read(_folder["disk"]).State!.Counter;

        Assert.True((await _target.ContinueAsync(Id)).Runs);

        await ProgressAsync();
        Assert.Equal(RunState.Running, Assert.Single(await _target.ListAsync()).State);
        var state = CanaryDisk.Read(_folder["disk"]).State!;
        Assert.Equal((0u, 1u), (state.Conflicts, state.Boots));
        Assert.True(state.Counter > still);
    }

    [Fact]
    public async Task The_target_can_resume_a_guest_as_soon_as_the_source_reports_its_departure()
    {
        await RunsAsync();
        var source = Assert.Single(await _source.ListAsync()).ProcessId;
        var resumed = new TaskCompletionSource<Task<StartOutcome>>();
        var limits = new MigrationLimits { OnMigratedAway = () => resumed.SetResult(_target.ContinueAsync(Id)) };

        var copied = await _source.CopyToSwitchOverAsync(Id, await AwaitedAsync(5), limits, _ => { });

        Assert.True(copied.Stage == MigrationStage.AtSwitchOver, copied.Detail);
        Assert.True(resumed.Task.IsCompleted);
        Assert.True((await await resumed.Task).Runs);
        Assert.False(ProcessStat.Read(source) is { IsDead: false });
        // The CRM's order follows after the commit.
        Assert.True((await _target.ContinueAsync(Id)).Runs);
        await ProgressAsync();
        var state = CanaryDisk.Read(_folder["disk"]).State!;
        Assert.Equal((0u, 1u), (state.Conflicts, state.Boots));
    }

    [Fact]
    public async Task A_busy_guest_is_throttled_until_it_converges()
    {
        BusyDisk.Create(_folder["disk"]);
        Assert.True((await _source.SpawnPausedAsync(_guest, Real.Token(1))).Runs);
        Assert.True((await _source.ContinueAsync(Id)).Runs);
        await BusyDisk.BootedAsync(Directory.GetFiles(_folder.Path, "vm-103.serial", SearchOption.AllDirectories)[0]);
        var progress = new List<MigrationProgress>();

        var copied = await _source.CopyToSwitchOverAsync(Id, await AwaitedAsync(5), BusyDisk.Limits, progress.Add);

        Assert.True(copied.Stage == MigrationStage.AtSwitchOver, copied.Detail);
        Assert.Contains(progress, step => step is { ThrottlePercent: > 0, RaisedDowntime: not null });
    }

    [Fact]
    public async Task A_guest_keeps_running_at_the_source_if_the_destination_dies_or_the_move_is_aborted()
    {
        await RunsAsync(LargeMib);
        var first = _source.CopyToSwitchOverAsync(Id, await AwaitedAsync(5), Slow, _ => { });
        await ComesAsync();
        await _target.KillAsync(Id);

        Assert.Equal(MigrationStage.Failed, (await first).Stage);
        await ProgressAsync();

        using var giveUp = new CancellationTokenSource();
        var second = _source.CopyToSwitchOverAsync(Id, await AwaitedAsync(7), Slow, _ => { }, giveUp.Token);
        await ComesAsync();
        await giveUp.CancelAsync();

        var outcome = await second;
        Assert.Equal(
            (MigrationStage.Failed, $"{Id} was not migrated: it was cancelled. It keeps running here."),
            (outcome.Stage, outcome.Detail));
        await ProgressAsync();
        Assert.Equal(RunState.Running, Assert.Single(await _source.ListAsync()).State);
        Assert.Empty(await _target.ListAsync());
        Assert.Equal((0u, 1u), (CanaryDisk.Read(_folder["disk"]).State!.Conflicts, CanaryDisk.Read(_folder["disk"]).State!.Boots));
    }

    [Fact]
    public async Task A_guest_that_an_earlier_daemon_was_sending_is_found_and_keeps_running_here()
    {
        await RunsAsync(LargeMib);
        var sending = _source.CopyToSwitchOverAsync(Id, await AwaitedAsync(5), Slow, _ => { });
        await ComesAsync();
        await using var later = await AtAsync("pve1");

        Assert.Equal(MigrationStage.Copying, (await later.MigrationAsync(Id)).Stage);
        Assert.Equal(MigrationStage.Failed, (await later.CancelMigrationAsync(Id)).Stage);

        Assert.Equal(MigrationStage.Failed, (await sending).Stage);
        Assert.Equal(MigrationStage.None, (await later.MigrationAsync(Id)).Stage);
        await ProgressAsync();
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_later_daemon_does_not_wait_for_a_destination_whose_libvirt_hangs()
    {
        await RunsAsync(LargeMib);
        var sending = _source.CopyToSwitchOverAsync(Id, await AwaitedAsync(5), Slow, _ => { });
        await ComesAsync();
        await using var later = await AtAsync("pve1", answersWithin: TimeSpan.FromSeconds(2));
        await Real.FreezeAsync(_daemons.ProcessOf("pve2"));
        try
        {
            Assert.Equal(MigrationStage.Unknown, (await later.CancelMigrationAsync(Id).WaitAsync(TimeSpan.FromSeconds(45))).Stage);
        }
        finally
        {
            await ThawAsync("pve2");
        }

        Assert.Equal(MigrationStage.Failed, (await sending).Stage);
        await ProgressAsync();
    }

    [Fact]
    public async Task The_destination_of_a_manual_migration_stays_incoming_while_its_libvirt_hangs()
    {
        await RunsAsync(LargeMib);
        var source = Assert.Single(await _source.ListAsync()).ProcessId;
        await using var target = await AtAsync("pve2", answersWithin: TimeSpan.FromSeconds(2));

        await MigrateUntilFinishAsync(async () =>
        {
            // Both nodes share one process table here, so the target would take the source for its own guest.
            var process = WatchedProcess.Open(source)!;
            process.Kill();
            await process.Exited.WaitAsync(Real.Patience);

            Assert.Equal(RunState.Incoming, Assert.Single(await target.ListAsync()).State);
        });
    }

    [Fact]
    public async Task A_refused_copy_is_killed_as_it_starts_and_the_source_keeps_running()
    {
        await RunsAsync(LargeMib);
        var address = await AwaitedAsync(5);
        await _target.KillAsync(Id);

        var outcome = await _source.CopyToSwitchOverAsync(Id, address, Slow, _ => { });

        Assert.Equal(MigrationStage.Failed, outcome.Stage);
        await ProgressAsync();
    }

    [Fact]
    public async Task A_refused_copy_whose_event_was_missed_is_killed_by_the_next_scan()
    {
        await RunsAsync();
        var address = await AwaitedAsync(5);
        await _target.KillAsync(Id);
        // It stops following libvirt's events, but still scans on request.
        await _target.DisposeAsync();

        Assert.Equal(MigrationStage.AtSwitchOver, (await _source.CopyToSwitchOverAsync(Id, address, new MigrationLimits(), _ => { })).Stage);

        await Real.EventuallyAsync(() => _target.ListAsync(), guests => guests.Count == 0, "its end");
        Assert.True((await _source.SpawnPausedAsync(_guest, Real.Token(9))).Runs);
    }

    [Fact]
    public async Task A_manually_migrated_guest_is_reported_as_migrated()
    {
        await RunsAsync();
        var exit = new TaskCompletionSource<GuestExit>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var watch = _source.Watch(told => exit.TrySetResult(told));

        var moved = await Real.Tools.RunAsync(new ToolCommand(
            "virsh", ["-c", _daemons.UriOf("pve1"), "migrate", "--live", "--migrateuri", "tcp://127.0.0.1", "--listen-address", "127.0.0.1", "vm-103", _daemons.UriOf("pve2")], Real.Patience));

        Assert.True(moved.Succeeded, moved.Error);
        Assert.Equal(GuestExitReason.MigratedAway, (await exit.Task.WaitAsync(Real.Patience)).Reason);
        Assert.Single(await _target.ListAsync());
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_domain_known_only_by_its_disk_is_also_reported_as_migrated()
    {
        await RunsAsync();
        var other = ResourceId.Vm(104);
        await using var host = new VmHost(new NoHypervisor(new NodeName("pve1")), Real.Time);
        host.Know([new GuestTraits(other, Guid.NewGuid(), [_guest.Disks[0].Path])]);
        var source = Assert.Single(await host.ListAsync());
        var exit = new TaskCompletionSource<GuestExit>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var watch = host.Watch(told => exit.TrySetResult(told));

        await VirshAsync("migrate", "--live", "--migrateuri", "tcp://127.0.0.1", "--listen-address", "127.0.0.1", "vm-103", _daemons.UriOf("pve2"));

        var ended = await exit.Task.WaitAsync(Real.Patience);
        Assert.Equal((source.ProcessId, GuestExitReason.MigratedAway), (ended.ProcessId, ended.Reason));
        await Real.EventuallyAsync(() => host.MovedByHand.Contains(other), hasLeft => hasLeft, "the note of its departure");
    }

    [Theory]
    [InlineData(true, GuestExitReason.Crashed)]
    [InlineData(false, GuestExitReason.MigratedAway)]
    [Trait("Tier", "Long")]
    public async Task A_domain_known_by_its_disk_that_exits_with_a_full_log_may_have_migrated_unless_libvirt_is_frozen(
        bool isFrozen, GuestExitReason reason)
    {
        await RunsAsync();
        await using var host = new VmHost(new NoHypervisor(new NodeName("pve1")), Real.Time);
        host.Know([new GuestTraits(ResourceId.Vm(104), Guid.NewGuid(), [_guest.Disks[0].Path])]);
        var domain = Assert.Single(await host.ListAsync());
        var exit = new TaskCompletionSource<GuestExit>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var watch = host.Watch(told => exit.TrySetResult(told));
        await FillLogAsync();
        if (isFrozen)
            await Real.FreezeAsync(_daemons.ProcessOf("pve1"));
        try
        {
            WatchedProcess.Open(domain.ProcessId)!.Kill();

            Assert.Equal(reason, (await exit.Task.WaitAsync(Real.Patience)).Reason);
        }
        finally
        {
            File.Delete(Log);
            await ThawAsync("pve1");
        }
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Libvirts_files_reveal_the_migration_of_a_guest_that_a_command_runs()
    {
        await RunsAsync(LargeMib);
        var definition = _guest with { Id = ResourceId.Vm(104) };
        _folder.Script("command", $"""[ "$1" != status ] || virsh -c '{_daemons.UriOf("pve1")}' domid vm-103 || exit 3""");
        var command = new CommandHypervisor(new ExecCommands([_folder["command"]]), new CommandSettings(_folder["run"]), Real.Tools, Real.Time);
        await using var host = new VmHost(command, Real.Time);
        host.Know([new GuestTraits(definition.Id, definition.Uuid, [])]);
        Assert.Equal(RunState.Running, (await host.SearchAsync(definition, isPlaced: false))!.State);
        var exit = new TaskCompletionSource<GuestExit>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var watch = host.Watch(told => exit.TrySetResult(told));
        var source = Assert.Single(await _source.ListAsync()).ProcessId;

        using var byHand = MigrateByHand();
        await ComesAsync();
        var destination = Platforms.LibvirtGuests().Single(process => process.Uuid == _guest.Uuid && process.Id != source).Id;
        using DomainStatus here = new(source, "vm-103"), there = new(destination, "vm-103");
        await Real.EventuallyAsync(there.IsPausedByMigration, isPaused => isPaused, "libvirt's note of the copy that waits");
        Assert.False(here.IsPausedByMigration());
        await VirshAsync("migrate-setspeed", "vm-103", "10000");

        Assert.Equal(GuestExitReason.MigratedAway, (await exit.Task.WaitAsync(Real.Patience)).Reason);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_manual_migration_during_a_shutdown_is_detected_even_if_the_log_directory_was_recreated()
    {
        await RunsAsync();
        await Real.RunAsync("sh", "-c", $"cd /proc/{_daemons.ProcessOf("pve1")}/root/var/log/libvirt && rm -r qemu && mkdir qemu");
        // A paused guest ignores the power button.
        await VirshAsync("suspend", "vm-103");
        var stopping = _source.StopAsync(Id, Real.Patience);

        await VirshAsync("migrate", "--live", "--migrateuri", "tcp://127.0.0.1", "--listen-address", "127.0.0.1", "vm-103", _daemons.UriOf("pve2"));

        Assert.True((await stopping).WasLeaving);
    }

    [Theory]
    [InlineData(true, GuestExitReason.MigratedAway)]
    [InlineData(false, GuestExitReason.Crashed)]
    [Trait("Tier", "Long")]
    public async Task A_guest_may_have_migrated_if_its_exit_event_is_lost_and_libvirt_cannot_log_the_reason(
        bool isLogFull, GuestExitReason reason)
    {
        await RunsAsync();
        var exit = new TaskCompletionSource<GuestExit>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var watch = _source.Watch(told => exit.TrySetResult(told));
        if (isLogFull)
            await FillLogAsync();
        await _calls["pve1"].Listening.WaitAsync(Real.Patience);
        _calls["pve1"].LosesEvents = true;

        await Real.RunAsync("kill", "-KILL", Assert.Single(await _source.ListAsync()).ProcessId.ToString(CultureInfo.InvariantCulture));

        var ended = await exit.Task.WaitAsync(Real.Patience);
        File.Delete(Log);
        Assert.Equal(reason, ended.Reason);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_mark_of_an_unobserved_migration_is_cleared_when_the_guest_is_found_running()
    {
        await RunsAsync();
        await File.WriteAllTextAsync(_folder["pve1/vm-103.sending"], Elsewhere());
        Assert.Equal(MigrationStage.Copying, (await _source.MigrationAsync(Id)).Stage);

        await _source.ListAsync();

        Assert.Equal(MigrationStage.None, (await _source.MigrationAsync(Id)).Stage);
    }

    [Fact]
    public async Task A_guest_in_a_manual_migration_is_not_sent_and_that_migration_continues()
    {
        await RunsAsync(LargeMib);
        using var byHand = MigrateByHand();
        await ComesAsync();

        var sent = await _source.CopyToSwitchOverAsync(Id, Elsewhere(), new MigrationLimits(), _ => { });

        Assert.Equal(MigrationStage.Failed, sent.Stage);
        await VirshAsync("migrate-setspeed", "vm-103", "10000");
        await byHand.Process.Exited.WaitAsync(Real.Patience);
        Assert.Equal(RunState.Running, Assert.Single(await _target.ListAsync()).State);
    }

    [Fact]
    public async Task The_paused_source_of_a_manual_migration_is_neither_resumed_nor_treated_as_a_waiting_copy()
    {
        await RunsAsync(LargeMib);
        await LeavePausedAsync();

        var sent = await _source.CopyToSwitchOverAsync(Id, Elsewhere(), new MigrationLimits(), _ => { });

        Assert.Equal(MigrationStage.Failed, sent.Stage);
        await using var later = await AtAsync("pve1");
        var exit = new TaskCompletionSource<GuestExit>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var watch = later.Watch(told => exit.TrySetResult(told));
        var left = Assert.Single(await later.ListAsync());
        Assert.Equal((RunState.Paused, Standstill.Leaving), (left.State, left.Standstill));
        await VirshAsync("destroy", "vm-103");
        Assert.Equal(GuestExitReason.MigratedAway, (await exit.Task.WaitAsync(Real.Patience)).Reason);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_source_paused_since_the_last_scan_is_not_reset_and_its_kill_reports_a_departure()
    {
        await RunsAsync(LargeMib);
        await LeavePausedAsync();

        Assert.Contains("it is paused by a manual migration", await _source.ResetAsync(Id), StringComparison.Ordinal);
        Assert.True((await _source.KillAsync(Id)).WasLeaving);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_paused_source_and_its_resumption_are_recognized_while_libvirt_is_down()
    {
        await RunsAsync(LargeMib);
        await LeavePausedAsync();

        Assert.Equal((RunState.Paused, Standstill.Leaving), await WithoutLibvirtAsync());
        await _daemons.EmptyAsync("pve2", "vm-103");
        await VirshAsync("resume", "vm-103");
        Assert.Equal((RunState.Running, Standstill.None), await WithoutLibvirtAsync());

        async Task<(RunState, Standstill)> WithoutLibvirtAsync()
        {
            var socket = _daemons.UriOf("pve1").Split("socket=")[1];
            File.Move(socket, socket + ".away");
            try
            {
                var source = Assert.Single(await _source.ListAsync());
                return (source.State, source.Standstill);
            }
            finally
            {
                File.Move(socket + ".away", socket);
            }
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "Long")]
    public async Task The_paused_source_of_an_aborted_migration_is_killed_if_the_guest_has_run_at_the_destination(bool hasEndedThere)
    {
        await RunsAsync(LargeMib);
        await LeavePausedAsync();
        await Real.EventuallyAsync(() => Real.Tools.RunAsync(new ToolCommand("virsh", ["-c", _daemons.UriOf("pve2"), "domstate", "vm-103"], Real.Patience)), told => told.Output.Contains("running", StringComparison.Ordinal), "the guest's run there");
        if (hasEndedThere)
            await _daemons.EmptyAsync("pve2", "vm-103");
        var there = new LibvirtSettings(new NodeName("pve2"), _daemons.UriOf("pve2"), _folder["pve2"]);
        await File.WriteAllTextAsync(_folder["pve1/vm-103.sending"], LibvirtDestination.Here(there, there.Uri, "tcp:127.0.0.1:0", Real.Token(5)).ToString());

        var givenUp = await _source.CancelMigrationAsync(Id);

        Assert.Contains(
            "exited during the migration: it may have run on pve2", givenUp.Detail, StringComparison.Ordinal);
        Assert.Equal(0u, CanaryDisk.Read(_folder["disk"]).State!.Conflicts);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_guest_suspended_before_its_migration_is_still_recognized_as_a_source()
    {
        await RunsAsync(LargeMib);
        await VirshAsync("suspend", "vm-103");
        await LeavePausedAsync();

        var left = Assert.Single(await _source.ListAsync());

        Assert.Equal((RunState.Paused, Standstill.Leaving), (left.State, left.Standstill));
        Assert.True((await _source.KillAsync(Id)).WasLeaving);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_returning_guest_is_not_mistaken_for_the_one_that_an_earlier_daemon_was_sending()
    {
        await RunsAsync();
        await File.WriteAllTextAsync(_folder["pve2/vm-103.sending"], "");

        Assert.Equal(MigrationStage.AtSwitchOver, (await _source.CopyToSwitchOverAsync(Id, await AwaitedAsync(5), new MigrationLimits(), _ => { })).Stage);

        Assert.Single(await _target.ListAsync());
        Assert.Equal(MigrationStage.None, (await _target.MigrationAsync(Id)).Stage);
    }

    [Theory]
    [InlineData("2026-01-01 10:00:00.000+0000: shutting down, reason=migrated\n2026-01-01T10:00:00.1Z qemu: terminating on signal 15\n", "migrated")]
    [InlineData("2026-01-01 10:00:00.000+0000: shutting down, reason=migrated\n2026-01-01 11:00:00.000+0000: starting up libvirt version: 9.0.0\n", null)]
    [InlineData("2026-01-01 10:00:00.000+0000: initiating migration\n2026-01-01 10:00:01.000+0000: shutting down, reason=crashed\n", "crashed")]
    [InlineData("2025-12-31 10:00:00.000+0000: shutting down, reason=destroyed\n", null)]
    [InlineData("", null)]
    public void Only_the_newest_run_in_a_domain_log_determines_the_exit_reason(string log, string? reason) =>
        Assert.Equal(reason, DomainLog.ExitReason(log, startedAt: "2026-01-01 09:00:00.000"));

    [Theory]
    [InlineData(12)]
    [InlineData(13)]
    public void The_source_of_a_post_copy_migration_is_paused_like_any_other(int reason) =>
        Assert.Equal(RunState.Incoming, new DomainState(new("vm-103", Guid.Empty, 1), State: 3, reason).RunState);

    private string Log => $"/proc/{_daemons.ProcessOf("pve1")}/root/var/log/libvirt/qemu/vm-103.log";

    private async Task FillLogAsync() => await Real.RunAsync("ln", "-sf", "/dev/full", Log);

    private async Task<LibvirtHypervisor> AtAsync(string node, TimeSpan? answersWithin = null)
    {
        await _daemons.ReadyAsync(node);
        var settings = new LibvirtSettings(new NodeName(node), _daemons.UriOf(node), _folder[node]) { MigrationUri = _daemons.UriOf(node), Timeouts = new() { Command = answersWithin ?? Real.Patience } };
        return new LibvirtHypervisor(settings, Real.Tools, _calls[node] = new EditedCalls(settings.Uri), Real.Time);
    }

    private async Task RunsAsync(int memoryMib = 16)
    {
        _guest = _guest with { MemoryMib = memoryMib };
        var started = await _source.SpawnPausedAsync(_guest, Real.Token(1));
        Assert.True(started.Runs, started.Detail);
        Assert.True((await _source.ContinueAsync(Id)).Runs);
        await ProgressAsync();
    }

    private async Task<string> AwaitedAsync(int token)
    {
        var awaited = await _target.PrepareIncomingAsync(_guest, Real.Token(token), "tcp:127.0.0.1:0");
        Assert.True(awaited.Address is not null, awaited.Outcome.Detail);
        return awaited.Address;
    }

    // A node without a libvirt daemon, so that an HA migration to it fails at once.
    private string Elsewhere()
    {
        var uri = $"qemu+unix:///system?socket={_folder["no-libvirt"]}";
        return LibvirtDestination.Here(new LibvirtSettings(new NodeName("pve3"), uri, _folder["pve3"]), uri, "tcp:127.0.0.1:0", Real.Token(5)).ToString();
    }

    private ChildProcess MigrateByHand() => ChildProcess.Start(new ChildOptions(
        "virsh", ["-c", _daemons.UriOf("pve1"), "migrate", "--live", "--bandwidth", "1", "--migrateuri", "tcp://127.0.0.1", "--listen-address", "127.0.0.1", "vm-103", _daemons.UriOf("pve2")])
    {
        Environment = new Dictionary<string, string?> { ["LIBVIRT_LOG_FILTERS"] = "1:libvirt.domain", ["LIBVIRT_LOG_OUTPUTS"] = $"1:file:{_folder["virsh.log"]}" },
    });

    /// <summary>
    /// The migration client dies after the copy is complete, and before it passes the destination's result to the
    /// source.
    /// </summary>
    private async Task LeavePausedAsync()
    {
        await MigrateUntilFinishAsync(() => Task.CompletedTask);
        await Real.EventuallyAsync(
            () => VirshAsync("domjobinfo", "vm-103"),
            job => job.Contains("None", StringComparison.Ordinal),
            "the end of the job");
    }

    private async Task MigrateUntilFinishAsync(Func<Task> whileDestinationHangs)
    {
        using var byHand = MigrateByHand();
        await CallsAsync("Perform3");
        await Real.FreezeAsync(_daemons.ProcessOf("pve2"));
        try
        {
            await VirshAsync("migrate-setspeed", "vm-103", "10000");
            await CallsAsync("Finish3");
            byHand.Process.Kill();
            await byHand.Process.Exited.WaitAsync(Real.Patience);
            await whileDestinationHangs();
        }
        finally
        {
            await ThawAsync("pve2");
        }

        Task CallsAsync(string step) => Real.EventuallyAsync(
            () => File.Exists(_folder["virsh.log"]) ? File.ReadAllText(_folder["virsh.log"]) : "", log => log.Contains($" : {step} ", StringComparison.Ordinal), step);
    }

    private async Task ThawAsync(string node) => await Real.RunAsync("kill", "-CONT", _daemons.ProcessOf(node).ToString(CultureInfo.InvariantCulture));

    private async Task<string> VirshAsync(params string[] arguments) =>
        (await Real.Tools.RunAsync(new ToolCommand("virsh", ["-c", _daemons.UriOf("pve1"), .. arguments], Real.Patience))).Output;

    // Bypasses the driver, because both nodes share one process table here.
    private Task ComesAsync() => Real.EventuallyAsync(
        () => Real.Tools.RunAsync(new ToolCommand("virsh", ["-c", _daemons.UriOf("pve2"), "domstats", "--state", "vm-103"], Real.Patience)),
        told => told.Output.Contains("state.reason=2", StringComparison.Ordinal),
        "the copy that waits");

    /// <summary>Waits until the guest has resumed.</summary>
    private async Task ProgressAsync()
    {
        var before = CanaryDisk.Read(_folder["disk"]).State?.Counter ?? 0;
        await Real.EventuallyAsync(() => CanaryDisk.Read(_folder["disk"]).State?.Counter ?? 0, counter => counter > before, "the guest's progress");
    }
}
