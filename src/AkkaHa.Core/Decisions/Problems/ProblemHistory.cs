using System.Collections.Immutable;
using AkkaHa.Core.Model.Problems;

namespace AkkaHa.Core.Decisions.Problems;

internal sealed record ProblemAlert(string Event, string Subject, string Text)
{
    /// <inheritdoc cref="OwedAlert.Key" />
    public required string Key { get; init; }

    public Severity Severity { get; init; }
}

/// <summary>Tracks how long problems last. Each gets one alert when it appears, and one when it clears.</summary>
internal sealed record ProblemHistory
{
    public static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);

    /// <summary>How long a problem must stay away to have cleared, so that flapping raises one alert.</summary>
    public static readonly TimeSpan ClearAfter = TimeSpan.FromSeconds(15);

    // More problems of one kind in one poll have a common cause, and share an alert.
    private const int MaxSeparateAlerts = 3;
    private const int MaxNamedSubjects = 20;

    // Bounds the size of a message.
    private const int MaxShared = 1000;

    /// <summary>The times are monotonic. <c>AlertFrom</c> is when the present delay of the alert began.</summary>
    private sealed record Entry(TrackedProblem Shared, TimeSpan SeenAt)
    {
        public TimeSpan? PresentSince { get; init; }

        public TimeSpan AlertFrom { get; init; }

        public Problem? Last { get; init; }

        public bool HasLasted => Shared.IsAnnounced || SeenAt - PresentSince >= AlertRule.Debounce;
    }

    public ImmutableList<TrackedProblem> Tracked =>
    [
        .. Entries.Values.Select(entry => entry.Shared)
            .OrderBy(problem => !problem.IsAnnounced).ThenBy(problem => $"{problem.Key}", StringComparer.Ordinal)
            .Take(MaxShared),
    ];

    private ImmutableDictionary<ProblemKey, Entry> Entries { get; init; } = ImmutableDictionary<ProblemKey, Entry>.Empty;

    public static ProblemHistory Inherit(IEnumerable<TrackedProblem> announced, TimeSpan now) => new()
    {
        Entries = announced.ToImmutableDictionary(problem => problem.Key, problem => new Entry(problem, now)),
    };

    /// <summary>Whether a problem that is present now belongs in the list.</summary>
    public bool IsListed(Problem problem) =>
        !problem.Kind.IsDebounced || Entries.GetValueOrDefault(problem.Key) is { HasLasted: true }
        || ContinuesOutage(problem);

    /// <summary>The subjects whose problem has lasted, and has not cleared yet.</summary>
    public IEnumerable<string> Lasting(ProblemKind kind) =>
        Entries.Where(each => each.Key.Kind == kind.Name && each.Value.HasLasted).Select(each => each.Key.Subject);

    /// <summary>Notes an event that has announced a problem, so that it gets no second alert.</summary>
    public ProblemHistory WithEvent(string eventKind, string subject, Observations seen)
    {
        if (ProblemKinds.All.FirstOrDefault(kind => kind.Alert.Trigger == eventKind) is not { } announced)
            return this;
        var key = new ProblemKey(announced.Name, subject);
        return this with { Entries = Entries.SetItem(key, Announced(EntryOf(key, seen) with { SeenAt = seen.Now })) };
    }

    public (ProblemHistory Next, ImmutableList<ProblemAlert> Alerts) Poll(IEnumerable<Problem> problems, Observations seen)
    {
        var next = ImmutableDictionary.CreateBuilder<ProblemKey, Entry>();
        List<(string Kind, ProblemAlert Alert)> alerts = [];
        foreach (var problem in problems.OrderBy(problem => problem.AlertAfter is null).DistinctBy(problem => problem.Key))
        {
            var entry = Present(EntryOf(problem.Key, seen), problem, seen.Now);
            if (!entry.HasLasted && ContinuesOutage(problem))
                entry = entry with { PresentSince = seen.Now - AlertRule.Debounce };
            var isDue = !entry.Shared.IsAnnounced && problem.NeedsAttention
                && seen.Now - entry.AlertFrom >= problem.AlertAfter;
            next[problem.Key] = isDue ? Announced(entry) : entry;
            if (isDue && !problem.Kind.Alert.IsSentElsewhere)
                alerts.Add((problem.Kind.Name, Appeared(problem)));
        }

        // A guest's problem that has given way to a critical one, such as its kill, has not cleared.
        var critical = next.Values.Select(entry => entry.Last!)
            .Where(problem => problem.Kind is { Severity: Severity.Critical, HasGuestId: true })
            .Select(problem => problem.Subject).ToHashSet();
        foreach (var (key, entry) in Entries.RemoveRange(next.Keys).OrderBy(e => $"{e.Key}", StringComparer.Ordinal))
        {
            if (!entry.Shared.IsAnnounced)
                continue;
            if (IsUnknown(entry, seen))
                next[key] = entry with { SeenAt = seen.Now };
            else if (seen.Now - entry.SeenAt < ClearAfter || critical.Contains(key.Subject))
                next[key] = entry;
            else
                alerts.Add((key.Kind, Cleared(key)));
        }

        var merged = alerts.GroupBy(each => (each.Kind, each.Alert.Event), each => each.Alert).SelectMany(Merge);
        return (this with { Entries = next.ToImmutable() }, [.. merged]);
    }

    // If a guest or its node was down and the guest now turns out to be halted, that is still the same outage.
    private bool ContinuesOutage(Problem problem) =>
        (problem.Kind == ProblemKinds.GuestPaused || problem.Kind == ProblemKinds.GuestSaved
            || problem.Kind == ProblemKinds.GuestUnresponsive)
        && (HasLasted(ProblemKinds.GuestDown, problem.Subject) || HasLasted(ProblemKinds.NodeDown, $"{problem.Node}"));

    private bool HasLasted(ProblemKind kind, string subject) =>
        Entries.GetValueOrDefault(new(kind.Name, subject)) is { HasLasted: true };

    private Entry EntryOf(ProblemKey key, Observations seen) =>
        Entries.GetValueOrDefault(key) ?? new Entry(new(key, seen.Clock, IsAnnounced: false), seen.Now);

    // A guest that has waited for a reboot gets the full time to start afterwards.
    private static Entry Present(Entry entry, Problem problem, TimeSpan now) => entry with
    {
        SeenAt = now,
        PresentSince = entry.PresentSince ?? now,
        AlertFrom = entry.Last is { } last && last.AlertAfter == problem.AlertAfter ? entry.AlertFrom : now,
        Last = problem,
    };

    private static Entry Announced(Entry entry) => entry with { Shared = entry.Shared with { IsAnnounced = true } };

    // A node's own problem has not cleared just because that node is away.
    private static bool IsUnknown(Entry entry, Observations seen) =>
        entry.Last is { Kind.Scope: not ProblemScope.Guest, Node: { } node } && seen.Absences.ContainsKey(node);

    private static ProblemAlert Appeared(Problem problem) =>
        new(problem.Kind.Alert.Event, problem.Subject, TextOf(problem))
        {
            Key = AlertKey(problem.Key),
            Severity = problem.Kind.Severity,
        };

    private static ProblemAlert Cleared(ProblemKey key) =>
        new(AlertRule.Cleared, key.Subject, $"{key.Subject}: {key.Kind} has cleared") { Key = AlertKey(key) };

    // If an event announces the problem, the clearing needs that event's key.
    private static string AlertKey(ProblemKey key)
    {
        var rule = ProblemKinds.Find(key.Kind)?.Alert;
        return OwedAlert.KeyOf(rule is { IsSentElsewhere: true } ? rule.Event : rule?.Trigger ?? key.Kind, key.Subject);
    }

    public static string TextOf(Problem problem) => problem.Remedy is { } remedy
        ? $"{problem.Text.TrimEnd('.')}. Next: {remedy.Command} ({remedy.Why})"
        : problem.Text;

    public static IEnumerable<ProblemAlert> Merge(IEnumerable<ProblemAlert> sameKind)
    {
        var alerts = sameKind.ToList();
        if (alerts.Count <= MaxSeparateAlerts)
            return alerts;
        var others = string.Join(", ", alerts.Skip(1).Take(MaxNamedSubjects).Select(alert => alert.Subject));
        var rest = alerts.Count - 1 - MaxNamedSubjects;
        var more = rest > 0 ? FormattableString.Invariant($" and {rest} more") : "";
        return [alerts[0] with { Text = $"{alerts[0].Text.TrimEnd('.')}. The same holds for {others}{more}" }];
    }
}
