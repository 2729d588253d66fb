namespace AkkaHa.Core.Membership;

/// <summary>The times of the <c>vote-majority</c> resolver. All are monotonic durations.</summary>
/// <param name="StableAfter">How long a link must not have changed before anything rests on it.</param>
/// <param name="ReportTtl">How long a member's report counts. It must outlast what the failure detector tolerates, right before the next one was due: a member that does not report is cut off.</param>
/// <param name="ConfirmationTtl">How long a voter is bound to the set that it confirmed. The proposer acts within half of it.</param>
public sealed record ResolverSettings(TimeSpan StableAfter, TimeSpan ReportTtl, TimeSpan ConfirmationTtl)
{
    /// <summary>How often a member looks, reports and proposes.</summary>
    public static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>How often a member reports again what it has said already, while all is well.</summary>
    public static readonly TimeSpan RepeatInterval = TickInterval * 5;

    /// <summary>The defaults.</summary>
    public static ResolverSettings Default { get; } = Of(TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(2.5));

    /// <summary>A link that keeps changing for longer than this counts as cut.</summary>
    public TimeSpan CutAfter => StableAfter * 3;

    /// <summary>A link that is silent for longer than this counts as cut although both its ends are known to live.</summary>
    public TimeSpan LoneCutAfter => StableAfter * 4;

    /// <summary>For so long after a member has joined none of its links counts as cut, unless its power reads off.</summary>
    internal TimeSpan JoinGrace { get; init; }

    /// <summary>The settings that follow from the two that people choose.</summary>
    /// <param name="stableAfter">How long a link must not have changed.</param>
    /// <param name="tolerance">How long the failure detector tolerates silence.</param>
    public static ResolverSettings Of(TimeSpan stableAfter, TimeSpan tolerance) =>
        new(stableAfter, tolerance + RepeatInterval + (TickInterval * 2), stableAfter > TickInterval * 5 ? stableAfter : TickInterval * 5);
}
