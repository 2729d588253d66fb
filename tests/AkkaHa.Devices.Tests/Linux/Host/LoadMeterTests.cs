using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Tests.Linux.Host;

public sealed class LoadMeterTests
{
    [Fact]
    public async Task A_busy_process_is_measured_and_a_missing_one_is_skipped()
    {
        var meter = new LoadMeter(new("pve1"), TimeProvider.System);
        RunningGuest[] guests =
            [new("vm-1", Guid.Empty, Environment.ProcessId, RunState.Running), new("vm-2", Guid.Empty, 0, RunState.Running)];
        Assert.Null(meter.Measure(guests));
        for (var until = Environment.CpuUsage.TotalTime + TimeSpan.FromSeconds(0.3); Environment.CpuUsage.TotalTime < until;)
            Thread.SpinWait(1000);

        var load = await meter.MeasureAsync(guests);

        var guest = Assert.Single(load!.Guests).Value;
        Assert.InRange(guest.Cpus, 0.001, load.Used.Cpus * 2);
        Assert.InRange(guest.MemoryMib * 1024 * 1024 / Environment.WorkingSet, 0.5, 2);
        Assert.Equal(HostFacts.MemoryMib(), (int)load.Capacity.MemoryMib);
    }
}
