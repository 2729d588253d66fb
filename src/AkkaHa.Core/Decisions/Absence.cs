using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions;

/// <summary>How a node dropped out of the membership, as observed by the CRM's node.</summary>
/// <param name="Since">When it was last a member, on the observer's monotonic clock.</param>
/// <param name="Downed">Whether the split-brain resolver downed it, which needs no further grace.</param>
internal sealed record Absence(TimeSpan Since, bool Downed)
{
    /// <summary>When it became unreachable, on the same clock; null if it was reachable to the end.</summary>
    public TimeSpan? MissedSince { get; init; }

    /// <summary>Its last heartbeat, on the same clock; null if unknown.</summary>
    public TimeSpan? HeardAt { get; init; }

    /// <summary>Whether its fence devices read off when it was downed.</summary>
    public bool IsWithoutPower { get; init; }

    /// <summary>What was observed of a node that was downed.</summary>
    internal string Describe(NodeName node) =>
        $"{node} stopped answering{(IsWithoutPower ? ", and its fence device reads off" : "")}";

    /// <summary>
    /// The absence of a member that was downed. If its node responds, the member only made way for its next
    /// incarnation, as after a daemon crash, and that incarnation gets the grace period to join.
    /// </summary>
    /// <param name="now">The monotonic time.</param>
    /// <param name="seen">The member's last observed status.</param>
    /// <param name="before">The absence recorded earlier, for example by an observer that has since failed.</param>
    public static Absence OfDowned(TimeSpan now, LastSight seen, Absence? before) =>
        new(now, seen.IsWithoutPower || seen is { IsSuspected: true, Answers: false } || before is { Downed: true })
        {
            MissedSince = seen.MissedSince,
            IsWithoutPower = seen.IsWithoutPower,
        };

    /// <summary>The absence of a member that was removed.</summary>
    /// <param name="now">The monotonic time.</param>
    /// <param name="seen">The member's last observed status.</param>
    /// <param name="wasDown">True if it was downed, false if it left.</param>
    /// <param name="before">The absence recorded earlier.</param>
    public static Absence OfRemoved(TimeSpan now, LastSight seen, bool wasDown, Absence? before)
    {
        var absence = before ?? new Absence(now, wasDown && seen.IsSuspected) { MissedSince = seen.MissedSince };
        // The power reading may arrive after the downing that it caused.
        return seen.IsWithoutPower ? absence with { Downed = true, IsWithoutPower = true } : absence;
    }
}

/// <summary>A member's observed status when it dropped out of the membership.</summary>
/// <param name="IsSuspected">Whether some member could not reach it.</param>
/// <param name="Answers">Whether its node responded on the network.</param>
/// <param name="IsWithoutPower">Whether its fence devices had just read off.</param>
/// <param name="MissedSince">When it became unreachable; null if it was reachable to the end.</param>
internal readonly record struct LastSight(bool IsSuspected, bool Answers, bool IsWithoutPower, TimeSpan? MissedSince);
