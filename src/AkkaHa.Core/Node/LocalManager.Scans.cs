using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using LocalStep = AkkaHa.Core.Node.Step<AkkaHa.Core.Node.LocalManager, AkkaHa.Core.Node.LocalEffect>;

namespace AkkaHa.Core.Node;

/// <content>Scans: guests that run here without an order, and guests that are missing.</content>
internal sealed partial record LocalManager
{
    /// <summary>The scan interval while a manual migration is incoming.</summary>
    public static readonly TimeSpan ArrivalPause = TimeSpan.FromMilliseconds(500);

    /// <summary>The log index of the newest query that a scan has answered; -1 if there was none.</summary>
    public long AsOf { get; private init; } = -1;

    /// <summary>The audit round that the newest scan has answered; -1 if there was none.</summary>
    public long AuditRound { get; private init; } = -1;

    /// <summary>The load of the guests that HA does not manage.</summary>
    public ForeignLoad Foreign { get; private init; } = ForeignLoad.None;

    // Incoming copies that HA has not ordered. They are polled until they run or are gone.
    private ImmutableSortedSet<ResourceId> Arriving { get; init; } = [];

    // Copies that count as running only because their hypervisor did not respond when they were adopted.
    private ImmutableSortedSet<ResourceId> Presumed { get; init; } = [];

    // Guests that seemed gone at the last scan. Their drivers do not know that.
    private ImmutableSortedSet<ResourceId> SeemingGone { get; init; } = [];

    private ImmutableSortedSet<ResourceId> Searching { get; init; } = [];

    // Whether the guests that predate this session have been found.
    private bool HasBegun { get; init; }

    private long AskedAsOf { get; init; } = -1;

    private long AskedAuditRound { get; init; } = -1;

    private bool IsScanning { get; init; }

    private bool IsRescanDue { get; init; }

    // The queries and reports when the current scan began. A change during the scan is newer than its result.
    private (long AsOf, long AuditRound, ImmutableSortedDictionary<ResourceId, GuestReport> Guests) Before { get; init; } =
        (-1, -1, ImmutableSortedDictionary<ResourceId, GuestReport>.Empty);

    private ImmutableSortedDictionary<ResourceId, GuestReport> AtLastSweep { get; init; } =
        ImmutableSortedDictionary<ResourceId, GuestReport>.Empty;

    private ImmutableHashSet<int> ExitedDuringScan { get; init; } = [];

    /// <summary>
    /// Where the list of HA guests comes from. Only voters receive the log; other nodes ask the CRM. A former voter
    /// uses its old log only until it has received a newer list.
    /// </summary>
    /// <param name="self">This node.</param>
    /// <param name="voters">The newest configuration in its log; null before genesis.</param>
    /// <param name="isLearner">Whether its replica is a learner.</param>
    /// <param name="isLogged">Whether its log names any guest.</param>
    /// <param name="hasReceivedList">Whether it has received a list of guests since.</param>
    public static (bool IsLogTaken, bool IsCrmAsked) ListOfGuests(
        NodeName self, Configuration? voters, bool isLearner, bool isLogged, bool hasReceivedList)
    {
        var hasLog = !isLearner && voters?.VoterOn(self) is not null;
        return (hasLog || (isLogged && !hasReceivedList), !hasLog);
    }

    public static IEnumerable<ResourceRecord> GuestsOf(ClusterState committed) =>
        committed.Resources.Values.Where(r => !r.Removed);

    /// <summary>
    /// How long a scan waits for the replica's list of guests before it uses the previous list. The first scan waits
    /// longer: the replica must read its journal, and without a list, any guest with a matching name would be treated
    /// as an HA guest.
    /// </summary>
    public TimeSpan ListTimeout => HasBegun ? TimeSpan.FromMilliseconds(500) : TimeSpan.FromSeconds(3);

    /// <summary>Adopts the guests that predate this session, once their cleanup is complete.</summary>
    public LocalStep Begin(IReadOnlyList<Survivor> survivors)
    {
        var step = (this with { HasBegun = true, Foreign = ForeignOf(survivors.Select(s => s.Guest)) }).Do();
        foreach (var survivor in survivors.Where(s => s.State != GuestState.Stopped))
        {
            step = step.Then(m => survivor.Guest is { Id: { } id } guest
                ? m.Adopt(id, guest, survivor.State, $"{id} is still present ({survivor.State}) and is adopted")
                : m.Do(new LocalEffect.WriteLog(
                    $"the guest {survivor.Guest.Name} ({survivor.Guest.Uuid}) is not managed by HA and is left alone",
                    IsWarning: true)));
        }

        return step.Then(m => m.Do(new LocalEffect.Report()));
    }

    /// <summary>Answers the CRM's query with a scan, not from memory, since guests are also started manually.</summary>
    /// <param name="asOf">The CRM's commit index.</param>
    /// <param name="auditRound">
    /// The audit round, if this is an audit. Only a scan that begins later answers it, since no event reports that a
    /// manual migration has paused a guest.
    /// </param>
    public LocalStep Answer(long asOf, long? auditRound = null)
    {
        var step = (this with { AskedAsOf = Math.Max(AskedAsOf, asOf), AskedAuditRound = auditRound ?? AskedAuditRound })
            .Scan(isUnasked: auditRound is not null);
        return asOf <= AsOf && auditRound is null ? step.Then(m => m.Do(new LocalEffect.Report())) : step;
    }

    /// <summary>Starts a scan, unless one is in progress.</summary>
    /// <param name="isUnasked">Whether to scan even without an open query, to find manually started guests.</param>
    public LocalStep Scan(bool isUnasked = false) =>
        IsScanning || (AskedAsOf <= AsOf && AskedAuditRound == AuditRound && !isUnasked)
            ? Do()
            : (this with { IsScanning = true, IsRescanDue = false }).Do(new LocalEffect.Scan());

    /// <summary>An operation has begun or ended. A scan that is in progress may have missed that.</summary>
    public LocalStep Rescan() => (this with { IsRescanDue = true }).Scan(isUnasked: true);

    /// <summary>Marks the moment at which the scan queries the hypervisor.</summary>
    public LocalManager ScanStarted() => this with { Before = (AskedAsOf, AskedAuditRound, Guests), ExitedDuringScan = [] };

    public LocalStep ScanFailed(string why) => (this with { IsScanning = false })
        .Do(new LocalEffect.WriteLog(
            $"running guests could not be listed ({why}); the CRM's query is still pending", IsWarning: true));

    /// <param name="guests">What the drivers list.</param>
    /// <param name="isArmed">Whether HA is armed.</param>
    /// <param name="unlisted">The other guests that run here, which HA does not manage.</param>
    public LocalStep Scanned(
        IReadOnlyList<RunningGuest> guests, bool isArmed = true, IReadOnlyList<ForeignGuest>? unlisted = null)
    {
        var next = this with
        {
            IsScanning = false,
            AsOf = Math.Max(AsOf, Before.AsOf),
            AuditRound = Before.AuditRound,
            Foreign = ForeignOf(guests, unlisted),
        };
        var step = guests.Where(g => g.Id is not null).Aggregate(
            next.Do(), (step, guest) => step.Then(m => m.Observe(guest.Id!.Value, m.Spared(guest.Id.Value, guest, isArmed))));
        return step.Then(m => m.ForgetArrivals(guests)).Then(m => m.Do(new LocalEffect.Report()))
            .Then(m => m.Scan(isUnasked: m.IsRescanDue));
    }

    // An operator has migrated the guest's memory, perhaps only to a file, and may resume it. It counts as a paused
    // source until HA manages it again.
    private RunningGuest Spared(ResourceId id, RunningGuest guest, bool isArmed) =>
        guest is { State: RunState.Stopped, Standstill: Standstill.MovedAway }
        && LeavesAlone(id, isArmed) && Guests.GetValueOrDefault(id)?.State == GuestState.Running
            ? guest with { State = RunState.Paused, Standstill = Standstill.Leaving }
            : guest;

    private LocalStep Observe(ResourceId id, RunningGuest guest)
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
                : (this with { Presumed = Presumed.Remove(id) }).Observe(id, guest);
        }

        if (known is { IsReleased: false } && !Arriving.Contains(id))
        {
            // An unresponsive hypervisor is no evidence that a paused migration source runs again.
            var pauseReason = (known.Standstill, guest.State) is (Standstill.Leaving, RunState.Unknown)
                ? Standstill.Leaving
                : PauseReasonOf(guest);
            var observed = known with
            {
                Standstill = pauseReason,
                Operation = OperationOf(guest),
                IsSeenRunning = guest.State == RunState.Running,
                KnowsNoCopy = guest.SeemsGone || guest.IsExiting || (known.KnowsNoCopy && guest.IsWaiting),
                HasMovedDisk = guest.HasMovedDisk,
                Writes = guest.Writes,
                ShowsWriteErrors = guest.ShowsWriteErrors,
                StorageContact = guest.StorageContact,
            };
            var next = observed == known || ExitedDuringScan.Contains(guest.ProcessId) ? this : With(observed);
            var seemsGone = (guest.SeemsGone || guest.IsExiting) && known.State != GuestState.Starting;
            next = next with { SeemingGone = seemsGone ? SeemingGone.Add(id) : SeemingGone.Remove(id) };
            // A pause that two scans cannot explain is not transient. It may be a migration that this node has lost
            // track of.
            var isUnexplained = guest.State == RunState.Paused
                && known.Standstill == Standstill.Unsaid && PauseReasonOf(guest) == Standstill.Unsaid;
            // A copy that was never resumed counts as running if its hypervisor did not respond when this daemon
            // started.
            var hasHalted = known.State == GuestState.Running
                && (guest.State == RunState.Stopped || guest.IsUnbegun || isUnexplained);
            return hasHalted ? next.Do(new LocalEffect.Halted(id, guest)) : next.Do();
        }

        // A start has left this copy paused after all known copies had exited. Nothing will resume it, and it keeps
        // the disks locked.
        if (guest.IsUnbegun)
            return Waiting.ContainsKey(id) || known is { IsReleased: false } ? Do() : Do(new LocalEffect.LeftOver(id));
        // A migration source or leftover that is slow to exit is not a manually started guest.
        if (guest.IsExiting)
            return Do();
        // An unresponsive hypervisor is no evidence that a paused start was resumed. The copy stays in may-run.
        var isPausedStart = Arriving.Contains(id) && known?.Operation?.Kind == OperationKind.PausedStart;
        if (isPausedStart && guest.State == RunState.Unknown)
            return Do();
        if (guest.State == RunState.Stopped
            || ExitedDuringScan.Contains(guest.ProcessId)
            || (guest.IsWaiting && Arriving.Contains(id) && guest.Operation == known?.Operation))
            return Do();
        var copy = guest.Operation is { } operation
            ? $"a paused copy of {id} for {operation.Text}"
            : $"an incoming copy of {id} that HA did not create";
        return guest.IsWaiting
            ? Adopt(id, guest, GuestState.Incoming, $"found {copy}")
            : Adopt(id, guest, GuestState.Running, $"{id} runs here and was not started by HA");
    }

    /// <summary>
    /// Releases the resources whose incoming copy has vanished, and scans again soon if others are still waiting.
    /// </summary>
    private LocalStep ForgetArrivals(IReadOnlyList<RunningGuest> guests)
    {
        var gone = Arriving.Where(id => guests.All(g => g.Id != id) && IsAsBefore(id))
            .Select(id => Guests[id] with { State = GuestState.Stopped }).ToList();
        var next = this with
        {
            Arriving = Arriving.Except(gone.Select(g => g.Id)),
            Guests = Guests.SetItems(gone.Select(g => KeyValuePair.Create(g.Id, g))),
        };
        return next.Do(
        [
            .. gone.Select(g => new LocalEffect.Found(g.Id, g.Uuid, null, GuestState.Stopped)),
            // A paused start may last for hours, and its driver reports the end.
            .. next.Arriving.Where(id => Guests[id].Operation?.Kind != OperationKind.PausedStart)
                .Take(1).Select(_ => new LocalEffect.Scan(IsSoon: true)),
        ]);
    }

    /// <summary>The CRM asks for guests that no report has named.</summary>
    public LocalStep Search(GuestSearch search)
    {
        if (search.Session != Session)
            return Do();
        var searches = search.Placed.Concat(search.Unwatched).DistinctBy(wanted => wanted.Id)
            .Where(wanted => Guests.GetValueOrDefault(wanted.Id) is not { IsReleased: false }
                && !Waiting.ContainsKey(wanted.Id) && !Searching.Contains(wanted.Id))
            .Select(wanted => new LocalEffect.Search(
                wanted, search.Placed.Contains(wanted), search.AsOf, Guests.GetValueOrDefault(wanted.Id), search.Round))
            .ToList();
        return (this with { Searching = Searching.Union(searches.Select(s => s.Wanted.Id)) }).Do([.. searches]);
    }

    public LocalStep SearchFailed(LocalEffect.Search search, string why) =>
        (this with { Searching = Searching.Remove(search.Wanted.Id) }).Do(new LocalEffect.WriteLog(
            $"could not determine whether {search.Wanted.Id} runs here ({why}); the CRM will retry", IsWarning: true));

    /// <summary>
    /// Applies the result of a search: the guest, or else another that writes one of its disks, or else null.
    /// </summary>
    public LocalStep Searched(LocalEffect.Search search, RunningGuest? guest)
    {
        var id = search.Wanted.Id;
        var next = this with { Searching = Searching.Remove(id) };
        // An order has changed the guest since, so its report is newer than this result.
        if (!ReferenceEquals(Guests.GetValueOrDefault(id), search.Before))
            return next.Do();
        // Its start was aborted before it ran, and nothing would resume it. It will be gone when the CRM asks again.
        if (guest is { IsUnbegun: true } && guest.Id == id)
            return next.Do(new LocalEffect.LeftOver(id));
        // Its writes may still be pending, so there is no answer yet.
        if (guest is { IsExiting: true } && guest.Id == id)
            return next.Do();
        // A migration source that has outlived its kill never runs again, so it is no second copy.
        if (guest is { State: RunState.Stopped } && guest.Id == id && search.Before is { State: GuestState.Departed })
            guest = null;
        var operation = guest is { Id: null } ? guest.Operation : null;
        var step = guest is null || guest.Id != id
            ? next.With((search.Before ?? new GuestReport(id, search.Wanted.Uuid, GuestState.Stopped, Token.None)) with
            {
                SearchedAsOf = search.AsOf,
                SearchRound = search.Round,
                DiskWriter = guest is { Overlay: null } ? guest.Id?.ToString() ?? guest.Name : null,
                Overlay = guest?.Overlay,
                IsWriterPlatform = operation is not null,
                Operation = operation,
            }).Do()
            : next.AdoptUnmanaged(id, guest);
        // After a failure a node is asked for many guests at once, and one report answers for all of them.
        return next.Searching.IsEmpty || guest is not null ? step.Then(m => m.Do(new LocalEffect.Report())) : step;
    }

    /// <summary>
    /// Drops the answers "not here" that have not changed since the last call. Otherwise every report of every node
    /// would list each guest that was ever added. An omission proves nothing, so the CRM asks again if it has to.
    /// </summary>
    public LocalManager WithoutOldAbsences()
    {
        var old = Guests.Values
            .Where(guest => ReferenceEquals(guest, AtLastSweep.GetValueOrDefault(guest.Id)) && IsMereAbsence(guest))
            .Select(guest => guest.Id).Where(id => !Searching.Contains(id)).ToList();
        var kept = Guests.RemoveRange(old);
        return this with
        {
            Guests = kept,
            AtLastSweep = kept,
            // A scan in progress must not take this for a change, and ignore a copy that it finds.
            Before = Before with { Guests = Before.Guests.RemoveRange(old.Where(IsAsBefore)) },
        };
    }

    private static bool IsMereAbsence(GuestReport guest) => guest.SearchedAsOf >= 0
        && guest with { SearchedAsOf = -1, SearchRound = -1 } == new GuestReport(
            guest.Id, guest.Uuid, GuestState.Stopped, Token.None);

    private LocalStep AdoptUnmanaged(ResourceId id, RunningGuest guest) =>
        Adopt(
            id,
            guest,
            guest.IsWaiting ? GuestState.Incoming : GuestState.Running,
            $"{id} was missed by the first scan and is adopted",
            isWarning: guest.Operation is null);

    /// <summary>
    /// Adopts a copy that no order has created. A copy that may resume at any moment blocks the resource from starting
    /// elsewhere.
    /// </summary>
    private LocalStep Adopt(ResourceId id, RunningGuest guest, GuestState state, string why, bool isWarning = false)
    {
        var pauseReason = state switch
        {
            GuestState.Running => PauseReasonOf(guest),
            GuestState.Incoming when guest.Standstill == Standstill.PlatformTask => Standstill.PlatformTask,
            _ => Standstill.None,
        };
        var next = With(new GuestReport(id, guest.Uuid, state, TokenOf(id))
        {
            Standstill = pauseReason,
            Operation = OperationOf(guest),
            KnowsNoCopy = guest.IsExiting,
        });
        var isPresumed = state == GuestState.Running && guest.State == RunState.Unknown;
        next = next with
        {
            Arriving = state == GuestState.Incoming ? Arriving.Add(id) : Arriving.Remove(id),
            Presumed = isPresumed ? Presumed.Add(id) : Presumed.Remove(id),
            SeemingGone = guest.IsExiting ? SeemingGone.Add(id) : SeemingGone,
        };
        return next.Do(
            new LocalEffect.WriteLog(why, IsWarning: isWarning),
            new LocalEffect.Found(id, guest.Uuid, state == GuestState.Departed ? null : guest.ProcessId, state));
    }

    private bool IsAsBefore(ResourceId id) => ReferenceEquals(Guests.GetValueOrDefault(id), Before.Guests.GetValueOrDefault(id));

    private static Standstill PauseReasonOf(RunningGuest guest) =>
        guest.State is not (RunState.Paused or RunState.Incoming) ? Standstill.None
        : guest.Standstill is Standstill.None ? Standstill.Unsaid
        : guest.Standstill;

    private static GuestOperation? OperationOf(RunningGuest guest) =>
        guest.Operation
        ?? (guest is { State: RunState.Paused, Standstill: Standstill.Paused } ? GuestOperation.Pause : null);

    private static ForeignLoad ForeignOf(
        IEnumerable<RunningGuest> guests, IReadOnlyList<ForeignGuest>? unlisted = null) =>
        ForeignLoad.Of(unlisted ?? [], others: guests.Count(g => g.Id is null));
}
