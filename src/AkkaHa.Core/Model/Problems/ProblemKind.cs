namespace AkkaHa.Core.Model.Problems;

/// <summary>The values are the exit codes of <c>status --check</c>.</summary>
internal enum Severity
{
    Info,
    Warning,
    Critical,
}

/// <summary>What a problem's subject names.</summary>
internal enum ProblemScope
{
    Cluster,
    Node,
    Guest,
    Storage,
    Device,
}

internal sealed record ProblemKind(string Name, Severity Severity, ProblemScope Scope, string Meaning)
{
    /// <summary>Whether the status shows it as the state of the cluster, a node or a guest, and not as a note.</summary>
    public bool IsState { get; init; }

    /// <summary>Whether it occurs briefly in normal operation, and so is listed only once it has lasted.</summary>
    public bool IsDebounced { get; init; }

    public AlertRule Alert { get; init; } = new(AlertRule.Usual);

    /// <summary>Whether its subject is a guest's name. A guest that AkkaHa does not manage has no ID.</summary>
    public bool IsOfUnmanagedGuest { get; init; }

    public bool HasGuestId => Scope == ProblemScope.Guest && !IsOfUnmanagedGuest;
}

/// <summary>When a problem raises an alert.</summary>
/// <param name="After">How long it must last; null for no alert.</param>
/// <param name="Event">The alert's event kind. Problems that earlier versions reported keep theirs.</param>
internal sealed record AlertRule(TimeSpan? After, string Event = AlertRule.Appeared)
{
    public const string Appeared = "problem";
    public const string Cleared = "problem-cleared";

    public static readonly TimeSpan Brief = TimeSpan.FromSeconds(10);
    public static readonly TimeSpan Usual = TimeSpan.FromSeconds(30);

    /// <summary>Two scans of a node's guests, so that what a single scan has caught is not listed.</summary>
    public static readonly TimeSpan Debounce = TimeSpan.FromSeconds(20);

    /// <summary>For what a reboot or an operator's work causes. A server can take this long to boot.</summary>
    public static readonly TimeSpan Planned = TimeSpan.FromMinutes(10);

    public static AlertRule None { get; } = new(After: null);

    /// <summary>Whether the code that finds the problem records its event, so that only the clearing is left.</summary>
    public bool IsSentElsewhere { get; init; }

    /// <summary>The event of a committed entry that announces the problem before <see cref="After"/>.</summary>
    public string? Trigger { get; init; }

    public static AlertRule OwnEvent(string kind) => new(TimeSpan.Zero, kind) { IsSentElsewhere = true };
}
