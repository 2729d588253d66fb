using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Host.Migration;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>Applies a <see cref="MigrationTuner"/> to a domain that libvirt is migrating.</summary>
internal sealed class LibvirtTuning(LibvirtApi libvirt, Guid uuid, MigrationTuner tuner)
{
    private TimeSpan? _applied;

    /// <summary>Reads the job and adjusts its downtime. Returns null while libvirt reports no progress.</summary>
    public async Task<MigrationProgress?> StepAsync(TimeSpan elapsed)
    {
        var job = (await libvirt.JobAsync(uuid).ConfigureAwait(false)).Value;
        if (job?["memory_total"] is not { } total || job["memory_remaining"] is not { } remaining)
            return null;
        var read = new MigrationProgress(job["memory_processed"] ?? 0, remaining, total)
        {
            Pass = job["memory_iteration"] ?? 0,
            ThrottlePercent = job["auto_converge_throttle"] ?? 0,
        };
        var progress = tuner.Observe(read, elapsed);
        if (progress.RaisedDowntime is { } downtime && downtime != _applied
            && await libvirt.SetMaxDowntimeAsync(uuid, downtime).ConfigureAwait(false) is { Problem: null })
            _applied = downtime;
        return progress;
    }
}
