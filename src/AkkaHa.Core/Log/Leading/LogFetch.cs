using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log.Leading;

/// <summary>Fetches the most recent log among an election's promises.</summary>
/// <param name="Source">The promise of the voter that has this log.</param>
internal sealed record LogFetch(Promise Source)
{
    public EntryLog Log { get; private init; } = EntryLog.Empty;

    public NodeName From => Source.Header.From;

    public bool IsComplete => Log.LastIndex == Source.LastIndex;

    private int Attempts { get; init; }

    private TimeSpan AskedAt { get; init; }

    public LogFetch FetchNext(Election election)
    {
        var max = election.Options.Settings.MaxEntriesPerMessage;
        election.Send(From, new Fetch(election.HeaderFor(From), Log.LastIndex + 1, max));
        return this with { Attempts = Attempts + 1, AskedAt = election.Now };
    }

    /// <summary>Repeats an overdue request. Returns null once the voter has ignored too many.</summary>
    public LogFetch? FetchAgain(Election election) =>
        election.Now - AskedAt < election.Options.Settings.RetryAfter ? this
        : Attempts < election.Options.Settings.MaxFetchAttempts ? FetchNext(election)
        : null;

    public bool Awaits(Fetched fetched) => fetched.Header.From == From && fetched.FromIndex == Log.LastIndex + 1;

    public LogFetch Add(Fetched fetched, Election election)
    {
        var log = fetched.Snapshot is { } snapshot ? Log.CutAt(snapshot) : Log;
        var next = this with { Log = log.Append(fetched.Entries) };
        var hasGrown = next.Log.LastIndex > Log.LastIndex;
        return hasGrown && !next.IsComplete ? (next with { Attempts = 0 }).FetchNext(election) : next;
    }

    /// <summary>Checks the complete log against the promises.</summary>
    public void Verify(Promise furthest)
    {
        if (Log.LastEpoch != Source.LastEpoch)
            throw new InvariantViolation(FormattableString.Invariant(
                $"The log of {From} ends in epoch {Log.LastEpoch}, but its promise said {Source.LastEpoch}."));
        if (furthest.CommitIndex > Log.LastIndex)
            throw new InvariantViolation(string.Create(
                CultureInfo.InvariantCulture,
                $"{furthest.Header.From} knows entries up to {furthest.CommitIndex} as committed, but the most recent "
                + $"log of a majority ends at {Log.LastIndex}: a majority of the voters lost acknowledged entries."));
    }

    public string WaitsFor() => FormattableString.Invariant(
        $"fetching the log of {From} ({Log.LastIndex + 1} of {Source.LastIndex + 1} entries)");
}
