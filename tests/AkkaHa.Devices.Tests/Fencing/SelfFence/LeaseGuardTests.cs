using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Fencing.SelfFence;

public sealed class LeaseGuardTests : IDisposable
{
    private static readonly Boot _boot = new(new NodeName("pve1"), new BootId("b1"));
    private static readonly LeaseTerms _terms = new(TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(5), IsArmed: true);

    private readonly TempFolder _folder = new();
    private readonly RecordingHost _host = new();
    private readonly RecordingFeeder _feeder = new();
    private readonly ManualTime _time = new();
    private readonly long _start;

    public LeaseGuardTests() => _start = _time.GetTimestamp();

    public void Dispose() => _folder.Dispose();

    private TimeSpan Now => At(1000) + _time.GetElapsedTime(_start);

    [Fact]
    public async Task A_lease_is_passed_to_the_watchdog_before_the_gate_opens_and_is_persisted()
    {
        using var guard = Guard();
        Assert.Null(await guard.HoldAsync(At(1010)));
        Assert.Equal([1010_000_000_000], _feeder.Deadlines);
        Assert.Equal(At(1010), _host.OpenUntil);
        Assert.Equal(At(1010), new LeaseFile(_folder.Path).Read(_boot.Id).Until);
        Assert.Equal(TimeSpan.Zero, new LeaseFile(_folder.Path).Read(new BootId("b2")).Until);
    }

    [Fact]
    public async Task Without_the_watchdogs_feeder_the_gate_stays_closed()
    {
        _feeder.Refuses = true;
        using var guard = Guard();
        Assert.Contains(
            "feeder did not accept the deadline", await guard.HoldAsync(At(1010)), StringComparison.Ordinal);
        Assert.Null(_host.OpenUntil);
    }

    [Fact]
    public async Task At_lease_expiry_guests_are_killed_until_dead_and_a_new_lease_opens_the_gate()
    {
        using var guard = Guard();
        await guard.HoldAsync(At(1010));
        _host.LivesThrough = 3;

        LetTimePassUntil(1009.9);
        Assert.Equal(0, _host.Closings);
        LetTimePassUntil(1010);
        Assert.Equal(4, _host.Closings);
        Assert.Null(await guard.HoldAsync(At(1030)));
        LetTimePassUntil(1029.9);
        Assert.Equal(4, _host.Closings);
        LetTimePassUntil(1030);
        Assert.Equal(5, _host.Closings);
    }

    [Fact]
    public async Task Writes_that_outlive_the_guests_do_not_make_the_guard_close_the_gate_repeatedly()
    {
        using var guard = Guard();
        await guard.HoldAsync(At(1010));
        _host.WritesThrough = 3;

        LetTimePassUntil(1010);

        Assert.Equal(1, _host.Closings);
    }

    [Fact]
    public async Task A_lease_that_comes_just_as_the_one_before_ends_leaves_the_gate_open()
    {
        using var guard = Guard();
        await guard.HoldAsync(At(1010));
        var renewal = new Thread(() => guard.HoldAsync(At(1020)).GetAwaiter().GetResult());
        _host.BeforeClosing = () =>
        {
            renewal.Start();
            // It either completes, or waits for the guard before it has notified the feeder.
            SpinWait.SpinUntil(() => !renewal.IsAlive || (renewal.ThreadState.HasFlag(ThreadState.WaitSleepJoin) && _feeder.Deadlines.Count == 1));
        };

        LetTimePassUntil(1010);
        renewal.Join();

        Assert.Equal(At(1020), _host.OpenUntil);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Kills_before_the_first_lease_are_reported_once_and_kills_at_lease_expiry_are_not(bool hadEarlierDaemon)
    {
        if (hadEarlierDaemon)
            await new LeaseFile(_folder.Path).WriteAllAsync(_boot.Id, At(900), null);
        _host.Kills = ["vm-100"];
        using var guard = Guard();
        LetTimePassUntil(1000.1);
        Assert.Equal(["vm-100"], guard.TakeKilledBeforeFirstLease());

        await guard.HoldAsync(At(1010));
        LetTimePassUntil(1010);
        Assert.Empty(guard.TakeKilledBeforeFirstLease());
    }

    [Fact]
    public async Task A_later_daemon_finds_the_lease_though_the_run_directory_was_emptied()
    {
        var file = new LeaseFile(_folder["run"], new LeaseCopy(_folder["boot"], Real.Time));
        await file.WriteAllAsync(_boot.Id, At(1005), 7);
        await file.WriteAllAsync(_boot.Id, At(1006));
        Directory.Delete(_folder["run"], recursive: true);
        Assert.Equal(new LeaseLeft(At(1006), null), file.Read(_boot.Id));

        file.Write(_boot.Id, At(1008));
        await Real.EventuallyAsync(() => new LeaseFile(_folder["boot"]).Read(_boot.Id).Until, until => until == At(1008), "the copy");
    }

    [Fact]
    public async Task With_a_preserved_run_directory_the_disk_gets_a_disarming_but_no_renewal()
    {
        var file = new LeaseFile(_folder["run"], new LeaseCopy(_folder["boot"], Real.Time) { FollowsRenewals = false });

        file.Write(_boot.Id, At(1008));
        file.Write(_boot.Id, At(1009), leaseFreeSince: 7);

        var copied = await Real.EventuallyAsync(
            () => new LeaseFile(_folder["boot"]).Read(_boot.Id), left => left != default, "the copy");
        Assert.Equal(new LeaseLeft(At(1009), 7), copied);
    }

    [Fact]
    public async Task A_lease_is_renewed_though_the_run_directory_takes_no_new_file()
    {
        using var guard = Guard();
        Assert.Null(await guard.HoldAsync(At(1010)));
        Directory.CreateDirectory(_folder["lease.new"]);

        Assert.Null(await guard.HoldAsync(At(1019)));

        Assert.Equal(At(1019), new LeaseFile(_folder.Path).Read(_boot.Id).Until);
    }

    [Fact]
    public async Task A_renewed_lease_kills_nothing()
    {
        using var guard = Guard();
        await guard.HoldAsync(At(1010));
        LetTimePassUntil(1009);
        await guard.HoldAsync(At(1019));
        LetTimePassUntil(1018);
        Assert.Equal(0, _host.Closings);
        Assert.Equal(At(1019), guard.Until);
    }

    [Fact]
    public void A_later_daemon_of_the_boot_enforces_the_lease_it_finds()
    {
        new LeaseFile(_folder.Path).Write(_boot.Id, At(1005));
        using var guard = Guard();
        Assert.Equal(At(1005), guard.Until);
        LetTimePassUntil(1004.9);
        Assert.Equal(0, _host.Closings);
        LetTimePassUntil(1005);
        Assert.Equal(1, _host.Closings);
    }

    [Fact]
    public void A_daemon_that_finds_no_lease_kills_all_guests()
    {
        using var guard = Guard();
        LetTimePassUntil(1000);
        Assert.Equal(1, _host.Closings);
    }

    [Fact]
    public async Task A_lease_longer_than_its_terms_is_shortened_for_later_daemons_and_the_watchdog_before_the_terms_are_reported()
    {
        new LeaseFile(_folder.Path).Write(_boot.Id, At(1500));
        using var guard = Guard();
        LetTimePassUntil(1030);
        Assert.Equal(0, _host.Closings);

        Assert.Null(await guard.TakeOverAsync());

        Assert.Equal(At(1040), guard.Until);
        Assert.Equal([1040_000_000_000], _feeder.Deadlines);
        Assert.Equal(At(1040), new LeaseFile(_folder.Path).Read(_boot.Id).Until);
        LetTimePassUntil(1040);
        Assert.Equal(1, _host.Closings);
    }

    [Fact]
    public async Task A_lease_does_not_count_as_shortened_while_the_watchdog_refuses_the_change()
    {
        new LeaseFile(_folder.Path).Write(_boot.Id, At(1500));
        using var guard = Guard();
        _feeder.Refuses = true;
        Assert.Contains("cannot be shortened", await guard.TakeOverAsync(), StringComparison.Ordinal);
        Assert.Contains("cannot be shortened", await guard.TakeOverAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Before_a_restart_the_terms_include_the_restart_lease_and_the_watchdog_allows_it()
    {
        using var guard = Guard();
        Assert.Null(await guard.PrepareRestartAsync(TimeSpan.FromSeconds(60)));
        Assert.Equal(_terms with { NodeTtl = TimeSpan.FromSeconds(60), RestartsAt = Now }, guard.Terms);
        Assert.True(_feeder.Allowed >= TimeSpan.FromSeconds(60));

        _feeder.Refuses = true;
        using var other = Guard();
        Assert.Contains(
            "did not accept a longer lease",
            await other.PrepareRestartAsync(TimeSpan.FromSeconds(60)),
            StringComparison.Ordinal);
        Assert.Equal(_terms, other.Terms);
    }

    [Fact]
    public async Task Once_retired_no_lease_opens_the_gate_again()
    {
        using var guard = Guard();
        Assert.True(await guard.RetireAsync());
        Assert.Contains("has released its lease", await guard.HoldAsync(At(1010)), StringComparison.Ordinal);
        Assert.Null(_host.OpenUntil);
        await guard.DisarmAsync();
        Assert.True(_feeder.IsDisarmed);
    }

    [Fact]
    public async Task The_guard_does_not_retire_while_a_guest_is_alive()
    {
        _host.Guests = [new RunningGuest("vm-100", Guid.Empty, 1, RunState.Running)];
        new LeaseFile(_folder.Path).Write(_boot.Id, At(1009));
        using var guard = Guard();
        Assert.False(await guard.RetireAsync());
        Assert.Null(await guard.HoldAsync(At(1010)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Guests_started_manually_after_lease_expiry_are_killed_until_there_is_a_new_lease(bool isListed)
    {
        using var guard = Guard();
        LetTimePassUntil(1001);
        Assert.Equal(1, _host.Closings);
        IReadOnlyList<RunningGuest> guests = [new RunningGuest("vm-100", Guid.Empty, 1, RunState.Running)];
        if (isListed)
            _host.Guests = guests;
        else
            _host.Strangers = Task.FromResult(guests);
        await Real.EventuallyAsync(ClosingsLater, closings => closings > 1, "the end of what was started by hand");

        await guard.HoldAsync(Now + TimeSpan.FromHours(1));
        // Count from here: until the lease is held, a check in progress may close the gate once more.
        var closings = _host.Closings;
        Assert.Equal(closings, ClosingsLater());

        int ClosingsLater()
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            return _host.Closings;
        }
    }

    [Fact]
    public async Task While_the_cluster_is_disarmed_guests_live_on_without_a_lease_and_the_watchdog_is_fed()
    {
        using var guard = Guard();
        await guard.HoldAsync(At(1010));
        await Real.EventuallyAsync(() => _host.Closings, n => n <= 1, "the start");
        var before = _host.Closings;
        Assert.Null(await guard.GoLeaseFreeAsync(7));
        LetTimePassUntil(1500);
        await Real.EventuallyAsync(() => guard.Until, until => until == At(1510), "a lease that it gave itself");
        Assert.Equal(before, _host.Closings);
        Assert.Equal(1510_000_000_000, _feeder.Deadlines[^1]);
        Assert.Equal(new LeaseLeft(At(1510), 7), new LeaseFile(_folder.Path).Read(_boot.Id));
    }

    [Fact]
    public async Task A_later_daemon_finds_that_the_cluster_is_disarmed()
    {
        new LeaseFile(_folder.Path).Write(_boot.Id, At(700), 7);
        using var guard = Guard();
        Assert.Equal(7, guard.LeaseFreeSince);
        LetTimePassUntil(1000);
        await Real.EventuallyAsync(() => guard.Until, until => until == At(1010), "a lease that it gave itself");
        Assert.Equal(0, _host.Closings);
    }

    [Fact]
    public async Task After_a_long_stop_one_refusal_of_the_feeder_kills_no_guest()
    {
        new LeaseFile(_folder.Path).Write(_boot.Id, At(700), 7);
        _feeder.Refuses = true;
        using var guard = Guard();
        LetTimePassUntil(1002);
        _feeder.Refuses = false;
        LetTimePassUntil(1004);
        await Real.EventuallyAsync(() => guard.Until, until => until > At(1010), "a lease that it gave itself");
        Assert.Equal(0, _host.Closings);
    }

    [Fact]
    public async Task A_guard_that_allows_the_release_of_its_watchdog_confirms_no_arming()
    {
        using var guard = Guard();
        Assert.False(guard.StayLeaseFree());
        await guard.GoLeaseFreeAsync(7);
        Assert.True(guard.StayLeaseFree());
        Assert.NotNull(await guard.ArmAsync(9));
        Assert.Equal((7, -1), (guard.LeaseFreeSince, guard.ArmedAt));
    }

    [Fact]
    public async Task After_arming_guests_expire_with_the_last_self_granted_lease_and_earlier_disarmings_are_ignored()
    {
        using var guard = Guard();
        await guard.GoLeaseFreeAsync(7);
        Assert.Null(await guard.ArmAsync(9));
        Assert.Equal((null, 9), (guard.LeaseFreeSince, guard.ArmedAt));
        Assert.Null(new LeaseFile(_folder.Path).Read(_boot.Id).LeaseFreeSince);
        Assert.Contains("has been armed since", await guard.GoLeaseFreeAsync(8), StringComparison.Ordinal);
        var before = _host.Closings;
        LetTimePassUntil(1011);
        await Real.EventuallyAsync(() => _host.Closings, n => n == before + 1, "the end of the lease");
    }

    [Fact]
    public async Task An_arming_older_than_the_newest_disarming_is_ignored()
    {
        using var guard = Guard();
        await guard.GoLeaseFreeAsync(12);
        Assert.Contains("has been disarmed since", await guard.ArmAsync(9), StringComparison.Ordinal);
        Assert.Equal((12, -1), (guard.LeaseFreeSince, guard.ArmedAt));
    }

    [Fact]
    public async Task While_disarmed_guests_are_killed_as_usual_if_the_watchdog_refuses_the_lease()
    {
        using var guard = Guard();
        await guard.GoLeaseFreeAsync(7);
        var before = _host.Closings;
        _feeder.Refuses = true;
        LetTimePassUntil(1012);
        await Real.EventuallyAsync(() => _host.Closings, n => n > before, "the end of the last lease");
    }

    [Fact]
    public async Task A_lease_from_another_cluster_counts_only_after_the_guests_of_the_previous_lease_are_killed()
    {
        using (var before = Guard())
            await before.HoldAsync(At(1010), Cluster(1, "pve1", "pve2", "pve3"));
        using var guard = Guard();

        Assert.Contains("pve2, pve3 may start them elsewhere", await guard.HoldAsync(At(1015), Cluster(2, "pve1")), StringComparison.Ordinal);
        Assert.NotNull(await guard.GoLeaseFreeAsync(7));
        Assert.Equal(0, _host.Closings);
        LetTimePassUntil(1010);
        Assert.Equal(1, _host.Closings);
        _host.WritesThrough = 1;
        Assert.NotNull(await guard.HoldAsync(At(1020), Cluster(2, "pve1")));
        Assert.Equal([1010_000_000_000], _feeder.Deadlines);

        Assert.Null(await guard.HoldAsync(At(1020), Cluster(2, "pve1")));
        Assert.Null(await guard.HoldAsync(At(1021), Cluster(2, "pve1")));
    }

    [Theory]
    [InlineData("pve1 pve2 pve3", 1, "pve1")]
    [InlineData("pve1 pve2 pve3", 2, "pve1 pve2 pve3")]
    [InlineData("pve1", 2, "pve2 pve3")]
    public async Task Guests_survive_a_change_of_voters_if_the_previous_cluster_cannot_continue(string voters, int cluster, string next)
    {
        using var guard = Guard();
        await guard.HoldAsync(At(1010), Cluster(1, voters.Split(' ')));

        Assert.Null(await guard.HoldAsync(At(1015), Cluster(cluster, next.Split(' '))));
    }

    [Fact]
    public async Task A_later_daemon_ignores_a_disarming_until_a_grant_shows_that_the_cluster_is_the_same()
    {
        using (var before = Guard())
            await before.HoldAsync(At(1010), Cluster(1, "pve1", "pve2", "pve3"));
        using var guard = Guard();

        Assert.NotNull(await guard.GoLeaseFreeAsync(7));
        Assert.Null(guard.LeaseFreeSince);

        await guard.HoldAsync(At(1011), Cluster(1, "pve1", "pve2", "pve3"));
        Assert.Null(await guard.GoLeaseFreeAsync(7));
    }

    [Fact]
    public async Task A_node_of_a_disarmed_cluster_takes_its_guests_into_another_one()
    {
        using var guard = Guard();
        await guard.HoldAsync(At(1010), Cluster(1, "pve1", "pve2", "pve3"));
        await guard.GoLeaseFreeAsync(7);

        Assert.Null(await guard.HoldAsync(At(1015), Cluster(2, "pve1")));
    }

    private static Configuration Cluster(int id, params string[] voters) =>
        new(1, 0, voters.Select(name => new Voter(new NodeName(name), Guid.Empty, 0)).ToImmutableSortedDictionary(voter => voter.Node, voter => voter)) { ClusterId = new Guid(id, 0, 0, new byte[8]) };

    private LeaseGuard Guard() => new(_boot, _terms, _host, new LeaseFile(_folder.Path), _feeder, () => Now, _time, _ => { });

    private void LetTimePassUntil(double seconds) => _time.Advance(At(seconds) - Now);

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);

    private sealed class RecordingFeeder : IDeadlineFeeder
    {
        public List<long> Deadlines { get; } = [];

        public bool Refuses { get; set; }

        public bool IsDisarmed { get; private set; }

        public Task<bool> SendDeadlineAsync(long deadlineNanos, CancellationToken cancellationToken = default)
        {
            Deadlines.Add(deadlineNanos);
            return Task.FromResult(!Refuses);
        }

        public TimeSpan Allowed { get; private set; }

        public Task<bool> AllowAsync(TimeSpan ahead, CancellationToken cancellationToken = default)
        {
            Allowed = ahead;
            return Task.FromResult(!Refuses);
        }

        public Task<string?> DisarmAsync(CancellationToken cancellationToken = default)
        {
            IsDisarmed = true;
            return Task.FromResult<string?>(null);
        }
    }

    private sealed class RecordingHost : IVmHost
    {
        private bool _leftAlive;

        public int Closings { get; private set; }

        /// <summary>The number of closings that find an unkillable guest.</summary>
        public int LivesThrough { get; set; }

        /// <summary>The number of closings that find writes still queued in the kernel.</summary>
        public int WritesThrough { get; set; }

        public string[] Kills { get; set; } = [];

        public Action? BeforeClosing { get; set; }

        public TimeSpan? OpenUntil { get; private set; }

        public IReadOnlyList<RunningGuest> Guests { get; set; } = [];

        public bool IsGateOpen => OpenUntil is not null;

        public bool OpenGate(TimeSpan until)
        {
            if (_leftAlive)
                return false;
            OpenUntil = until;
            return true;
        }

        public Task<GateClosed> CloseGateAsync(string reason, TimeSpan timeout, IReadOnlySet<ResourceId>? spared = null)
        {
            BeforeClosing?.Invoke();
            OpenUntil = null;
            _leftAlive = LivesThrough-- > 0;
            Closings++;
            return Task.FromResult(new GateClosed(!_leftAlive && WritesThrough-- <= 0, [.. Kills], reason) { HaveGuestsEnded = !_leftAlive });
        }

        public Task<IReadOnlyList<RunningGuest>> ListAsync(CancellationToken cancellationToken = default) => Task.FromResult(Guests);

        public Task<IReadOnlyList<RunningGuest>> Strangers { get; set; } = Task.FromResult<IReadOnlyList<RunningGuest>>([]);

        public Task<IReadOnlyList<RunningGuest>> FindStrangersAsync(CancellationToken cancellationToken = default) => Strangers;

        public Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken = default) => throw new NotSupportedException();

        public Task<StartOutcome> StartAsync(VmDefinition definition, Token token, CancellationToken cancellationToken = default) => throw new NotSupportedException();

        public Task SettleAsync() => throw new NotSupportedException();

        public Task<StopOutcome> StopAsync(ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default) => throw new NotSupportedException();

        public Task<StopOutcome> KillAsync(ResourceId id, CancellationToken cancellationToken = default) => throw new NotSupportedException();

        public IDisposable Watch(Action<GuestExit> onExit) => throw new NotSupportedException();
    }
}
