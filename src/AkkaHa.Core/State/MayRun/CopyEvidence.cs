using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.MayRun;

/// <summary>What the log knows about a guest's copy on one boot. Every state but <c>Absent</c> is in may-run.</summary>
internal enum CopyState
{
    Absent,
    /// <summary>The boot has no order, but may have a copy that was started manually. It owes an answer.</summary>
    Unheard,
    /// <summary>The boot got an order or reported a copy. It owes an answer to the newest token.</summary>
    Held,
}

/// <summary>What changes a <see cref="CopyState"/>.</summary>
internal enum CopyEvent { Ordered, Reported, Asked, Released }

/// <summary>
/// Where a guest may be running. The evidence is stored in its <see cref="ResourceRecord"/>, and only this type
/// changes it. Each transition returns the new record.
/// </summary>
/// <remarks>
/// No guest runs twice (rule S1 in docs/safety.md) because:
/// <list type="number">
/// <item>A boot leaves <c>Absent</c> in the log before it receives an order (<see cref="Ordered"/>).</item>
/// <item>A start needs all other boots <c>Absent</c> (<see cref="MayStartOn"/>).</item>
/// <item>Only an answer, a proof or a storage fence makes a boot <c>Absent</c> again (<see cref="Releases"/>).</item>
/// <item>An answer stays true, since the node then refuses older orders (<see cref="Token"/>).</item>
/// <item>A migration holds two boots, but its target is paused until the source can never run again
/// (<see cref="Moves.MoveTransitions"/>).</item>
/// <item>Manual starts and migrations bypass the log, so every boot that can have had one is asked
/// (<see cref="MayRunTransitions"/>).</item>
/// </list>
/// The marks below record what is suspected, and so who is asked and how long a start waits. No entry is refused
/// because of a mark.
/// <code>
/// mark               set by                                cleared by
/// MayHaveMoved       Exited, MigratedAway                  Ordered, Adopted
/// IsElsewhere        MigratedAway                          Ordered, Adopted, Cleared
/// IsMovedByHand      MovedByHand                           Ordered, Adopted, Cleared, Located
/// IsAskedTwice       Exited, MigratedAway, Unmonitored,    Ordered, Adopted, Exited (the second round),
///                    ManagedAgain                          FoundOnOwner
/// IsNewlyWanted      Wanted                                Ordered, Adopted
/// IsStartInDoubt     AfterLogGap                           Ordered, if no copy can be alive
/// UnseenSince        Unseen, LongUnseen, Unmonitored       Confirmed, Adopted, WentDown
/// AwaitsEveryAnswer  Unparked                              Confirmed, Adopted
/// AwaitedHosts       WriterFound, AwaitIfUnanswered        Confirmed, Adopted, NodeRemoved
/// Borrowers          BorrowedBy                            Confirmed, Adopted
/// HasSavedMemory     Saved                                 Confirmed, Adopted, Unmonitored, Ordered elsewhere
/// </code>
/// </remarks>
internal readonly struct CopyEvidence(ResourceRecord guest)
{
    // A failover takes seconds. An administrator who waits longer may start the guest manually.
    private static readonly TimeSpan LateAfter = TimeSpan.FromSeconds(30);

    /// <summary>The transition table. A boot that holds an order answers that order instead of a question.</summary>
    public static CopyState Next(CopyState state, CopyEvent happened) => (state, happened) switch
    {
        (_, CopyEvent.Ordered or CopyEvent.Reported) => CopyState.Held,
        (CopyState.Absent or CopyState.Unheard, CopyEvent.Asked) => CopyState.Unheard,
        (CopyState.Held, CopyEvent.Asked) => CopyState.Held,
        (_, CopyEvent.Released) => CopyState.Absent,
        _ => throw new InvariantViolation($"a copy that is {state} has no transition for {happened}"),
    };

    public CopyState StateOf(Boot boot) =>
        !guest.MayRun.Contains(boot) ? CopyState.Absent
        : guest.Unheard.Contains(boot) ? CopyState.Unheard
        : CopyState.Held;

    /// <summary>Whether no copy can be alive on another boot. Every start requires this.</summary>
    public bool MayStartOn(Boot? boot) => guest.MayRun.IsEmpty || (guest.MayRun.Count == 1 && guest.MayRun[0] == boot);

    public bool IsNowhere => guest is { Owner: null, MayRun.IsEmpty: true };

    public bool IsHeldOnce => guest is { MayRun.Count: 1, Unheard.IsEmpty: true };

    public bool IsConfinedToOwner => MayStartOn(guest.Owner?.Boot);

    /// <summary>Whether may-run has only the owner or only unheard boots, as for nearly all guests.</summary>
    public bool IsUndisputed => guest.MayRun.Count == guest.Unheard.Count || IsConfinedToOwner;

    public IEnumerable<Boot> Holders =>
        guest.Unheard is { IsEmpty: false } asked ? guest.MayRun.Where(boot => !asked.Contains(boot)) : guest.MayRun;

    /// <summary>Whether all boots in may-run, other than the given one, have merely not answered yet.</summary>
    public bool LacksOnlyAnswers(Boot? except = null) => Holders.All(boot => boot == except);

    /// <summary>Whether a report as of that log index predates the question, and so does not answer it.</summary>
    public bool IsOutdated(long asOf) => asOf < guest.UnheardSince;

    public long NewestQuestionOrOrder => Math.Max(guest.UnheardSince, guest.Token.Index);

    public bool IsSecondRoundDue => guest.IsAskedTwice && IsNowhere;

    public bool HasMigratedAway => guest.IsElsewhere || guest.IsMovedByHand;

    /// <summary>Whether it was migrated manually, and no node has it.</summary>
    public bool HasLeftCluster => guest is { IsMovedByHand: true, MayRun.IsEmpty: true };

    /// <summary>Whether nothing suggests that a person has started or moved it since it last ran.</summary>
    public bool IsUntouched => guest is { IsNewlyWanted: false, MayHaveMoved: false, AwaitsEveryAnswer: false };

    /// <summary>Whether an operator had to act for this start, and so may have tried a manual one first.</summary>
    /// <param name="lostAt">The log index of its last host's failure. Earlier changes were to a running guest.</param>
    public bool IsManualStartLikely(long lostAt) => guest.AwaitsEveryAnswer
        || (guest is { UnseenSince: not null, AwaySince: null } && guest.ChangedIndex > guest.Token.Index
            && (guest.IsNewlyWanted || guest.ChangedIndex > lostAt));

    /// <summary>Whether it has been down for long enough for a manual start. An unknown time counts as long.</summary>
    public bool IsLate(DateTimeOffset now) => guest is { Owner: null, AwaySince: null, UnseenSince: null }
        || IsLongAgo(guest.AwaySince, now)
        || IsLongAgo(guest.UnseenSince, now);

    /// <summary>Whether time and a clean leave prove nothing about this guest on that boot.</summary>
    public bool Awaits(Boot? boot) => boot is { } known && guest.AwaitedHosts.Contains(known);

    public bool MayHaveUnknownWriterOn(Boot boot) => guest.IsStartInDoubt || Awaits(boot);

    /// <summary>Whether a copy on that boot is the only one, and has the disks that the log says.</summary>
    public bool RunsAsLoggedOn(Boot boot) => !guest.IsStartInDoubt && MayStartOn(boot);

    /// <summary>A start is ordered: from now on a copy may be alive on that boot.</summary>
    public ResourceRecord Ordered(Session session, Token token) => Owned(CopyEvent.Ordered, session, token) with
    {
        Actual = ActualState.Starting,
        // A copy from an earlier order may be alive, and keeps the definition that it was started with.
        StartedAs = guest.MayRun.IsEmpty ? null : guest.StartedAs,
        IsStartInDoubt = guest.IsStartInDoubt && !guest.MayRun.IsEmpty,
    };

    /// <summary>The owner runs it, which ends every wait.</summary>
    public ResourceRecord Confirmed() => guest with
    {
        Actual = ActualState.Started,
        AwaySince = null,
        UnseenSince = null,
        AwaitsEveryAnswer = false,
        AwaitedHosts = [],
        Borrowers = [],
        HasSavedMemory = false,
    };

    /// <summary>A node that already runs it becomes its owner. No other copy can be alive.</summary>
    public ResourceRecord Adopted(Session session, Token token) =>
        Owned(CopyEvent.Reported, session, token).Evidence.Confirmed();

    public ResourceRecord MigratingTo(Boot target) => On(CopyEvent.Ordered, target);

    public ResourceRecord Reported(params IEnumerable<Boot> boots) => On(CopyEvent.Reported, boots);

    /// <summary>The boots must answer as of that log index, or be proven dead.</summary>
    public ResourceRecord Asked(ImmutableSortedSet<Boot> boots, long index) => guest.MayRun.IsEmpty
        // The same result as the table's, but thousands of guests share one set.
        ? guest with { MayRun = boots, Unheard = boots, UnheardSince = index }
        : On(CopyEvent.Asked, boots) with { UnheardSince = index };

    /// <summary>The boot has reported the guest gone, or is proven dead.</summary>
    public ResourceRecord Released(Boot boot) => On(CopyEvent.Released, boot) with
    {
        Owner = guest.Owner?.Boot == boot ? null : guest.Owner,
        StartedAs = MayStartOn(boot) ? null : guest.StartedAs,
        HasStartPermit = guest.HasStartPermit && !MayStartOn(boot),
    };

    /// <summary>No node is known to run it, so the possible targets of a manual migration are asked.</summary>
    public ResourceRecord Exited(ImmutableSortedSet<Boot> targets, long index, bool asksTwice)
    {
        var asked = Asked(targets, index) with { IsAskedTwice = asksTwice, MayHaveMoved = guest.Owner is null };
        // With no node to ask, no copy can hold the disks that it was started with.
        return asked.MayRun.IsEmpty ? asked with { StartedAs = null } : asked;
    }

    /// <summary>It has left its owner without an order, and runs elsewhere.</summary>
    public ResourceRecord MigratedAway(bool asksTwice) =>
        guest with { IsElsewhere = true, MayHaveMoved = true, IsAskedTwice = asksTwice };

    /// <summary>Its hypervisor reports a manual migration, or a pause for one.</summary>
    public ResourceRecord MovedByHand(bool isReported = true) =>
        guest with { IsMovedByHand = guest.IsMovedByHand || isReported };

    /// <summary>A node has the manually migrated guest.</summary>
    public ResourceRecord Located() => guest with { IsMovedByHand = false };

    /// <summary>
    /// An operator has confirmed that it does not run outside the cluster, where the nodes cannot check.
    /// </summary>
    public ResourceRecord Cleared() => guest with { IsElsewhere = false, IsMovedByHand = false };

    /// <summary>
    /// HA did not watch it. Only a started guest with an owner is known to run. Any other may have exited long ago, on
    /// a lost node or on one that has not answered its stop.
    /// </summary>
    public ResourceRecord Unmonitored(bool asksTwice = false) =>
        (guest is { Owner: not null, Actual: ActualState.Started } ? guest : LongUnseen())
        with
        { IsAskedTwice = guest.IsAskedTwice || (asksTwice && guest.Owner is null), HasSavedMemory = false };

    /// <summary>It is no longer ignored or disabled.</summary>
    public ResourceRecord ManagedAgain(bool asksTwice) => guest with { IsAskedTwice = asksTwice };

    /// <summary>Its owner runs it and all other nodes have answered, so it was not in transit between them.</summary>
    public ResourceRecord FoundOnOwner() => guest with { IsAskedTwice = false };

    /// <summary>An operator has added it, or requested its start.</summary>
    public ResourceRecord Wanted() => guest with { IsNewlyWanted = guest.Owner is null };

    /// <summary>It leaves error or <c>Frozen</c>, where manual starts are likely.</summary>
    public ResourceRecord Unparked() => guest with { AwaitsEveryAnswer = true };

    public ResourceRecord AfterLogGap() => guest with { IsStartInDoubt = true };

    public ResourceRecord Unseen(DateTimeOffset? since) => guest with { UnseenSince = guest.UnseenSince ?? since };

    public ResourceRecord LongUnseen() => guest with { UnseenSince = DateTimeOffset.MinValue };

    public ResourceRecord WentDown(DateTimeOffset? at) =>
        guest.Actual != ActualState.Started ? guest with { AwaySince = guest.AwaySince ?? at }
        // It ran until now and all other nodes have answered, so its unmonitored time no longer counts.
        : guest.Unheard.IsEmpty && at is not null ? guest with { AwaySince = at, UnseenSince = null, ForcedOn = null }
        : guest with { AwaySince = at, ForcedOn = null };

    /// <summary>An unmanaged process writes one of its disks on that boot.</summary>
    public ResourceRecord WriterFound(Boot boot) => guest with { AwaitedHosts = guest.AwaitedHosts.Add(boot) };

    /// <summary>Its owner has saved its memory, or has restored it.</summary>
    public ResourceRecord Saved(bool isSaved) => guest with { HasSavedMemory = isSaved };

    /// <summary>A managed guest has one of its disks attached.</summary>
    public ResourceRecord BorrowedBy(ResourceId other) => guest with { Borrowers = guest.Borrowers.Add(other) };

    /// <summary>
    /// The boot is proven dead. It may never have learned of a newly requested guest, so that neither its lease nor
    /// its watchdog has killed a copy there.
    /// </summary>
    public ResourceRecord AwaitIfUnanswered(Boot boot) =>
        guest.IsNewlyWanted && StateOf(boot) == CopyState.Unheard ? WriterFound(boot) : guest;

    public ResourceRecord NodeRemoved(NodeName node) =>
        guest with { AwaitedHosts = guest.AwaitedHosts.Except(guest.AwaitedHosts.Where(boot => boot.Node == node)) };

    /// <summary>For placement's forecasts, which are never committed: as if only these boots could run it.</summary>
    public ResourceRecord Assuming(ImmutableSortedSet<Boot> boots) => guest with { MayRun = boots };

    private ResourceRecord Owned(CopyEvent how, Session session, Token token) => On(how, session.Boot) with
    {
        Owner = session,
        Token = token,
        LastNode = session.Node,
        HasSavedMemory = guest.HasSavedMemory && guest.LastNode == session.Node,
        WaitsSince = null,
        LostStorage = null,
        IsElsewhere = false,
        IsMovedByHand = false,
        MayHaveMoved = false,
        IsAskedTwice = false,
        IsNewlyWanted = false,
    };

    private ResourceRecord On(CopyEvent happened, params IEnumerable<Boot> boots)
    {
        var (mayRun, unheard) = (guest.MayRun, guest.Unheard);
        foreach (var boot in boots)
        {
            var next = Next(StateOf(boot), happened);
            mayRun = next == CopyState.Absent ? mayRun.Remove(boot) : mayRun.Add(boot);
            unheard = next == CopyState.Unheard ? unheard.Add(boot) : unheard.Remove(boot);
        }

        return guest with { MayRun = mayRun, Unheard = unheard };
    }

    private static bool IsLongAgo(DateTimeOffset? since, DateTimeOffset now) => now - since >= LateAfter || now < since;
}
