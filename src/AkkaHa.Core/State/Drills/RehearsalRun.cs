using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;

namespace AkkaHa.Core.State.Drills;

/// <summary>What to rehearse.</summary>
/// <param name="Guest">Null for all guests that should run.</param>
/// <param name="Boots">Whether the copies boot, instead of staying paused.</param>
internal sealed record RehearsalRequest(ResourceId? Guest, bool Boots)
{
    public static readonly TimeSpan DefaultBootTimeout = TimeSpan.FromMinutes(5);

    /// <summary>The node for the copies; null for each guest's failover target.</summary>
    public NodeName? On { get; init; }

    public TimeSpan BootTimeout { get; init; } = DefaultBootTimeout;

    /// <summary>Replaces each guest's own RTO in the report.</summary>
    public TimeSpan? Rto { get; init; }

    public string Subject => Guest?.ToString() ?? "all guests";
}

/// <summary>The rehearsal of one guest. The node is null if none could take the copy.</summary>
internal sealed record RehearsalResult(ResourceId Guest, NodeName? Node, DateTimeOffset At, RehearsalOutcome Outcome)
{
    /// <summary>The log index of its run.</summary>
    public long Run { get; init; }

    public string Name { get; init; } = "";

    /// <summary>Identifies the definition that was rehearsed.</summary>
    public string Fingerprint { get; init; } = "";

    /// <summary>How long the cluster takes to detect a power cut and fence; null if no drill has timed it.</summary>
    public TimeSpan? Fencing { get; init; }

    /// <summary>The platform's own wait, which overlaps the fencing. It is not stored.</summary>
    public TimeSpan HandOverDelay { get; init; }

    public TimeSpan? Rto { get; init; }

    public bool HasFailed => Outcome.Verdict == RehearsalVerdict.Failed;

    /// <summary>The sum of the parts that were timed; null if the guest would not recover.</summary>
    public TimeSpan? RecoveryTime =>
        HasFailed ? null : Outcome.Start + Outcome.Boot.GetValueOrDefault() + (Fencing ?? HandOverDelay);

    public bool MissesRto => RecoveryTime > Rto;
}

/// <summary>Rehearses guests one at a time, and is their report afterwards.</summary>
/// <param name="Index">The log entry that began it.</param>
/// <param name="Epoch">The epoch of the CRM that drives it.</param>
/// <param name="Begin">The command of that entry.</param>
internal sealed record RehearsalRun(long Index, Epoch Epoch, BeginRehearsal Begin)
{
    /// <summary>The guests that have no result yet. The first one is being rehearsed.</summary>
    public ImmutableList<ResourceId> Pending { get; init; } = [];

    public ImmutableList<RehearsalResult> Results { get; init; } = [];

    public bool IsOpen => !Pending.IsEmpty;

    public bool HasFailed => Results.Exists(result => result.HasFailed || result.MissesRto);

    public bool HasPassed =>
        !IsOpen && !HasFailed && Results.TrueForAll(result => result.Outcome.Verdict == RehearsalVerdict.Passed);
}

/// <summary>A recurring rehearsal. Its times work as those of a <see cref="DrillSchedule"/>.</summary>
internal sealed record RehearsalSchedule(RehearsalRequest Request, string Cron, TimeSpan Window)
{
    public DateTimeOffset After { get; init; } = DateTimeOffset.UnixEpoch;

    public string? Skipped { get; init; }
}
