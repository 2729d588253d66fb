using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Storage;

/// <summary>
/// Adds a <see cref="RecordCheck"/> to a probe until the check has passed: after each start of the daemon, and after an
/// outage, which may end with another mount or server.
/// </summary>
internal sealed class RecordCheckingProbe(IStorageProbe probe, RecordCheck check) : IStorageProbe
{
    private bool _isDue = true;

    public StorageDefinition Storage => probe.Storage;

    public StorageDefinition Keeper => check.Keeper;

    public async Task<ProbeResult> ProbeAsync(TimeSpan deadline, CancellationToken cancellationToken = default)
    {
        var result = await probe.ProbeAsync(deadline, cancellationToken).ConfigureAwait(false);
        _isDue |= !result.Succeeded;
        if (!result.Succeeded || !_isDue)
            return result;
        var problem = await check.ProblemAsync(deadline, cancellationToken).ConfigureAwait(false);
        _isDue = problem is not null;
        return result with { RecordProblem = problem };
    }
}
