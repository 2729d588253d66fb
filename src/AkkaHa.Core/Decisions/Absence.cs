namespace AkkaHa.Core.Decisions;

/// <summary>How a node went out of the membership, as this CRM's node saw it.</summary>
/// <param name="Since">When it was last a member, on the observer's monotonic clock.</param>
/// <param name="Downed">Whether the split-brain resolver downed it, which needs no further grace.</param>
public sealed record Absence(TimeSpan Since, bool Downed)
{
    /// <summary>When it was missed first, on the same clock; null where it was heard until it went.</summary>
    public TimeSpan? MissedSince { get; init; }

    /// <summary>Whether its fence devices read off when it was downed.</summary>
    public bool IsWithoutPower { get; init; }

    /// <summary>
    /// A member was downed. One whose node answers gave way to its own next incarnation, as after a crash of the daemon; that one has its grace to join.
    /// </summary>
    /// <param name="now">The monotonic time.</param>
    /// <param name="seen">How this node saw it then.</param>
    /// <param name="before">What was known of its absence, as by an observer that has failed since.</param>
    public static Absence OfDowned(TimeSpan now, LastSight seen, Absence? before) =>
        new(now, seen.IsWithoutPower || seen is { IsSuspected: true, Answers: false } || before is { Downed: true })
        {
            MissedSince = seen.MissedSince,
            IsWithoutPower = seen.IsWithoutPower,
        };

    /// <summary>A member was removed.</summary>
    /// <param name="now">The monotonic time.</param>
    /// <param name="seen">How this node saw it then.</param>
    /// <param name="wasDown">Whether it had been downed, and did not leave by itself.</param>
    /// <param name="before">What was known of its absence.</param>
    public static Absence OfRemoved(TimeSpan now, LastSight seen, bool wasDown, Absence? before)
    {
        var absence = before ?? new Absence(now, wasDown && seen.IsSuspected) { MissedSince = seen.MissedSince };
        // The word that it is off may come after the word that it was downed for that.
        return seen.IsWithoutPower ? absence with { Downed = true, IsWithoutPower = true } : absence;
    }
}

/// <summary>How a node saw a member when that went.</summary>
/// <param name="IsSuspected">Whether some member did not hear it.</param>
/// <param name="Answers">Whether its node answered on the network.</param>
/// <param name="IsWithoutPower">Whether its fence devices had just read it off.</param>
/// <param name="MissedSince">Since when it was not heard; null where it was heard until it went.</param>
public readonly record struct LastSight(bool IsSuspected, bool Answers, bool IsWithoutPower, TimeSpan? MissedSince);
