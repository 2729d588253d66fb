using System.Collections.Immutable;

namespace AkkaHa.Core.Leases;

/// <summary>
/// Schedules a boot's lease rounds, and tracks the requests that wait for one. A guest start needs a round that is sent
/// after its request, since an earlier round misses what the voters have promised since.
/// </summary>
/// <typeparam name="T">Identifies a request.</typeparam>
/// <param name="Patience">How long a request waits for a majority.</param>
internal sealed record LeaseRounds<T>(TimeSpan Patience)
    where T : notnull
{
    private sealed record Waiter(T Who, long FromRound, TimeSpan Until);

    /// <summary>Whether a round is in progress, so that no other may begin.</summary>
    public bool IsUnderWay { get; private init; }

    private long Newest { get; init; }

    private ImmutableList<Waiter> Waiters { get; init; } = [];

    /// <summary>A round has begun.</summary>
    public LeaseRounds<T> Begin(long number) => this with { Newest = number, IsUnderWay = true };

    /// <summary>Requests a fresh round. Repeating a request does not extend its timeout.</summary>
    /// <returns>Whether a round must begin.</returns>
    public (LeaseRounds<T> Next, bool Begins) Ask(T who, TimeSpan now) =>
        Waiters.Exists(w => w.Who.Equals(who))
            ? (this, false)
            : (this with { Waiters = Waiters.Add(new Waiter(who, Newest + 1, now + Patience)) }, !IsUnderWay);

    /// <summary>A majority has granted a round.</summary>
    /// <returns>Whether the next round must begin at once, because a request is waiting for it.</returns>
    public (LeaseRounds<T> Next, bool Begins) Grant(long number) =>
        number == Newest ? (this with { IsUnderWay = false }, Waiters.Exists(w => w.FromRound > Newest)) : (this, false);

    /// <summary>The lease of a round is in force.</summary>
    /// <returns>The requests that were waiting for it.</returns>
    public (LeaseRounds<T> Next, ImmutableList<T> Answered) Hold(long number) => Answer(w => w.FromRound <= number);

    /// <summary>A round has timed out.</summary>
    /// <returns>
    /// The requests that have timed out, and whether the next round must begin. Without a majority it begins at once:
    /// voters may just have come back, and the guests are running on what is left of the lease.
    /// </returns>
    public (LeaseRounds<T> Next, ImmutableList<T> GivenUp, bool Begins) End(long number, TimeSpan now)
    {
        if (number != Newest)
            return (this, [], false);
        var (next, late) = Answer(w => w.Until <= now);
        return (next with { IsUnderWay = false }, late, IsUnderWay);
    }

    private (LeaseRounds<T> Next, ImmutableList<T> Answered) Answer(Predicate<Waiter> which) =>
        (this with { Waiters = Waiters.RemoveAll(which) }, Waiters.FindAll(which).ConvertAll(w => w.Who));
}
