namespace AkkaHa.Core.Membership;

/// <summary>The timing of the <c>vote-majority</c> resolver. All values are monotonic durations.</summary>
/// <param name="StableAfter">How long a link must be stable before a decision may depend on it.</param>
/// <param name="ReportTtl">
/// How long a member's report is valid; a member without one is cut off. It must outlast the failure detector's
/// tolerance, even if the silence begins just before the next report is due.
/// </param>
/// <param name="ConfirmationTtl">How long a confirmation binds a voter. The proposer acts within half of it.</param>
internal sealed record ResolverSettings(TimeSpan StableAfter, TimeSpan ReportTtl, TimeSpan ConfirmationTtl)
{
    /// <summary>How often a member checks its links, reports and proposes.</summary>
    public static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>How often a member repeats an unchanged report while all is well.</summary>
    public static readonly TimeSpan RepeatInterval = TickInterval * 5;

    /// <summary>How much longer than its TTL a confirmation may bind a voter on slow links.</summary>
    public static readonly TimeSpan MaxExtension = TimeSpan.FromSeconds(6);

    /// <summary>The defaults.</summary>
    public static ResolverSettings Default { get; } = Of(TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(2.5));

    /// <summary>A link that keeps changing for longer than this counts as cut.</summary>
    public TimeSpan CutAfter => StableAfter * 3;

    /// <summary>
    /// A link that is silent for longer than this counts as cut, even if both ends are known to be alive.
    /// </summary>
    public TimeSpan LoneCutAfter => StableAfter * 4;

    /// <summary>
    /// For this long after a member has joined, none of its links counts as cut, unless its power reads off.
    /// </summary>
    internal TimeSpan JoinGrace { get; init; }

    /// <summary>At most 15 s: until a hung member is downed, no other node can take over as the CRM.</summary>
    internal static TimeSpan JoinGraceFor(TimeSpan silentGrace) =>
        TimeSpan.FromSeconds(Math.Min(silentGrace.TotalSeconds, 15));

    /// <summary>Derives the settings from the two values that operators configure.</summary>
    /// <param name="stableAfter">How long a link must be stable.</param>
    /// <param name="tolerance">How long the failure detector tolerates silence.</param>
    public static ResolverSettings Of(TimeSpan stableAfter, TimeSpan tolerance) =>
        new(
            stableAfter,
            tolerance + RepeatInterval + (TickInterval * 2),
            stableAfter > TickInterval * 5 ? stableAfter : TickInterval * 5);
}
