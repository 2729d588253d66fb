using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using LocalStep = AkkaHa.Core.Node.Step<AkkaHa.Core.Node.LocalManager, AkkaHa.Core.Node.LocalEffect>;

namespace AkkaHa.Core.Node;

/// <content>What is made of guests that live here and that nobody has ordered, and of those that are missing.</content>
internal sealed partial record LocalManager
{
    /// <summary>How soon a look comes again while a copy waits here for a guest that somebody moves by hand.</summary>
    public static readonly TimeSpan ArrivalPause = TimeSpan.FromMilliseconds(500);

    /// <summary>The log index of the newest question that a look has answered; -1 if there was none.</summary>
    public long AsOf { get; private init; } = -1;

    /// <summary>The auditor's question that the newest look has answered; -1 if there was none.</summary>
    public long AuditRound { get; private init; } = -1;

    /// <summary>What runs here that is no resource.</summary>
    public ForeignLoad Foreign { get; private init; } = ForeignLoad.None;

    // Copies that wait here for a guest and that HA has not ordered: they are looked at until they run or are gone.
    private ImmutableSortedSet<ResourceId> Arriving { get; init; } = [];

    // Copies that are taken for running only because their hypervisor was silent when they were taken in.
    private ImmutableSortedSet<ResourceId> Presumed { get; init; } = [];

    // Guests that seemed gone at the last look. Their drivers do not know that.
    private ImmutableSortedSet<ResourceId> SeemingGone { get; init; } = [];

    private ImmutableSortedSet<ResourceId> Searching { get; init; } = [];

    // Whether it is known what lives here from before this session.
    private bool HasBegun { get; init; }

    private long AskedAsOf { get; init; } = -1;

    private long AskedAuditRound { get; init; } = -1;

    private bool IsLooking { get; init; }

    // What was asked and known when the look under way began: what changes while it lasts is told by the change.
    private (long AsOf, long AuditRound, ImmutableSortedDictionary<ResourceId, GuestReport> Guests) Before { get; init; } =
        (-1, -1, ImmutableSortedDictionary<ResourceId, GuestReport>.Empty);

    private ImmutableHashSet<int> EndedWhileLooking { get; init; } = [];

    /// <summary>
    /// Whose list of guests counts. The log goes to the voters alone, and others ask the CRM. What a node knows from the time when it had a vote is better than nothing,
    /// and no better than what it was told since.
    /// </summary>
    /// <param name="self">This node.</param>
    /// <param name="voters">The newest configuration in its log; null before genesis.</param>
    /// <param name="isLearner">Whether its replica has no vote to give.</param>
    /// <param name="isLogged">Whether its log names any guest.</param>
    /// <param name="isTold">Whether it was told of any guest since.</param>
    public static (bool IsLogTaken, bool IsCrmAsked) ListOfGuests(NodeName self, Configuration? voters, bool isLearner, bool isLogged, bool isTold)
    {
        var hasLog = !isLearner && voters?.VoterOn(self) is not null;
        return (hasLog || (isLogged && !isTold), !hasLog);
    }

    /// <summary>The guests on such a list: what was removed is not HA's any more.</summary>
    /// <param name="committed">The committed state.</param>
    public static IEnumerable<ResourceRecord> GuestsOf(ClusterState committed) => committed.Resources.Values.Where(r => !r.Removed);

    /// <summary>
    /// How long the replica may take to tell what guests there are, before a look goes by what it said last. At the start it has its journal to read, and nobody has said yet
    /// which guests are HA's: another one that only bears such a name would be taken for one.
    /// </summary>
    public TimeSpan ListPatience => HasBegun ? TimeSpan.FromMilliseconds(500) : TimeSpan.FromSeconds(3);

    /// <summary>What lives here from before this session is known, and as it shall be.</summary>
    public LocalStep Begin(IReadOnlyList<Survivor> survivors)
    {
        var step = (this with { HasBegun = true, Foreign = ForeignOf(survivors.Select(s => s.Guest)) }).Do();
        foreach (var survivor in survivors.Where(s => s.Stand != GuestState.Stopped))
        {
            step = step.Then(m => survivor.Guest is { Id: { } id } guest
                ? m.Adopt(id, guest, survivor.Stand, $"{id} is still present ({survivor.Stand}) and is adopted")
                : m.Do(new LocalEffect.Say(
                    $"the guest {survivor.Guest.Name} ({survivor.Guest.Uuid}) is not managed by HA and is left alone",
                    IsWarning: true)));
        }

        return step.Then(m => m.Do(new LocalEffect.Report()));
    }

    /// <summary>The CRM asks what runs here. It is answered by what does so now, not by what is remembered: guests are also started by hand.</summary>
    /// <param name="asOf">The newest log index that the CRM knows as committed.</param>
    /// <param name="auditRound">Where the auditor asks, its question. Only a look that begins after it answers it: no event tells that a migration by hand has paused a guest.</param>
    public LocalStep Answer(long asOf, long? auditRound = null)
    {
        var step = (this with { AskedAsOf = Math.Max(AskedAsOf, asOf), AskedAuditRound = auditRound ?? AskedAuditRound }).Look(isUnasked: auditRound is not null);
        return asOf <= AsOf && auditRound is null ? step.Then(m => m.Do(new LocalEffect.Report())) : step;
    }

    /// <summary>Finds out what runs here, unless that is under way.</summary>
    /// <param name="isUnasked">Whether to look although no question is open: somebody may have started a guest by hand.</param>
    public LocalStep Look(bool isUnasked = false) =>
        IsLooking || (AskedAsOf <= AsOf && AskedAuditRound == AuditRound && !isUnasked) ? Do() : (this with { IsLooking = true }).Do(new LocalEffect.Look());

    /// <summary>The manager from the moment on at which the hypervisor is asked.</summary>
    public LocalManager Looking() => this with { Before = (AskedAsOf, AskedAuditRound, Guests), EndedWhileLooking = [] };

    /// <summary>The hypervisor could not tell what runs.</summary>
    public LocalStep LookFailed(string why) => (this with { IsLooking = false })
        .Do(new LocalEffect.Say(
            $"running guests could not be listed ({why}); the CRM's query is still pending", IsWarning: true));

    /// <summary>The hypervisor has told what runs.</summary>
    /// <param name="guests">What lives here.</param>
    /// <param name="isArmed">Whether the cluster is armed.</param>
    public LocalStep Looked(IReadOnlyList<RunningGuest> guests, bool isArmed = true)
    {
        var next = this with { IsLooking = false, AsOf = Math.Max(AsOf, Before.AsOf), AuditRound = Before.AuditRound, Foreign = ForeignOf(guests) };
        var step = guests.Where(g => g.Id is not null).Aggregate(next.Do(), (step, guest) => step.Then(m => m.See(guest.Id!.Value, m.Spared(guest.Id.Value, guest, isArmed))));
        return step.Then(m => m.ForgetArrivals(guests)).Then(m => m.Do(new LocalEffect.Report())).Then(m => m.Look());
    }

    // Somebody has sent its memory away, perhaps only to a file, and may continue it. It counts as a paused source until HA is in charge again.
    private RunningGuest Spared(ResourceId id, RunningGuest guest, bool isArmed) =>
        guest is { State: RunState.Stopped, Standstill: Standstill.MovedAway } && LeavesAlone(id, isArmed) && Guests.GetValueOrDefault(id)?.State == GuestState.Running
            ? guest with { State = RunState.Paused, Standstill = Standstill.Leaving }
            : guest;

    private LocalStep See(ResourceId id, RunningGuest guest)
    {
        var known = Guests.GetValueOrDefault(id);
        if (!IsAsBefore(id))
            return Do();
        if (Presumed.Contains(id) && guest.State != RunState.Unknown)
        {
            return guest is { IsWaiting: true, IsUnbegun: false }
                ? Adopt(
                    id,
                    guest,
                    GuestState.Incoming,
                    $"the hypervisor responds again: the copy of {id} is waiting for an incoming migration")
                : (this with { Presumed = Presumed.Remove(id) }).See(id, guest);
        }

        if (known is { IsReleased: false } && !Arriving.Contains(id))
        {
            // A hypervisor that is silent has not said that such a source runs again.
            var standstill = (known.Standstill, guest.State) is (Standstill.Leaving, RunState.Unknown) ? Standstill.Leaving : StandstillOf(guest);
            var seen = known with
            {
                Standstill = standstill,
                IsSeenRunning = guest.State == RunState.Running,
                KnowsNoCopy = guest.SeemsGone || (known.KnowsNoCopy && guest.IsWaiting),
                HasMovedDisk = guest.HasMovedDisk,
            };
            var next = seen == known || EndedWhileLooking.Contains(guest.ProcessId) ? this : With(seen);
            next = next with { SeemingGone = guest.SeemsGone && known.State != GuestState.Starting ? SeemingGone.Add(id) : SeemingGone.Remove(id) };
            // What nobody explains at two looks is no pause in passing: a migration may wait there that nobody here remembers.
            var isUnexplained = guest.State == RunState.Paused && known.Standstill == Standstill.Unsaid && StandstillOf(guest) == Standstill.Unsaid;
            // One that never began was taken for running where its hypervisor was silent when this daemon started.
            return known.State == GuestState.Running && (guest.State == RunState.Stopped || guest.IsUnbegun || isUnexplained) ? next.Do(new LocalEffect.StandsStill(id, guest)) : next.Do();
        }

        // What a start has left paused, after all that was known of it was dead, is continued by nobody and keeps the disks locked for all.
        if (guest.IsUnbegun)
            return Waiting.ContainsKey(id) || known is { IsReleased: false } ? Do() : Do(new LocalEffect.LeftOver(id));
        // The source of a migration, or a leftover, that takes long to exit is no guest that somebody has started.
        if (guest.IsExiting)
            return Do();
        if (guest.State == RunState.Stopped || EndedWhileLooking.Contains(guest.ProcessId) || (guest.IsWaiting && Arriving.Contains(id)))
            return Do();
        return guest.IsWaiting
            ? Adopt(id, guest, GuestState.Incoming, $"found an incoming copy of {id} that HA did not create")
            : Adopt(id, guest, GuestState.Running, $"{id} runs here and was not started by HA");
    }

    /// <summary>A copy that waited for a guest and is gone without one binds the resource no more; those that still wait are looked at again soon.</summary>
    private LocalStep ForgetArrivals(IReadOnlyList<RunningGuest> guests)
    {
        var gone = Arriving.Where(id => guests.All(g => g.Id != id) && IsAsBefore(id)).Select(id => Guests[id] with { State = GuestState.Stopped }).ToList();
        var next = this with { Arriving = Arriving.Except(gone.Select(g => g.Id)), Guests = Guests.SetItems(gone.Select(g => KeyValuePair.Create(g.Id, g))) };
        return next.Do(
        [
            .. gone.Select(g => new LocalEffect.Found(g.Id, g.Uuid, null, GuestState.Stopped)),
            .. next.Arriving.Take(1).Select(_ => new LocalEffect.Look(IsSoon: true)),
        ]);
    }

    /// <summary>The CRM asks for guests that no report has named.</summary>
    public LocalStep Search(GuestSearch search)
    {
        if (search.Session != Session)
            return Do();
        var searches = search.Placed.Concat(search.Unwatched).DistinctBy(wanted => wanted.Id)
            .Where(wanted => Guests.GetValueOrDefault(wanted.Id) is not { IsReleased: false } && !Waiting.ContainsKey(wanted.Id) && !Searching.Contains(wanted.Id))
            .Select(wanted => new LocalEffect.Search(wanted, search.Placed.Contains(wanted), search.AsOf, Guests.GetValueOrDefault(wanted.Id), search.Round))
            .ToList();
        return (this with { Searching = Searching.Union(searches.Select(s => s.Wanted.Id)) }).Do([.. searches]);
    }

    /// <summary>Whether a guest lives here could not be told.</summary>
    public LocalStep SearchFailed(LocalEffect.Search search, string why) => (this with { Searching = Searching.Remove(search.Wanted.Id) })
        .Do(new LocalEffect.Say(
            $"could not determine whether {search.Wanted.Id} runs here ({why}); the CRM will retry", IsWarning: true));

    /// <summary>The hypervisor was asked for one guest.</summary>
    /// <param name="search">What was asked.</param>
    /// <param name="guest">The guest, or else another one that writes a disk of it; null if there is neither.</param>
    public LocalStep Searched(LocalEffect.Search search, RunningGuest? guest)
    {
        var id = search.Wanted.Id;
        var next = this with { Searching = Searching.Remove(id) };
        // What an order has made of it meanwhile is known better.
        if (!ReferenceEquals(Guests.GetValueOrDefault(id), search.Before))
            return next.Do();
        // Its start was broken off before it ran, and nobody would continue it. The CRM asks again, and then it is gone.
        if (guest is { IsUnbegun: true } && guest.Id == id)
            return next.Do(new LocalEffect.LeftOver(id));
        // Its writes may not be over, so there is no answer yet.
        if (guest is { IsExiting: true } && guest.Id == id)
            return next.Do();
        var step = guest is null || guest.Id != id
            ? next.With((search.Before ?? new GuestReport(id, search.Wanted.Uuid, GuestState.Stopped, Token.None)) with
            {
                SearchedAsOf = search.AsOf,
                SearchRound = search.Round,
                DiskWriter = guest?.Id?.ToString() ?? guest?.Name,
                IsWriterPlatform = guest is { Id: null, Standstill: Standstill.PlatformTask },
            }).Do()
            : next.AdoptStranger(id, guest);
        // After a failure a node is asked for many guests at once: one report answers for all of them.
        return next.Searching.IsEmpty || guest is not null ? step.Then(m => m.Do(new LocalEffect.Report())) : step;
    }

    private LocalStep AdoptStranger(ResourceId id, RunningGuest guest) =>
        Adopt(
            id,
            guest,
            guest.IsWaiting ? GuestState.Incoming : GuestState.Running,
            $"{id} was missed by the first scan and is adopted",
            isNews: true);

    /// <summary>Takes in what nobody has ordered. A copy that may come to life at any moment binds the resource: it is started nowhere else before that is settled.</summary>
    private LocalStep Adopt(ResourceId id, RunningGuest guest, GuestState stand, string why, bool isNews = false)
    {
        var standstill = stand switch
        {
            GuestState.Running => StandstillOf(guest),
            GuestState.Incoming when guest.Standstill == Standstill.PlatformTask => Standstill.PlatformTask,
            _ => Standstill.None,
        };
        var next = With(new GuestReport(id, guest.Uuid, stand, TokenOf(id)) { Standstill = standstill });
        var isPresumed = stand == GuestState.Running && guest.State == RunState.Unknown;
        return (next with { Arriving = stand == GuestState.Incoming ? Arriving.Add(id) : Arriving.Remove(id), Presumed = isPresumed ? Presumed.Add(id) : Presumed.Remove(id) })
            .Do(new LocalEffect.Say(why, IsWarning: isNews), new LocalEffect.Found(id, guest.Uuid, stand == GuestState.Departed ? null : guest.ProcessId, stand));
    }

    private bool IsAsBefore(ResourceId id) => ReferenceEquals(Guests.GetValueOrDefault(id), Before.Guests.GetValueOrDefault(id));

    private static Standstill StandstillOf(RunningGuest guest) =>
        guest.State is not (RunState.Paused or RunState.Incoming) ? Standstill.None
        : guest.Standstill is Standstill.None ? Standstill.Unsaid
        : guest.Standstill;

    private static ForeignLoad ForeignOf(IEnumerable<RunningGuest> guests) => new(guests.Count(g => g.Id is null), 0, 0);
}
