using System.Collections.Immutable;

namespace AkkaHa.Core.Model.Protection;

/// <summary>What must hold for a guest to be protected, in the order in which a failover needs it.</summary>
internal enum Question
{
    /// <summary>Would HA act at all?</summary>
    Managed,

    /// <summary>Does a quorum survive the failure?</summary>
    Quorum,

    /// <summary>Can its host be proven off?</summary>
    Fencing,

    /// <summary>Can another host start any guest at all?</summary>
    Standby,

    /// <summary>Can such a host start this guest?</summary>
    Start,

    /// <summary>Is there room, also for the other guests that go down with it?</summary>
    Room,

    /// <summary>Would it be the same guest?</summary>
    Identity,
}

/// <summary>From best to worst.</summary>
internal enum ProtectionState
{
    Protected,
    Unknown,
    Unprotected,
}

/// <summary>The answer to one question.</summary>
/// <param name="Reason">The answer as data.</param>
/// <param name="Age">The age of its evidence; null if there is none.</param>
/// <param name="Detail">A text that names hosts, devices or causes; empty if the reason says all.</param>
internal sealed record Answer(Reason Reason, TimeSpan? Age, string Detail = "")
{
    public string Text => Detail.Length > 0 ? Detail : Reason.Meaning;
}

/// <summary>Whether a guest would come back after the loss of its host's zone, with the fence devices there.</summary>
/// <param name="Name">The zone.</param>
/// <param name="Objection">The first of the worst answers; null if it would.</param>
internal sealed record ZoneVerdict(ZoneName Name, Answer? Objection)
{
    public ProtectionState State => Objection?.Reason.State ?? ProtectionState.Protected;
}

/// <summary>Whether a guest would come back after a failure. Every interface shows this, and judges nothing.</summary>
/// <param name="Id">The guest.</param>
/// <param name="Host">Its node; null if it has none.</param>
/// <param name="Answers">One for each question that applies.</param>
internal sealed record GuestVerdict(ResourceId Id, NodeName? Host, ImmutableArray<Answer> Answers)
{
    /// <summary>The node that placement chooses, even if the guest would never get there.</summary>
    public NodeName? Placed { get; init; }

    /// <summary>Null if its host has no zone, and in a plan. It does not count for <see cref="State"/>.</summary>
    public ZoneVerdict? Zone { get; init; }

    /// <summary>The expendable guests that would be shut down for it.</summary>
    public ImmutableList<ResourceId> Displaced { get; init; } = [];

    /// <summary>Whether the operator has chosen to do without a failover, so that its lack is no problem.</summary>
    public bool IsWaived { get; init; }

    /// <summary>The first of the worst answers; null if the guest is protected.</summary>
    public Answer? Objection => First(ProtectionState.Unprotected) ?? First(ProtectionState.Unknown);

    public ProtectionState State => Objection?.Reason.State ?? ProtectionState.Protected;

    /// <summary>Whether it should be protected and is not. A guest that is down has a problem of its own.</summary>
    public bool NeedsAttention => !IsWaived && Objection is { } objection && objection.Reason != Reasons.NotRunning;

    /// <summary>Where it would restart; null if it would not.</summary>
    public NodeName? Target => State == ProtectionState.Unprotected ? null : Placed;

    /// <summary>Why it is not protected; otherwise empty.</summary>
    public string Problem => Objection?.Text ?? "";

    /// <summary>
    /// The limits of a protected guest's verdict: failures that it would not survive, or data that it would lose.
    /// </summary>
    public IEnumerable<Answer> Gaps => Objection is null ? Answers.Where(a => a.Reason.NotCovered is not null) : [];

    public Answer? Gap => Gaps.FirstOrDefault();

    public TimeSpan? OldestEvidence => Answers.Max(answer => answer.Age);

    /// <summary>Why no other node would take it, whatever fencing and quorum do; null if one would.</summary>
    public Answer? Shortage => Answers.Where(answer => answer.Reason.RefusesTarget).MaxBy(a => a.Reason.State);

    /// <summary>The same verdict with only the answers that decide it, since a status has thousands.</summary>
    public GuestVerdict Brief()
    {
        var kept = Gaps.Append(Objection).Append(Answers.MaxBy(answer => answer.Age)).ToList();
        return this with { Answers = Answers.RemoveAll(answer => !kept.Contains(answer)) };
    }

    private Answer? First(ProtectionState state)
    {
        foreach (var answer in Answers)
        {
            if (answer.Reason.State == state)
                return answer;
        }

        return null;
    }
}
