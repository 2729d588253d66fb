using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Heartbeats;
using AkkaHa.Devices.Tests.Fencing.Watchdog;

namespace AkkaHa.Devices.Tests.Fencing.Hold;

/// <summary>The feeder process holds a real guest, with a watchdog and the kernel's freezer.</summary>
public abstract class HoldContract : IAsyncLifetime
{
    private static readonly ResourceId Id = ResourceId.Vm(131);
    private static readonly Guid Uuid = Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0131");
    private static readonly TimeSpan WatchdogTimeout = TimeSpan.FromSeconds(5);

    private FuseWatchdog _watchdog = null!;
    private IHypervisor _hypervisor = null!;
    private FeederClient _feeder = null!;
    private FreezeState _state = null!;
    private int _guest;

    private string RunDirectory => _watchdog.Folder["run"];

    private uint Counter => CanaryDisk.Read(_watchdog.Folder["d.raw"]).State?.Counter ?? 0;

    public async Task InitializeAsync()
    {
        _watchdog = await FuseWatchdog.StartAsync();
        _hypervisor = Make(RunDirectory);
        CanaryDisk.Create(_watchdog.Folder["d.raw"]);
        var definition = new VmDefinition(Id, Uuid, [new VmDisk(_watchdog.Folder["d.raw"]) { Bus = DiskBus.Ide }])
        {
            MemoryMib = 16,
        };
        _guest = (await _hypervisor.SpawnPausedAsync(definition, Real.Token(5))).Guest!.ProcessId;
        Assert.True((await _hypervisor.ContinueAsync(Id)).Runs);
        await WritesAsync();

        var terms = new FreezeTerms(1, true, TimeSpan.FromSeconds(7), []) { HoldLimit = TimeSpan.FromMinutes(15) };
        var session = new Session(new Boot(Real.Pve1, new BootId("b1")), 1);
        Save(new FreezeState(terms).Accept(new FreezePermit(session, Uuid, new(2, 3), terms, 1, [Id])));
        var settings = new FeederSettings(_watchdog.Device, WatchdogTimeout, _watchdog.Folder.Path, RunDirectory);
        _feeder = new FeederClient(Complete(settings), Program.Command("watchdog-feeder"), Real.Time);
        await _feeder.EnsureRunningAsync();
    }

    public async Task DisposeAsync()
    {
        await KillFeederAsync();
        var group = FrozenGroup.PathOf(_guest);
        await _hypervisor.KillAsync(Id);
        if (group?.Contains("/akkaha-hold-", StringComparison.Ordinal) == true)
            Directory.Delete(group);
        await _hypervisor.DisposeAsync();
        await _watchdog.DisposeAsync();
    }

    [Fact]
    public async Task A_held_guest_writes_nothing_and_only_a_lease_lets_it_continue()
    {
        var home = FrozenGroup.PathOf(_guest);
        await HoldAsync();
        var counter = Counter;

        await _watchdog.FedAsync(times: 4);
        // As an extension by the storage heartbeat does.
        await SendDeadlineAsync(TimeSpan.FromMinutes(1));
        await _watchdog.FedAsync(times: 4);
        Assert.Equal(counter, Counter);

        await ReleaseAsync();
        await WritesAsync();
        Assert.Equal((RunState.Running, home), (await StateAsync(), FrozenGroup.PathOf(_guest)));
        Assert.False(_watchdog.HasFired);
    }

    [Fact]
    public async Task A_guest_that_was_paused_before_stays_paused()
    {
        await SendDeadlineAsync(TimeSpan.FromMinutes(1));
        await PauseByHandAsync(RunDirectory, Uuid);
        await HoldAsync();

        await ReleaseAsync();

        Assert.Equal(RunState.Paused, await StateAsync());
    }

    [Fact]
    public async Task A_denied_guest_is_killed_without_a_thaw_and_the_host_is_not_reset()
    {
        await HoldAsync();
        var counter = Counter;
        // Without these reports of a daemon, the feeder would do the killing.
        await using var daemon = Real.Time.CreateTimer(
            _ => _ = _feeder.SendLeaseAsync(TimeSpan.Zero), null, TimeSpan.Zero, FreezeKeeper.Interval / 4);

        Save(_state.Deny(new(2, 4)));
        await PhaseAsync(HoldPhase.Ending);
        Assert.Equal(StopVerdict.Killed, (await _hypervisor.KillAsync(Id)).Verdict);

        await PhaseAsync(HoldPhase.Over);
        await _watchdog.FedAsync(times: 2);
        Assert.Equal((counter, false), (Counter, _watchdog.HasFired));
    }

    [Fact]
    public async Task A_last_guest_in_a_migration_is_frozen_until_its_kill_and_the_host_is_not_reset()
    {
        Save(_state with { Permit = _state.Permit! with { Migrating = [Id] } });

        await HoldAsync(isMigrating: true);
        var counter = Counter;
        await _watchdog.FedAsync(times: 12);
        Assert.Equal(StopVerdict.Killed, (await _hypervisor.KillAsync(Id)).Verdict);

        await PhaseAsync(HoldPhase.Over);
        await _watchdog.FedAsync(times: 2);
        Assert.Equal((counter, false), (Counter, _watchdog.HasFired));
    }

    [Fact]
    public async Task A_spared_guest_keeps_writing_after_a_denial_and_the_host_is_not_reset()
    {
        var terms = _state.Proposed with { Spared = [Id] };
        Save((_state with { Proposed = terms, Permit = _state.Permit! with { Terms = terms } }).Deny(new(2, 4)));
        await ReleaseAsync();

        await _feeder.SendLeaseAsync(await SendDeadlineAsync(TimeSpan.Zero));
        await Real.EventuallyAsync(() => _feeder.TryStatusAsync(), status => status?.Reason == "no-guests", "the feed");
        await _watchdog.FedAsync(times: 6);

        await WritesAsync();
        Assert.False(_watchdog.HasFired);
    }

    [Fact]
    public void The_daemon_knows_in_advance_which_guests_can_be_held()
    {
        var time = new SteppedTime();
        var survey = new HoldSurvey(Complete(new("none", WatchdogTimeout, RunDirectory, RunDirectory)), time);
        HashSet<ResourceId> withScripted = [Id, ResourceId.Vm(132)];

        // A guest without a known process may be starting.
        Assert.True(survey.CanHoldAll(withScripted));
        time.Seconds += 5;

        Assert.False(survey.CanHoldAll(withScripted));
        Assert.True(survey.CanHoldAll(new HashSet<ResourceId> { Id }));
    }

    [Fact]
    public void A_guest_that_was_inspected_before_it_opened_its_disks_is_soon_inspected_again()
    {
        var (time, inspections) = (new SteppedTime(), 0);
        var check = new HoldCheck(null, [], UsesCeph: false);
        var survey = new HoldSurvey(new("none", WatchdogTimeout, RunDirectory, RunDirectory), time)
        {
            Inspection = () =>
            {
                inspections++;
                return new() { [Id] = check };
            },
        };
        bool CanHoldAfterASecond()
        {
            time.Seconds++;
            return survey.CanHoldAll(new HashSet<ResourceId> { Id });
        }

        Assert.True(CanHoldAfterASecond());
        check = check with { Obstacle = "its disk is on sshfs" };
        Assert.False(CanHoldAfterASecond());

        check = check with { Obstacle = null };
        Assert.True(Enumerable.Range(0, 600).Select(_ => CanHoldAfterASecond()).ToList()[^1]);
        Assert.InRange(inspections, 10, 20);
    }

    [Fact]
    public async Task A_held_guest_that_dies_has_crashed_and_the_host_is_not_reset()
    {
        var exit = new TaskCompletionSource<GuestExit>();
        using var watch = _hypervisor.Watch(exited => exit.TrySetResult(exited));
        await HoldAsync();

        WatchedProcess.Open(_guest)!.Kill();

        Assert.Equal(GuestExitReason.Crashed, (await exit.Task.WaitAsync(Real.Patience)).Reason);
        await _watchdog.FedAsync(times: 2);
        await ReleaseAsync();
        Assert.False(_watchdog.HasFired);
    }

    [Fact]
    public async Task Without_a_daemon_the_feeder_kills_a_denied_guest_long_before_the_watchdog_would()
    {
        var storage = Directory.CreateDirectory(_watchdog.Folder["share/.akkaha"]).Parent!.FullName;
        var area = new FileHeartbeatArea(new StorageDefinition("nfs", StorageType.Dir, storage, true), Real.Time);
        await area.CreateAsync(Uuid, HeartbeatFormat.Header(Uuid));
        Assert.True(new FreezeFile(RunDirectory).Save(new SavedFreeze(_state, TimeSpan.Zero, [storage])));
        var process = WatchedProcess.Open(_guest)!;
        await SendDeadlineAsync(TimeSpan.FromMinutes(1));
        await _watchdog.FedAsync(times: 8);
        Assert.False(process.HasExited);

        var voter = new Boot(new NodeName("pve2"), new BootId("b2"));
        var denial = new HeartbeatRecord(voter, 1, Pulse.Leased) { AsOf = new(2, 4), Denied = [Real.Pve1] };
        await area.WriteAsync(Uuid, HeartbeatFormat.Offset(slot: 2, copy: 0), HeartbeatFormat.Record(denial));
        area.Close();

        await process.Exited.WaitAsync(Real.Patience);
        Assert.False(_watchdog.HasFired);
    }

    [Fact]
    public async Task The_watchdog_fires_if_something_thaws_the_guest()
    {
        await HoldAsync();

        await File.WriteAllTextAsync($"{FrozenGroup.PathOf(_guest)}/cgroup.freeze", "0");

        Assert.Equal(HoldEnd.Failed, (await PhaseAsync(HoldPhase.Ending))!.End);
        await _watchdog.FiredAsync();
        // The pause has stopped its clock, and is no proof.
        Assert.Equal(RunState.Paused, await SettledStateAsync());
    }

    [Fact]
    public async Task The_watchdog_fires_if_the_feeder_is_killed_and_no_other_feeder_takes_over()
    {
        await HoldAsync();

        await KillFeederAsync();

        await Assert.ThrowsAnyAsync<Exception>(() => _feeder.EnsureRunningAsync());
        Assert.Contains("died while it held guests", await File.ReadAllTextAsync(_watchdog.Folder["feeder.log"]));
        await _watchdog.FiredAsync();
    }

    private protected abstract IHypervisor Make(string runDirectory);

    private protected abstract Task PauseByHandAsync(string runDirectory, Guid uuid);

    private protected virtual FeederSettings Complete(FeederSettings settings) => settings;

    private void Save(FreezeState state) =>
        Assert.True(new FreezeFile(RunDirectory).Save(new SavedFreeze(_state = state, TimeSpan.FromMinutes(5), [])));

    private async Task<TimeSpan> SendDeadlineAsync(TimeSpan ahead)
    {
        var until = HostClock.BootTime() + ahead;
        Assert.True(await _feeder.SendDeadlineAsync(until.Ticks * TimeSpan.NanosecondsPerTick));
        return until;
    }

    private async Task ReleaseAsync()
    {
        Assert.True(await _feeder.SendLeaseAsync(await SendDeadlineAsync(TimeSpan.FromMinutes(1))));
        await PhaseAsync(null);
    }

    private async Task HoldAsync(bool isMigrating = false)
    {
        await ReleaseAsync();
        await _watchdog.FedAsync(times: 2);
        await _feeder.SendLeaseAsync(await SendDeadlineAsync(TimeSpan.Zero));
        Assert.Equal(isMigrating ? [] : [Id], (await PhaseAsync(HoldPhase.Holding))!.Guests.ToArray());
        await Real.EventuallyAsync(() => _feeder.TryStatusAsync(), status => status?.Reason == "held", "the hold");
    }

    private Task<GuestHold?> PhaseAsync(HoldPhase? phase) =>
        Real.EventuallyAsync(new HoldFile(RunDirectory).Read, hold => hold?.Phase == phase, $"the phase {phase}");

    private Task<uint> WritesAsync()
    {
        var enough = Counter + 3;
        return Real.EventuallyAsync(() => Counter, counter => counter >= enough, "the guest's writing");
    }

    private async Task<RunState> StateAsync() => Assert.Single(await _hypervisor.ListAsync()).State;

    // A driver does not ask a guest that the hold file lists.
    private async Task<RunState> SettledStateAsync()
    {
        await KillFeederAsync();
        new HoldFile(RunDirectory).Write(null);
        return await Real.EventuallyAsync(StateAsync, state => state != RunState.Running, "the pause");
    }

    private async Task KillFeederAsync()
    {
        bool IsFeeder(ProcessStat process) => ProcFs.OrDefault(() => File.ReadAllText($"/proc/{process.Id}/cmdline"))
            ?.Contains($"watchdog-feeder\0--device\0{_watchdog.Device}", StringComparison.Ordinal) == true;
        foreach (var feeder in ProcessStat.ReadAll().Where(IsFeeder).Select(process => WatchedProcess.Open(process.Id)))
            await (feeder?.KillAndWaitAsync(Real.Patience, Real.Time) ?? Task.FromResult(true));
    }

    private sealed class SteppedTime : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}
