namespace AkkaHa.Client;

/// <summary>A request to rehearse the failover of guests with throwaway copies.</summary>
/// <param name="Guest">The guest's id; null for all guests that should run.</param>
/// <param name="Boot">Whether the copies boot from a view of the real disks, instead of staying paused.</param>
/// <param name="On">The node for the copies; null for each guest's failover target.</param>
/// <param name="TimeoutSeconds">How long a copy may take to boot.</param>
/// <param name="RtoSeconds">The longest acceptable recovery time; null for each guest's own RTO.</param>
public sealed record NewRehearsal(
    string? Guest = null, bool Boot = false, string? On = null, double TimeoutSeconds = 300, double? RtoSeconds = null);

/// <summary>A recurring rehearsal.</summary>
/// <param name="Rehearsal">What is rehearsed.</param>
/// <param name="Cron">When, as a cron expression in UTC.</param>
/// <param name="WindowSeconds">How long a due rehearsal may wait for a healthy cluster.</param>
public sealed record RehearsalTimes(NewRehearsal Rehearsal, string Cron, double WindowSeconds = 7200);

/// <summary>A recurring rehearsal and its state.</summary>
/// <param name="Times">The schedule.</param>
/// <param name="Next">When it is due.</param>
/// <param name="Skipped">Why its last run was skipped; null if it was not.</param>
public sealed record ScheduledRehearsal(RehearsalTimes Times, DateTimeOffset? Next, string? Skipped);

/// <summary>The report of a run of rehearsals.</summary>
/// <param name="Id">The log index at which it began.</param>
/// <param name="Date">When it began.</param>
/// <param name="Tester">Who began it.</param>
/// <param name="Request">What was asked for.</param>
/// <param name="Result">OPEN, PASS, FAIL, or INCOMPLETE if a guest was not rehearsed or not verified.</param>
/// <param name="Guests">The guests that are done.</param>
/// <param name="Pending">The ids of the others. The first one is being rehearsed.</param>
public sealed record RehearsalReport(
    long Id, DateTimeOffset Date, string Tester, NewRehearsal Request, string Result,
    IReadOnlyList<GuestRehearsal> Guests, IReadOnlyList<string> Pending);

/// <summary>A guest's rehearsal, and the recovery time that it predicts.</summary>
/// <param name="Id">The guest.</param>
/// <param name="Name">Its name; may be empty.</param>
/// <param name="Result">passed, failed, not-verified or not-rehearsed.</param>
/// <param name="Detail">The reason for the result, and what the copy lacked; may be empty.</param>
public sealed record GuestRehearsal(string Id, string Name, string Result, string Detail)
{
    /// <summary>The id of its report; null if it was never rehearsed.</summary>
    public long? Rehearsal { get; init; }

    /// <summary>When it was rehearsed.</summary>
    public DateTimeOffset? Date { get; init; }

    /// <summary>The node of the copy.</summary>
    public string? Target { get; init; }

    /// <summary>From a power cut until the node is fenced; null if no power-off drill has timed it.</summary>
    public double? FenceSeconds { get; init; }

    /// <summary>How long the target took to create the copy.</summary>
    public double? StartSeconds { get; init; }

    /// <summary>How long the copy's guest agent then took to answer; null if that was not timed.</summary>
    public double? BootSeconds { get; init; }

    /// <summary>The sum of those three, and only a lower bound if one is null. Null after a failure.</summary>
    public double? RecoverySeconds { get; init; }

    /// <summary>The recovery time objective that applies.</summary>
    public double? RtoSeconds { get; init; }

    /// <summary>Whether the recovery time is longer than that.</summary>
    public bool MissesRto { get; init; }

    /// <summary>Whether the guest's hardware has changed since. Always false within a report.</summary>
    public bool Outdated { get; init; }

    /// <summary>Whether the target has a screenshot of the copy's console.</summary>
    public bool HasScreenshot { get; init; }
}

/// <summary>The console of a rehearsal's copy.</summary>
/// <param name="Png">The image; base64 in JSON.</param>
public sealed record Screenshot(ReadOnlyMemory<byte> Png);
