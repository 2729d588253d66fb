using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.Outages;

internal enum OutageCause
{
    /// <summary>The node was declared lost.</summary>
    Lost,

    /// <summary>The node came back with a new boot before it could be declared lost.</summary>
    Rebooted,

    /// <summary>The running node was switched off by order.</summary>
    PoweredOff,

    /// <summary>One guest has exited without an order.</summary>
    Crashed,

    /// <summary>One guest was killed because its node had lost its storage.</summary>
    Storage,
}

internal enum GuestOutcome
{
    Waiting,
    Recovered,

    /// <summary>Its process was never down: the node came back, or the kill was withdrawn.</summary>
    KeptRunning,

    /// <summary>An operator has stopped, ignored or removed it meanwhile.</summary>
    Dismissed,
}

/// <summary>The stages of an outage that are reported to operators, in order.</summary>
internal enum OutageStage
{
    None,
    Begun,

    /// <summary>The recovery makes no progress.</summary>
    Stalled,
    Ended,
}

internal sealed record OutageProof(ProofKind Kind, string By, DateTimeOffset At);

internal sealed record OutageGuest(ResourceId Id, string Name)
{
    public GuestOutcome State { get; init; }

    public NodeName? To { get; init; }

    public DateTimeOffset? RunsAt { get; init; }

    public bool IsWaiting => State == GuestOutcome.Waiting;

    public bool Runs => State is GuestOutcome.Recovered or GuestOutcome.KeptRunning;
}

/// <summary>The record of one failure, from its beginning until no guest waits and its node is back.</summary>
/// <param name="Id">The log entry that began it.</param>
/// <param name="Cause">What failed.</param>
/// <param name="Node">The node that failed, or on which the guest did.</param>
/// <param name="BeganAt">The last sign of life or, if that is unknown, when the failure was detected.</param>
internal sealed record Outage(long Id, OutageCause Cause, NodeName Node, DateTimeOffset BeganAt)
{
    public DateTimeOffset DetectedAt { get; init; } = BeganAt;

    /// <summary>The boot on which the guests ran.</summary>
    public Boot? Boot { get; init; }

    public string Reason { get; init; } = "";

    /// <summary>The drill that caused it.</summary>
    public long? Drill { get; init; }

    public OutageProof? Proof { get; init; }

    /// <summary>When the last guest stopped waiting or, without guests, when the node did.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>When the node was admitted again, or removed from the cluster.</summary>
    public DateTimeOffset? BackAt { get; init; }

    /// <summary>The guests that it took down. Each waits in one outage at most: the first.</summary>
    public ImmutableSortedDictionary<ResourceId, OutageGuest> Guests { get; init; } =
        ImmutableSortedDictionary<ResourceId, OutageGuest>.Empty;

    /// <summary>Whether it raises no alerts: an operator ordered it, or another alert covers it.</summary>
    public bool IsQuiet { get; init; }

    public OutageStage Alerted { get; init; }

    public bool IsOfNode => Cause is OutageCause.Lost or OutageCause.Rebooted or OutageCause.PoweredOff;

    public string Subject => IsOfNode ? Node.Value : $"{Guests.Keys.First()}";

    public bool IsOpen => EndedAt is null;

    public bool IsNodeAway => IsOfNode && BackAt is null;

    public bool IsCurrent => IsOpen || IsNodeAway;

    public bool OwesAlert => !IsQuiet && Alerted != OutageStage.Ended;

    public bool Awaits(ResourceId guest) => Guests.GetValueOrDefault(guest) is { IsWaiting: true };
}
