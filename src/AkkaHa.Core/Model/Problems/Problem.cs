namespace AkkaHa.Core.Model.Problems;

/// <summary>Something that keeps a guest from serving or from failing over, or soon will.</summary>
internal sealed record Problem(ProblemKind Kind, string Subject, string Text)
{
    public const string WholeCluster = "cluster";

    /// <summary>The node on which a guest or storage has it, or for which a fence device fails.</summary>
    public NodeName? Node { get; init; }

    public Remedy? Remedy { get; init; }

    public Remedy? Alternative { get; init; }

    /// <summary>When a CRM first saw it; null if none has yet.</summary>
    public DateTimeOffset? Since { get; init; }

    public DateTimeOffset? MutedUntil { get; init; }

    /// <summary>How long it must last to raise an alert; null for no alert.</summary>
    public TimeSpan? AlertAfter { get; init; } = Kind.Alert.After;

    public ProblemKey Key => new(Kind.Name, Subject);

    public bool NeedsAttention => MutedUntil is null && Kind.Severity != Severity.Info;
}

/// <summary>Identifies a problem while its text changes, and across the nodes that report it.</summary>
internal sealed record ProblemKey(string Kind, string Subject);

/// <summary>A suggested command, with its purpose.</summary>
internal sealed record Remedy(string Command, string Why);

/// <summary>The part of a problem that is passed to the next CRM, so that it does not repeat the alert.</summary>
internal sealed record TrackedProblem(ProblemKey Key, DateTimeOffset Since, bool IsAnnounced);

/// <summary>Silences a kind of problem for a time. An empty subject stands for all.</summary>
internal sealed record Mute(string Kind, string Subject, DateTimeOffset Until)
{
    public bool Covers(ProblemKey problem) => Kind == problem.Kind && (Subject == "" || Subject == problem.Subject);
}
