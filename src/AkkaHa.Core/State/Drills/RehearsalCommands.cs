using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;

namespace AkkaHa.Core.State.Drills;

/// <summary>A command that changes only the <see cref="RehearsalBook"/>.</summary>
internal abstract record RehearsalCommand : LogCommand
{
    public Applied Apply(ClusterState state, LogEntry entry) =>
        Refusal(state) is { } refusal ? new Applied(state, refusal) : state with { Rehearsals = Change(state, entry) };

    protected abstract string? Refusal(ClusterState state);

    protected abstract RehearsalBook Change(ClusterState state, LogEntry entry);

    protected static string? InputError(ClusterState state, RehearsalRequest request)
    {
        if (request.Guest is { } id && state.Resources.GetValueOrDefault(id) is not { Removed: false })
            return $"{id}: there is no such resource. See 'akkaha resource list'.";
        if (request.On is { } node && !state.Nodes.ContainsKey(node))
            return state.NoSuchHost(node);
        if (request.BootTimeout <= TimeSpan.Zero || request.BootTimeout > TimeSpan.FromHours(1))
            return "The boot timeout must be longer than 0 s, and at most 1 h.";
        return request.Rto <= TimeSpan.Zero ? "The recovery time must be longer than 0 s." : null;
    }
}

internal sealed record BeginRehearsal(RehearsalRequest Request) : RehearsalCommand
{
    public string By { get; init; } = "";

    public DateTimeOffset At { get; init; } = DateTimeOffset.UnixEpoch;

    public bool IsScheduled { get; init; }

    protected override string? Refusal(ClusterState state)
    {
        if (state.Rehearsals.Open is { Index: var open })
            return FormattableString.Invariant($"A rehearsal is already running. See 'akkaha drill show {open}'.");
        return InputError(state, Request)
            ?? (Guests(state).IsEmpty ? "There is no guest to rehearse. See 'akkaha resource list'." : null);
    }

    protected override RehearsalBook Change(ClusterState state, LogEntry entry)
    {
        var book = state.Rehearsals;
        if (IsScheduled && book.ScheduleOf(Request.Guest) is { } schedule)
            book = book.With(schedule with { After = At, Skipped = null });
        var run = new RehearsalRun(entry.Index, entry.Epoch, this) { Pending = Guests(state) };
        return book with { Runs = [.. book.Runs.TakeLast(RehearsalBook.MaxRuns - 1), run] };
    }

    private ImmutableList<ResourceId> Guests(ClusterState state) =>
        Request.Guest is { } id ? [id] : [.. state.Resources.Values.Where(IsIncluded).Select(guest => guest.Id)];

    // A canary has no operating system to boot.
    private bool IsIncluded(ResourceRecord guest) =>
        guest.IsWanted && !(Request.Boots && guest.Definition.IsCanary)
        && (Request.On is null || guest.Owner?.Node != Request.On);
}

/// <summary>Completes the first pending guest of the open run.</summary>
internal sealed record RecordRehearsal(RehearsalResult Result) : RehearsalCommand
{
    protected override string? Refusal(ClusterState state) =>
        state.Rehearsals.Open is { } run && (run.Index, run.Pending[0]) == (Result.Run, Result.Guest)
            ? null
            : $"{Result.Guest} is no longer being rehearsed.";

    protected override RehearsalBook Change(ClusterState state, LogEntry entry)
    {
        var (book, run) = (state.Rehearsals, state.Rehearsals.Open!);
        book = book.WithOpen(run with { Pending = run.Pending.RemoveAt(0), Results = run.Results.Add(Result) });
        if (state.Resources.GetValueOrDefault(Result.Guest) is not { Removed: false } guest)
            return book;
        var kept = book.Standing.GetValueOrDefault(guest.Id, []).RemoveAll(old => Replaces(old, guest, state));
        return book with { Standing = book.Standing.SetItem(guest.Id, kept.Add(Result)) };
    }

    private bool Replaces(RehearsalResult old, ResourceRecord guest, ClusterState state)
    {
        if (old is not { Node: { } node, Outcome.Verdict: not RehearsalVerdict.NotRehearsed })
            return true;
        var testsAsMuch = Result.Outcome.Verdict != RehearsalVerdict.NotRehearsed
            && (Result.Outcome.HasRun || !old.Outcome.HasRun);
        var cannotBeRepeated = node == guest.Owner?.Node || !state.Nodes.ContainsKey(node);
        return testsAsMuch && (node == Result.Node || cannotBeRepeated);
    }
}

/// <summary>Ends the open run. Its pending guests are reported as not rehearsed.</summary>
internal sealed record StopRehearsal(string Why, DateTimeOffset At) : RehearsalCommand
{
    protected override string? Refusal(ClusterState state) =>
        state.Rehearsals.Open is null ? "No rehearsal is running." : null;

    protected override RehearsalBook Change(ClusterState state, LogEntry entry)
    {
        var run = state.Rehearsals.Open!;
        var skipped = run.Pending.Select(id => new RehearsalResult(id, null, At, RehearsalOutcome.Skipped(Why))
        {
            Run = run.Index,
            Name = state.Resources.GetValueOrDefault(id)?.Definition.Name ?? "",
        });
        return state.Rehearsals.WithOpen(run with { Pending = [], Results = run.Results.AddRange(skipped) });
    }
}

/// <summary>Sets the schedule of a guest or of all guests. The CRM also records a skipped run with it.</summary>
internal sealed record ScheduleRehearsal(RehearsalSchedule Schedule) : RehearsalCommand
{
    // A run may be skipped because its node was removed.
    protected override string? Refusal(ClusterState state) =>
        Schedule.Skipped is null ? InputError(state, Schedule.Request) : null;

    protected override RehearsalBook Change(ClusterState state, LogEntry entry) => state.Rehearsals.With(Schedule);
}

internal sealed record UnscheduleRehearsal(ResourceId? Guest) : RehearsalCommand
{
    protected override string? Refusal(ClusterState state) => state.Rehearsals.ScheduleOf(Guest) is null
        ? "No such rehearsal is scheduled. Run 'akkaha drill schedule' to list the schedules."
        : null;

    protected override RehearsalBook Change(ClusterState state, LogEntry entry) =>
        state.Rehearsals.WithoutSchedule(Guest);
}
