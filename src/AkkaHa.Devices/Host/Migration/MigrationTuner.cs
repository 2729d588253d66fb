using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Host.Migration;

/// <summary>Decides, for one migration of any driver, when to allow more downtime and when to abort.</summary>
internal sealed class MigrationTuner(ResourceId id, MigrationLimits limits)
{
    // Ordinary guests converge sooner, and auto-converge needs a few passes to start.
    private const int FirstRaisingPass = 5;

    private static readonly TimeSpan _raiseInterval = TimeSpan.FromSeconds(5);

    private TimeSpan _raisedAt;
    private long _raisedInPass = FirstRaisingPass - 1;
    private MigrationProgress? _progress;

    public TimeSpan Downtime { get; private set; } = limits.Downtime;

    /// <summary>Takes the hypervisor's progress, which may raise <see cref="Downtime"/>.</summary>
    /// <returns>The progress to report.</returns>
    public MigrationProgress Observe(MigrationProgress progress, TimeSpan elapsed)
    {
        var isStepDue = progress.Pass > _raisedInPass && elapsed - _raisedAt >= _raiseInterval;
        // The passes of a large guest are too long to go through all steps.
        var isLate = progress.Pass > 1 && elapsed >= limits.Timeout / 2;
        if (limits.MaxDowntime is { } max && Downtime < max && (isStepDue || isLate))
        {
            Downtime = isLate || Downtime * 2 > max ? max : Downtime * 2;
            (_raisedAt, _raisedInPass) = (elapsed, progress.Pass);
        }

        return _progress = progress with { RaisedDowntime = Downtime > limits.Downtime ? Downtime : null };
    }

    /// <summary>Why the migration must be cancelled, without a full stop; null while it may go on.</summary>
    public string? ReasonToAbort(TimeSpan elapsed)
    {
        if (limits.Deadline is { HasExpired: true })
            return "its host is shutting down and cannot wait any longer";
        if (elapsed <= limits.Timeout)
            return null;
        var setting = _progress is { Pass: > 2 } ? "max-downtime" : "timeout";
        var seconds = limits.Timeout.TotalSeconds;
        return FormattableString.Invariant($"it did not reach the switch-over within {seconds:0.#} s")
            + (_progress?.Tuning is { } tuning ? $" ({tuning})" : "")
            + $". Raise akkaha.hypervisor.migration.{setting}, or restart it elsewhere: akkaha relocate {id} NODE";
    }
}
