using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Drivers.Embedded;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Tests.Fencing.Watchdog;
using AkkaHa.Devices.Tests.Storage;

namespace AkkaHa.Devices.Tests.Fencing.SelfFence;

/// <summary>Lease expiry with real components: a guest, its disk, the feeder process and a watchdog.</summary>
[Requires("root", "/dev/fuse", "/usr/include/fuse3", "gcc")]
[Collection(RealTimeCollection.Name)]
public sealed class SelfFenceTests : IAsyncLifetime
{
    private static readonly ResourceId Id = ResourceId.Vm(101);
    private static readonly TimeSpan WatchdogTimeout = TimeSpan.FromSeconds(3);

    private FuseWatchdog _watchdog = null!;
    private FaultyDisk _disk = null!;
    private VmHost _vmHost = null!;
    private FeederClient _feeder = null!;

    private string RunDirectory => _watchdog.Folder["run"];

    public async Task InitializeAsync()
    {
        _watchdog = await FuseWatchdog.StartAsync();
        _disk = await FaultyDisk.StartAsync(_watchdog.Folder, "faulty");
        CanaryDisk.Create(_watchdog.Folder["faulty"]);
        _vmHost = new VmHost(new EmbeddedHypervisor(new EmbeddedSettings(Real.Pve1, RunDirectory, Program.Command("embedded-guest")), Real.Time), Real.Time);
        _feeder = new FeederClient(
            new FeederSettings(_watchdog.Device, WatchdogTimeout, _watchdog.Folder.Path, RunDirectory), Program.Command("watchdog-feeder"), Real.Time);
        await _feeder.EnsureRunningAsync();
    }

    public async Task DisposeAsync()
    {
        _disk.Hang(false);
        await _vmHost.CloseGateAsync("the test is over", Real.Patience);
        await Real.EventuallyAsync<string?>(async () => _watchdog.HasFired ? null : await _feeder.DisarmAsync(), problem => problem is null, "the disarming");
        foreach (var left in ProcessStat.ReadAll().Where(p => !p.IsDead && CommandOf(p.Id).Contains(_watchdog.Device, StringComparison.Ordinal)))
            await (WatchedProcess.Open(left.Id)?.KillAndWaitAsync(Real.Patience, Real.Time) ?? Task.FromResult(true));
        await _vmHost.DisposeAsync();
        await _disk.DisposeAsync();
        await _watchdog.DisposeAsync();
    }

    [Fact]
    public async Task When_no_voter_is_reached_the_guests_die_after_the_lease_and_before_the_watchdog_fires()
    {
        using var guard = Guard();
        var (guest, end) = await RunAsync(guard);

        await guest.Exited;

        Assert.True(HostClock.BootTime() >= end, "the guest was killed while its lease was valid");
        await _watchdog.FedAsync(times: 7);
        Assert.False(_watchdog.HasFired);
    }

    [Fact]
    public async Task Only_a_feeder_without_a_previous_lease_accepts_the_restart_lease_of_a_daemon()
    {
        var until = HostClock.BootTime() + TimeSpan.FromMinutes(5);

        await _feeder.InheritAsync(until);
        await _feeder.InheritAsync(until + TimeSpan.FromMinutes(1));

        Assert.Equal(until.Ticks * TimeSpan.NanosecondsPerTick, (await _feeder.TryStatusAsync())!.DeadlineNanos);
        Assert.False(await _feeder.SendDeadlineAsync(until.Ticks * TimeSpan.NanosecondsPerTick), "its limit holds again");
    }

    [Fact]
    public async Task A_guest_blocked_in_the_kernel_by_its_storage_is_dead_only_when_the_watchdog_fires()
    {
        using var guard = Guard();
        var (guest, end) = await RunAsync(guard);
        _disk.Hang(true);
        await Real.EventuallyAsync(HostClock.BootTime, now => now >= end, "the end of the lease");
        var feeds = _watchdog.Feeds;
        Assert.False(_watchdog.HasFired);

        await _watchdog.FiredAsync();

        Assert.False(guest.HasExited, "a thread of it still waits for its write");
        // The voters' bound allows for one feed that was under way when the lease ended.
        Assert.InRange(_watchdog.Feeds - feeds, 0, 1);
    }

    private LeaseGuard Guard() => new(
        new Boot(Real.Pve1, new BootId("b")), new LeaseTerms(TimeSpan.FromSeconds(10), WatchdogTimeout, IsArmed: true), _vmHost,
        new LeaseFile(RunDirectory), _feeder, HostClock.BootTime, Real.Time, _ => { });

    /// <summary>A guest that writes, under a lease that nobody renews.</summary>
    private async Task<(WatchedProcess Guest, TimeSpan End)> RunAsync(LeaseGuard guard)
    {
        // A guard that finds no lease closes the gate first.
        var end = TimeSpan.Zero;
        await Real.EventuallyAsync<string?>(async () => await guard.HoldAsync(end = HostClock.BootTime() + TimeSpan.FromSeconds(8)), problem => problem is null, "the open gate");
        var definition = new VmDefinition(Id, Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0101"), [new VmDisk(_disk.Path) { Bus = DiskBus.Ide }]) { MemoryMib = 16 };
        var started = await _vmHost.StartAsync(definition, Real.Token(5));
        Assert.True(started.Verdict == StartVerdict.Started, started.Detail);
        await Real.EventuallyAsync(() => CanaryDisk.Read(_watchdog.Folder["faulty"]), report => report.State?.Counter > 2, "the guest's writing");
        return (WatchedProcess.Open(started.Guest!.ProcessId)!, end);
    }

    private static string CommandOf(int pid)
    {
        try
        {
            return File.ReadAllText($"/proc/{pid}/cmdline");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
