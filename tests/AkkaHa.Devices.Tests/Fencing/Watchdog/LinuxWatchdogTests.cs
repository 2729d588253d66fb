using AkkaHa.Devices.Fencing.Watchdog;

namespace AkkaHa.Devices.Tests.Fencing.Watchdog;

[Requires("root", "/dev/fuse", "/usr/include/fuse3", "gcc")]
public sealed class LinuxWatchdogTests
{
    [Fact]
    public async Task The_watchdog_accepts_its_timeout_and_is_fed_and_disarmed()
    {
        await using var fuse = await FuseWatchdog.StartAsync();
        using (var watchdog = LinuxWatchdog.Open(fuse.Device, TimeSpan.FromSeconds(20)))
        {
            Assert.Equal("FUSE emulated", watchdog.Identity);
            Assert.Equal(TimeSpan.FromSeconds(20), watchdog.Timeout);
            Assert.True(watchdog.CanDisarm);
            var before = fuse.Feeds;
            watchdog.Feed();
            watchdog.Feed();
            Assert.Equal(before + 2, fuse.Feeds);
            watchdog.Disarm();
            Assert.Throws<IOException>(watchdog.Feed);
        }
        await fuse.DisarmedAsync();
    }

    [Fact]
    public async Task Closing_without_disarming_lets_it_fire()
    {
        await using var fuse = await FuseWatchdog.StartAsync();
        LinuxWatchdog.Open(fuse.Device, TimeSpan.FromSeconds(1)).Dispose();
        await fuse.FiredAsync();
    }

    [Fact]
    public async Task The_IPMI_driver_takes_a_timeout_and_is_disarmed_although_it_announces_neither()
    {
        await using var fuse = await FuseWatchdog.StartAsync(identity: "IPMI");
        using var watchdog = LinuxWatchdog.Open(fuse.Device, TimeSpan.FromSeconds(11));

        Assert.Equal((11, true, 1), (watchdog.Timeout.TotalSeconds, watchdog.CanDisarm, fuse.Feeds));
        watchdog.Disarm();
    }

    [Fact]
    public async Task A_pretimeout_does_not_fire_the_watchdog_early()
    {
        await using var fuse = await FuseWatchdog.StartAsync(identity: "HPE iLO2+ HW Watchdog Timer");
        var began = Real.Time.GetTimestamp();

        LinuxWatchdog.Open(fuse.Device, TimeSpan.FromSeconds(10)).Dispose();

        await fuse.FiredAsync();
        Assert.InRange(Real.Time.GetElapsedTime(began).TotalSeconds, 10, double.MaxValue);
    }

    [Fact]
    public async Task An_unsupported_timeout_is_rounded_up()
    {
        await using var fuse = await FuseWatchdog.StartAsync();
        using var watchdog = LinuxWatchdog.Open(fuse.Device, TimeSpan.FromSeconds(7));
        Assert.Equal(TimeSpan.FromSeconds(9), watchdog.Timeout);
        watchdog.Disarm();
    }

    [Fact]
    public async Task A_timeout_that_the_driver_does_not_take_is_refused_and_the_watchdog_disarmed()
    {
        await using var fuse = await FuseWatchdog.StartAsync();
        var error = Assert.Throws<IOException>(() => LinuxWatchdog.Open(fuse.Device, TimeSpan.FromSeconds(90)));
        Assert.Contains("timeout of 30 s and does not accept the configured 90 s", error.Message);
        using var again = await fuse.ReopenAsync(TimeSpan.FromSeconds(5));
        again.Disarm();
    }

    [Fact]
    public async Task A_watchdog_that_is_not_there_or_in_use_is_named()
    {
        Assert.Contains("modprobe softdog", Assert.Throws<IOException>(() => LinuxWatchdog.Open("/dev/watchdog-none", TimeSpan.FromSeconds(5))).Message);
        await using var fuse = await FuseWatchdog.StartAsync();
        using var first = LinuxWatchdog.Open(fuse.Device, TimeSpan.FromSeconds(20));
        Assert.Contains($", process {Environment.ProcessId}", WatchdogFacts.HolderOf(fuse.Device), StringComparison.Ordinal);
        Assert.Contains("Does another program hold it", Assert.Throws<IOException>(() => LinuxWatchdog.Open(fuse.Device, TimeSpan.FromSeconds(5))).Message);
        first.Disarm();
        Assert.Null(WatchdogFacts.HolderOf(fuse.Device));
    }

    [Theory]
    [InlineData(10, 11, false, true, "lease")]
    [InlineData(10, 10, true, true, "no-guests")]
    [InlineData(10, 10, false, false, "lease-ended")]
    public void The_watchdog_is_fed_with_a_lease_or_without_guests(long now, long deadline, bool noGuests, bool isFed, string reason) =>
        Assert.Equal(new FeedDecision(isFed, reason), FeedDecision.Of(now, deadline, () => noGuests));

    [Theory]
    [InlineData(11, false, true, true)]
    [InlineData(11, false, false, false)]
    [InlineData(9, true, false, true)]
    [InlineData(9, false, true, false)]
    public void An_old_decision_to_feed_ends_only_with_the_lease_that_it_rests_on(
        long deadline, bool noGuests, bool hasLease, bool stillFeeds) =>
        Assert.Equal(stillFeeds, FeedDecision.Of(10, deadline, () => noGuests).StillFeeds(hasLease));
}
