using System.Net;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Tests.Host.Hypervisors;
using AkkaHa.Devices.Tests.Linux.Network;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Fencing.Watchdog;

[Requires("root", "/dev/fuse", "/usr/include/fuse3", "gcc")]
[Collection(SlowFirstOrderer.Slow + nameof(WatchdogFeederTests))]
public sealed class WatchdogFeederTests : IAsyncLifetime
{
    private FuseWatchdog _fuse = null!;
    private FeederClient _client = null!;
    private ChildProcess? _guest;

    public async Task InitializeAsync()
    {
        _fuse = await FuseWatchdog.StartAsync();
        _client = Client();
    }

    public async Task DisposeAsync()
    {
        KillGuest();
        foreach (var feeder in ProcessStat.ReadAll().Where(process => IsFeeder(process.Id)))
            await (WatchedProcess.Open(feeder.Id)?.KillAndWaitAsync(Real.Patience, Real.Time) ?? Task.FromResult(true));
        await _fuse.DisposeAsync();
    }

    private FeederClient Client(int timeoutSeconds = 1, TimeSpan? leaseLimit = null, string? cgroup = null, bool isLeaseFree = false)
    {
        var settings = new FeederSettings(_fuse.Device, TimeSpan.FromSeconds(timeoutSeconds), _fuse.Folder.Path, _fuse.Folder["run"])
        {
            SecondDirectory = _fuse.Folder["boot"],
            ResetFile = _fuse.Folder[ResetFile.Name],
            LeaseLimit = leaseLimit ?? TimeSpan.FromMinutes(1),
            StartsReleased = isLeaseFree,
            Cgroups = cgroup is null ? [] : [cgroup],
        };
        return new FeederClient(settings, Program.Command("watchdog-feeder"), Real.Time);
    }

    private bool IsFeeder(int pid)
    {
        try
        {
            return File.ReadAllText($"/proc/{pid}/cmdline").Contains("watchdog-feeder\0--device\0" + _fuse.Device);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    // The feeder recognizes a guest by these arguments.
    private async Task StartGuestAsync()
    {
        _guest = ChildProcess.Start(new ChildOptions("sh", ["-c", "sleep 1000; true", "guest", "-uuid", Guid.Empty.ToString(), "-pidfile", _fuse.Folder["run/vm-101.pid"]]));
        // The kernel shows the arguments a moment after the process has begun.
        await Real.EventuallyAsync(() => File.ReadAllText($"/proc/{_guest.Process.Id}/cmdline"), arguments => arguments.Contains("-pidfile"), "the guest's arguments");
    }

    private void KillGuest()
    {
        _guest?.KillTree();
        _guest?.Dispose();
        _guest = null;
    }

    private static long In(double seconds) => HostClock.BoottimeNanos() + (long)(seconds * 1e9);

    private Task<FeederStatus> StatusAsync(Func<FeederStatus, bool> isGood, string what) =>
        Real.EventuallyAsync(async () => (await _client.TryStatusAsync())!, status => status is not null && isGood(status), what);

    [Fact]
    public async Task The_feeder_feeds_without_a_lease_while_no_guest_is_alive()
    {
        _client = Client(timeoutSeconds: 3);
        await _client.EnsureRunningAsync();
        // The feeder may count a dying guest of another test as its own.
        var status = await StatusAsync(status => status.IsFed, "feeding");
        Assert.Equal(("no-guests", "FUSE emulated", TimeSpan.FromSeconds(3)), (status.Reason, status.Identity, status.Timeout));
        // There are five feeds per timeout, so an unfed watchdog would have fired before the last one.
        await _fuse.FedAsync(times: 7);
        Assert.False(_fuse.HasFired);
    }

    [NamespacesFact]
    public async Task Without_a_lease_feeding_starts_only_after_unsent_writes_of_dead_guests_are_dropped()
    {
        using var storage = new StalledStorage(IPAddress.Loopback);
        new TraitFile(_fuse.Folder["run"]).Write([new GuestTraits(ResourceId.Vm(4713), Guid.NewGuid(), [storage.Disk])]);
        _client = Client(timeoutSeconds: 3);

        await _client.EnsureRunningAsync();
        // It learns of the guests after its first feed.
        await _fuse.FedAsync(times: 3);

        Assert.False(await storage.GetsAllAsync());
    }

    [Fact]
    public async Task A_daemon_with_a_different_configured_timeout_uses_that_of_the_watchdog()
    {
        await Client(timeoutSeconds: 20).EnsureRunningAsync();
        var later = Client(timeoutSeconds: 30);

        await later.EnsureRunningAsync();

        Assert.Equal(TimeSpan.FromSeconds(20), later.ArmedTimeout);
    }

    [Fact]
    public async Task The_daemon_learns_the_longer_timeout_that_the_driver_has_chosen()
    {
        var client = Client(timeoutSeconds: 7);

        await client.EnsureRunningAsync();

        Assert.Equal(TimeSpan.FromSeconds(9), client.ArmedTimeout);
    }

    [Fact]
    public async Task When_the_lease_ends_with_a_guest_alive_the_watchdog_fires()
    {
        await _client.EnsureRunningAsync();
        Assert.True(await _client.SendDeadlineAsync(In(3)));
        await StartGuestAsync();
        await StatusAsync(status => status is { IsFed: true, Reason: "lease" }, "feeding by the lease");
        Assert.False(_fuse.HasFired);
        await _fuse.FiredAsync();
    }

    [Fact]
    public async Task A_drill_makes_the_watchdog_fire_despite_a_lease()
    {
        await _client.EnsureRunningAsync();
        Assert.True(await _client.SendDeadlineAsync(In(50)));

        Assert.Null(await _client.WithholdAsync(TimeSpan.FromMinutes(1)));

        await _fuse.FiredAsync();
        Assert.Null(await _client.WithholdAsync(TimeSpan.Zero));
        await StatusAsync(status => status.IsFed, "feeding again");
    }

    [Theory]
    [InlineData("fails")]
    [InlineData("blocks")]
    public async Task The_feeder_answers_and_feeds_again_after_a_keepalive_that(string fault)
    {
        _client = Client(timeoutSeconds: 30);
        await _client.EnsureRunningAsync();
        Assert.True(await _client.SendDeadlineAsync(In(50)));
        await _fuse.FedAsync(times: 1);

        var marker = _fuse.Folder.Write($"mnt.{fault}", "");
        await Real.EventuallyAsync(() => File.ReadAllText(marker), seen => seen != "", "a keepalive");

        await StatusAsync(status => status.IsFed, "an answer");
        File.Delete(marker);
        await _fuse.FedAsync(times: 2);
    }

    [Fact]
    public async Task A_drill_that_outlasts_the_assumed_reset_shows_that_the_watchdog_resets_nothing()
    {
        await _client.EnsureRunningAsync();
        var file = new ResetFile(_fuse.Folder[ResetFile.Name], "FUSE emulated", TimeSpan.FromSeconds(1));
        Assert.Equal(new(TimeSpan.FromSeconds(3), ResetBasis.Assumed), file.Read());

        Assert.Null(await _client.WithholdAsync(TimeSpan.FromMinutes(1)));
        await Real.EventuallyAsync(file.Read, reset => reset.Value > TimeSpan.FromSeconds(6), "the count");
        Assert.Null(await _client.WithholdAsync(TimeSpan.Zero));

        await Real.EventuallyAsync(file.Read, reset => reset.Basis == ResetBasis.NoReset, "the verdict");
    }

    [Fact]
    public async Task An_uninstall_disarms_the_watchdog_under_a_running_guest()
    {
        _client = Client(timeoutSeconds: 20);
        await _client.EnsureRunningAsync();
        Assert.True(await _client.SendDeadlineAsync(In(50)));
        await StartGuestAsync();
        Assert.NotNull(await _client.DisarmAsync());

        Assert.Null(await _client.UninstallAsync());

        await _fuse.DisarmedAsync();
    }

    [Fact]
    public async Task A_release_disarms_the_watchdog_and_the_next_feeder_waits_for_its_daemon()
    {
        _client = Client(timeoutSeconds: 20);
        await _client.EnsureRunningAsync();
        await StartGuestAsync();

        await _client.ReleaseAsync();

        await _fuse.DisarmedAsync();
        await Real.EventuallyAsync(() => ProcessStat.ReadAll().Any(process => !process.IsDead && IsFeeder(process.Id)), there => !there, "the feeder's end");
        _client = Client(timeoutSeconds: 20, isLeaseFree: true);
        await _client.EnsureRunningAsync();
        await IsFedUntilResumedAsync();
    }

    [Fact]
    public async Task A_released_watchdog_that_cannot_be_disarmed_is_fed_until_the_next_daemon()
    {
        await _fuse.DisposeAsync();
        _fuse = await FuseWatchdog.StartAsync(canDisarm: false);
        _client = Client(timeoutSeconds: 20);
        await _client.EnsureRunningAsync();
        await StartGuestAsync();

        await _client.ReleaseAsync();

        // The last deadline of the stopping daemon arrives late.
        await _client.SendDeadlineAsync(In(0));
        _client = Client(timeoutSeconds: 20);
        await _client.EnsureRunningAsync();
        await IsFedUntilResumedAsync();
    }

    private async Task IsFedUntilResumedAsync()
    {
        await _fuse.FedAsync(times: 2);
        Assert.True(await _client.TryStatusAsync() is { IsFed: true, Reason: "released" });
        await _client.InheritAsync(HostClock.BootTime() + TimeSpan.FromSeconds(1));
        await StatusAsync(status => status is { IsFed: false, Reason: "lease-ended" }, "starving");
    }

    [Fact]
    public async Task A_guest_run_by_a_command_counts_even_without_a_process_in_the_run_directory()
    {
        // A daemon creates it before it starts the feeder.
        Directory.CreateDirectory(_fuse.Folder["boot"]);
        _client = Client(timeoutSeconds: 20);
        await _client.EnsureRunningAsync();
        Directory.CreateDirectory(_fuse.Folder["run"]);
        await File.WriteAllTextAsync(_fuse.Folder["run/vm-101.guest.json"], "{}");
        await StatusAsync(status => status is { IsFed: false, Reason: "lease-ended" }, "starving");
        File.Delete(_fuse.Folder["run/vm-101.guest.json"]);
        await StatusAsync(status => status is { IsFed: true, Reason: "no-guests" }, "feeding again");
    }

    [Fact]
    public async Task A_copy_started_under_another_name_starves_the_watchdog_even_without_a_daemon()
    {
        _client = Client(timeoutSeconds: 20);
        await _client.EnsureRunningAsync();
        var known = new TraitFile(_fuse.Folder["run"]);
        var uuid = Guid.NewGuid();
        known.Write([new GuestTraits(ResourceId.Vm(4713), uuid, ["/nowhere/4713.raw"])]);
        await _fuse.FedAsync(times: 3);
        Directories.DeleteInUse(_fuse.Folder["run"]);

        _guest = ChildProcess.Start(new ChildOptions("qemu-system-i386", ["-S", "-accel", "tcg,tb-size=8", "-m", "16", "-nodefaults", "-display", "none", "-name", "web01", "-uuid", uuid.ToString()]));

        await StatusAsync(status => status is { IsFed: false, Reason: "lease-ended" }, "starving");
        KillGuest();
        await StatusAsync(status => status is { IsFed: true, Reason: "no-guests" }, "feeding again");
    }

    [Fact]
    public async Task A_copy_that_may_respawn_lets_the_watchdog_fire_though_the_end_of_the_lease_has_killed_it()
    {
        _client = Client(timeoutSeconds: 5);
        await _client.EnsureRunningAsync();
        Assert.True(await _client.SendDeadlineAsync(In(50)));
        _guest = ChildProcess.Start(new ChildOptions("sleep", ["1000"]));
        var process = KnownProcess.Of(_guest.Process.Id)!.Value;
        var traits = new GuestTraits(ResourceId.Vm(4713), Guid.NewGuid(), []) { MayRespawn = [process] };
        new TraitFile(_fuse.Folder["run"]).Write([traits]);
        await _fuse.FedAsync(times: 3);

        Assert.True(await _client.SendDeadlineAsync(In(0)));
        KillGuest();

        await _fuse.FiredAsync();
    }

    [Fact]
    public async Task Any_process_in_or_below_the_control_group_of_a_guest_is_a_guest()
    {
        _guest = ChildProcess.Start(new ChildOptions("sleep", ["1000"]));
        foreach (var group in new[] { "akkaha/vm-101/emulator", "akkaha/feeder" })
        {
            Directory.CreateDirectory(_fuse.Folder[group]);
            await File.WriteAllTextAsync(_fuse.Folder[group + "/cgroup.procs"], $"{_guest.Process.Id}\n");
        }

        _client = Client(timeoutSeconds: 20, cgroup: _fuse.Folder["akkaha"]);
        await _client.EnsureRunningAsync();

        await StatusAsync(status => status is { IsFed: false, Reason: "lease-ended" }, "starving");
        Directory.Delete(_fuse.Folder["akkaha/vm-101"], recursive: true);
        await StatusAsync(status => status is { IsFed: true, Reason: "no-guests" }, "feeding again");
    }

    [Fact]
    public async Task An_emptied_run_directory_hides_no_guest_and_a_later_daemon_still_finds_the_feeder()
    {
        // Everything before the last line must happen before the watchdog fires.
        _client = Client(timeoutSeconds: 15);
        await _client.EnsureRunningAsync();
        Directory.CreateDirectory(_fuse.Folder["run"]);
        Directory.CreateDirectory(_fuse.Folder["boot"]);
        await File.WriteAllTextAsync(_fuse.Folder["run/vm-101.guest.json"], "{}");
        await File.WriteAllTextAsync(_fuse.Folder["boot/vm-101.guest.json"], "{}");
        await StatusAsync(status => status is { IsFed: false, Reason: "lease-ended" }, "starving");

        Directories.DeleteInUse(_fuse.Folder["run"]);
        File.Delete(_fuse.Folder["feeder.sock"]);
        File.Delete(_fuse.Folder["feeder.lock"]);
        Assert.False((await Client(timeoutSeconds: 15).EnsureRunningAsync()).IsFed);
        // A second feeder exits when it finds the watchdog in use, shortly after the first has answered.
        await Real.EventuallyAsync(() => ProcessStat.ReadAll().Count(process => !process.IsDead && IsFeeder(process.Id)), feeders => feeders == 1, "the end of a second feeder");

        Directory.Delete(_fuse.Folder["boot"], recursive: true);
        await _fuse.FiredAsync();
    }

    [Fact]
    public async Task When_the_guests_die_after_the_end_of_the_lease_feeding_resumes()
    {
        _client = Client(timeoutSeconds: 20);
        await _client.EnsureRunningAsync();
        await StartGuestAsync();
        await StatusAsync(status => status is { IsFed: false, Reason: "lease-ended" }, "starving");
        KillGuest();
        await StatusAsync(status => status is { IsFed: true, Reason: "no-guests" }, "feeding again");
        Assert.False(_fuse.HasFired);
    }

    [Fact]
    public async Task The_watchdog_is_disarmed_only_when_no_guest_is_alive()
    {
        await _client.EnsureRunningAsync();
        await _client.SendDeadlineAsync(In(30));
        await StartGuestAsync();
        Assert.Contains("guests live here", await _client.DisarmAsync());
        KillGuest();
        await Real.EventuallyAsync<string?>(async () => await _client.DisarmAsync(), problem => problem is null, "the disarming");
        await Real.EventuallyAsync(() => ProcessStat.ReadAll().Any(process => !process.IsDead && IsFeeder(process.Id)), there => !there, "the feeder's end");
        await _fuse.DisarmedAsync();
    }

    [Fact]
    public async Task A_feeder_that_is_killed_lets_the_watchdog_fire()
    {
        await _client.EnsureRunningAsync();
        await KillFeederAsync();
        await _fuse.FiredAsync();
    }

    [Fact]
    public async Task Without_a_lease_neither_the_death_of_the_feeder_nor_its_successor_feeds()
    {
        await StartGuestAsync();
        _client = Client(timeoutSeconds: 5);
        await _client.EnsureRunningAsync();
        await StatusAsync(status => status is { IsFed: false, Reason: "lease-ended" }, "starving");
        var feeds = _fuse.Feeds;

        await KillFeederAsync();
        await _client.EnsureRunningAsync();

        await _fuse.FiredAsync();
        Assert.Equal(feeds, _fuse.Feeds);
    }

    [Fact]
    public async Task The_successor_of_a_killed_feeder_feeds_with_a_lease_and_can_disarm()
    {
        _client = Client(timeoutSeconds: 30);
        await _client.EnsureRunningAsync();
        await KillFeederAsync();
        Assert.Null(WatchdogFacts.HolderOf(_fuse.Device));

        await _client.EnsureRunningAsync();
        Assert.True(await _client.SendDeadlineAsync(In(50)));

        await _fuse.FedAsync(times: 2);
        Assert.Null(await _client.UninstallAsync());
        await _fuse.DisarmedAsync();
    }

    [Fact]
    public async Task A_killed_keeper_is_replaced()
    {
        await Client(timeoutSeconds: 30).EnsureRunningAsync();
        var first = Assert.Single(_fuse.Keepers);

        await WatchedProcess.Open(first)!.KillAndWaitAsync(Real.Patience, Real.Time);

        await Real.EventuallyAsync(() => _fuse.Keepers, keepers => keepers.Count == 1, "a new keeper");
    }

    [Fact]
    public async Task The_feeder_halves_the_timeout_of_a_chip_that_has_counted_twice()
    {
        ResetTimeTests.Drill(new(_fuse.Folder[ResetFile.Name], "FUSE emulated", TimeSpan.FromSeconds(20)), 39.5);
        _client = Client(timeoutSeconds: 20);

        await _client.EnsureRunningAsync();

        Assert.Equal(TimeSpan.FromSeconds(11), _client.ArmedTimeout);
    }

    private async Task KillFeederAsync()
    {
        var feeder = ProcessStat.ReadAll().Single(process => !process.IsDead && IsFeeder(process.Id));
        await WatchedProcess.Open(feeder.Id)!.KillAndWaitAsync(Real.Patience, Real.Time);
    }

    [Fact]
    public async Task A_later_daemon_finds_the_feeder_of_its_boot_and_a_far_deadline_is_refused()
    {
        await _client.EnsureRunningAsync();
        Assert.True(await _client.SendDeadlineAsync(In(10)));
        var later = Client();
        var status = await later.EnsureRunningAsync();
        Assert.InRange(status.DeadlineNanos, In(0), In(10));
        Assert.False(await later.SendDeadlineAsync(In(3600)));
        await Client(leaseLimit: TimeSpan.FromMinutes(10)).EnsureRunningAsync();
        Assert.True(await later.SendDeadlineAsync(In(300)), "the feeder does not take the longer leases of a later daemon");
        Assert.Single(ProcessStat.ReadAll(), process => !process.IsDead && IsFeeder(process.Id));
    }

    [Fact]
    public async Task A_feeder_that_cannot_open_its_watchdog_reports_the_reason()
    {
        var settings = new FeederSettings("/dev/watchdog-none", TimeSpan.FromSeconds(5), _fuse.Folder["other"], _fuse.Folder["run"]);
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => new FeederClient(settings, Program.Command("watchdog-feeder"), Real.Time).EnsureRunningAsync());
        Assert.Contains("/dev/watchdog-none", error.Message);
        Assert.Null(await new FeederClient(settings, [], Real.Time).TryStatusAsync());
    }
}
