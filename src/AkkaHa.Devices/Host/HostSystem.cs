using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Host;

/// <summary>
/// The clocks, processes and files of a host. The VM host reaches them only through this, because the simulation runs
/// it on a machine that does not exist.
/// </summary>
internal sealed record HostSystem(
    TimeProvider Time, Func<TimeSpan> BootTime, IProcessTable Processes, IHostDisks Disks, ITraitFile? Known)
{
    /// <summary>The host on which this process runs.</summary>
    public static HostSystem Of(TimeProvider time, ITraitFile? known) =>
        new(time, HostClock.BootTime, new CopyScanner(time), new HostDisks(time), known);
}
