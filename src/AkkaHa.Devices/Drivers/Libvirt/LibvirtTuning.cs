using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Migration;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>Applies a <see cref="MigrationTuner"/> to a domain that libvirt is migrating.</summary>
internal sealed class LibvirtTuning(Virsh virsh, Guid uuid, MigrationTuner tuner, TimeSpan timeout)
{
    private TimeSpan? _applied;

    /// <summary>Reads the job and adjusts its downtime. Returns null while libvirt reports no progress.</summary>
    public async Task<MigrationProgress?> StepAsync(TimeSpan elapsed)
    {
        var job = await RunAsync("domjobinfo", "--rawstats").ConfigureAwait(false);
        if (Stat("memory_total") is not { } total || Stat("memory_remaining") is not { } remaining)
            return null;
        var read = new MigrationProgress(Stat("memory_processed") ?? 0, remaining, total)
        {
            Pass = Stat("memory_iteration") ?? 0,
            ThrottlePercent = Stat("auto_converge_throttle") ?? 0,
        };
        var progress = tuner.Observe(read, elapsed);
        if (progress.RaisedDowntime is { } downtime && downtime != _applied)
        {
            var milliseconds = ((long)downtime.TotalMilliseconds).ToString(CultureInfo.InvariantCulture);
            if ((await RunAsync("migrate-setmaxdowntime", milliseconds).ConfigureAwait(false)).Problem is null)
                _applied = downtime;
        }

        return progress;

        long? Stat(string name) => LibvirtMigration.Number(job.Output, name);
    }

    private Task<VirshAnswer> RunAsync(string command, string argument) =>
        virsh.RunAsync(timeout, CancellationToken.None, command, $"{uuid}", argument);
}
