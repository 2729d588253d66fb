using AkkaHa.Core.Model;

namespace AkkaHa.Core.Node;

/// <summary>
/// Decides when a driver's next trial start is due. Each one shows in the platform's logs and hooks, so it is repeated
/// only if the host has changed, and otherwise seldom.
/// </summary>
internal sealed record TrialHistory(string Driver)
{
    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LastRetry = TimeSpan.FromMinutes(5);

    /// <summary>What the cheap checks found at the last trial; null before the first.</summary>
    public string? Conditions { get; private init; }

    private TimeSpan? PassedAt { get; init; }

    private TimeSpan TriedAt { get; init; }

    private TimeSpan Pause { get; init; }

    private string? Failure { get; init; }

    public bool IsDue(string conditions, TimeSpan now) => conditions != Conditions || now - TriedAt >= Pause;

    /// <param name="conditions">What the cheap checks found before the trial.</param>
    /// <param name="failure">Why it has failed; null if it has passed.</param>
    /// <param name="now">The monotonic time.</param>
    public TrialHistory After(string conditions, string? failure, TimeSpan now) => this with
    {
        Conditions = conditions,
        TriedAt = now,
        Failure = failure,
        PassedAt = failure is null ? now : PassedAt,
        Pause = failure is null ? StartProof.Interval
            : Failure is null || conditions != Conditions ? FirstRetry
            : TimeSpan.FromTicks(Math.Min(2 * Pause.Ticks, LastRetry.Ticks)),
    };

    public StartProof Proof(TimeSpan now) => new(Driver, StandbyStatus.Rounded(now - PassedAt), Failure);
}
