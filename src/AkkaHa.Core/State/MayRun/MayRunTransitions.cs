using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>
/// Where copies of guests may be alive. Starts and reports add boots; only a node's own answer, a newer session's full report, or a proof
/// takes one out. Every change of a resource's may-run is in this file.
/// </summary>
internal static class MayRunTransitions
{
    /// <summary>A start is committed: from here on a copy may be alive on that boot.</summary>
    public static ResourceRecord Order(ResourceRecord resource, Session session, Token token) => resource with
    {
        Actual = ActualState.Starting,
        Owner = session,
        Token = token,
        MayRun = resource.MayRun.Add(session.Boot),
        Unheard = resource.Unheard.Remove(session.Boot),
        LastNode = session.Node,
        WaitsSince = null,
        LostStorage = null,
        IsElsewhere = false,
        IsMovedByHand = false,
        MayHaveMoved = false,
        IsAskedTwice = false,
        IsNewlyWanted = false,
        // Where a copy of an earlier order may be alive, that one is asked to go on.
        StartedAs = resource.MayRun.IsEmpty ? null : resource.StartedAs,
        IsStartInDoubt = resource.IsStartInDoubt && !resource.MayRun.IsEmpty,
    };

    /// <summary>A node runs the guest already, and no other copy can be alive: it belongs there from now on.</summary>
    public static ResourceRecord Adopt(ResourceRecord resource, Session session, Token token) => resource with
    {
        AwaySince = null,
        UnseenSince = null,
        AwaitsEveryAnswer = false,
        IsNewlyWanted = false,
        AwaitedHosts = [],
        Actual = ActualState.Started,
        Owner = session,
        Token = token,
        MayRun = resource.MayRun.Add(session.Boot),
        Unheard = resource.Unheard.Remove(session.Boot),
        LastNode = session.Node,
        WaitsSince = null,
        LostStorage = null,
        IsElsewhere = false,
        IsMovedByHand = false,
        MayHaveMoved = false,
        IsAskedTwice = false,
    };

    /// <summary>
    /// HA did not know of the guest, or did not watch it: every boot that is not proven dead may run it, until it answers afresh or is proven.
    /// </summary>
    public static ResourceRecord Unwatched(ClusterState state, ResourceRecord resource, long index) =>
        Ask(Unseen(resource), LiveBoots.Of(state.Nodes), index);

    /// <summary>The cluster was disarmed, and nobody watched these guests. A migration that is under way tells of its own where they are.</summary>
    public static ClusterState AfterDisarming(ClusterState state, SetArmed arming, long index)
    {
        foreach (var id in arming.Unwatched)
        {
            if (state.Resources.TryGetValue(id, out var resource) && resource.Migration is null)
                state = state.With(Settle(state, Unwatched(state, resource.LongUnseen() with { IsAskedTwice = resource.IsAskedTwice || (arming.AsksTwice && resource.Owner is null) }, index)));
        }

        return state;
    }

    /// <summary>
    /// It was stopped, and is wanted again. Somebody may have started it by hand on a node that was lost since, or whose daemon is stopped: that one answers nobody, so it is
    /// proven off first.
    /// </summary>
    /// <param name="state">The state before.</param>
    /// <param name="resource">The resource.</param>
    /// <param name="stoppedAt">The newest order for it: the one that stopped it, or an earlier one.</param>
    /// <param name="index">The entry that wants it again.</param>
    public static ResourceRecord WantedAgain(ClusterState state, ResourceRecord resource, long stoppedAt, long index)
    {
        ImmutableSortedSet<Boot> lost = [.. from node in state.Nodes.Values where (node is { Condition: NodeCondition.Lost, Admitted: not null, HoldsStrangers: true } && node.DenialIndex > stoppedAt) || node.HostMayBeOn select node.Admitted!.Value];
        lost = ManualStarts.Suspects(state, resource, lost);
        return resource is { Owner: null, MayRun.IsEmpty: true } && !lost.IsEmpty ? Ask(Unseen(resource), lost, index) : Unseen(resource);
    }

    /// <summary>
    /// A person says that a node is dead, and may have started its guests by hand before that. Nodes that are online say so before each start. A host that may be on and answers
    /// nobody must answer, or be proven off.
    /// </summary>
    /// <param name="before">The state before the proof.</param>
    /// <param name="state">The state in which its guests are known to be dead.</param>
    /// <param name="index">The entry with the proof.</param>
    public static ClusterState AskHosts(ClusterState before, ClusterState state, long index)
    {
        var hosts = LiveBoots.Silent(state.Nodes).Union(state.Nodes.Values.Where(node => node is { Condition: NodeCondition.Lost, Admitted: not null, HoldsStrangers: true }).Select(node => node.Admitted!.Value));
        foreach (var (id, resource) in state.Resources)
        {
            var isReleased = before.Resources[id] is { MayRun.IsEmpty: false } held && !ReferenceEquals(held, resource);
            if (isReleased && resource is { IsWanted: true, Owner: null } && resource.MayRun.All(resource.Unheard.Contains))
            {
                var (unseen, suspects) = (resource.LongUnseen(), ManualStarts.Suspects(state, resource, hosts));
                state = state.With(suspects.IsEmpty ? unseen : Settle(state, Ask(unseen, suspects, index)));
            }
        }

        return state;
    }

    /// <summary>It is about to be started after a long time: hosts that may be on must say first that nobody has started it there.</summary>
    public static ResourceRecord Sought(ClusterState state, ResourceRecord resource, ImmutableSortedSet<Boot> hosts, long index) => Settle(state, Ask(resource, hosts, index));

    /// <summary>
    /// A host that may be on answers nobody from here on. Of the guests that wait for a start, somebody may start one there by hand: they wait for its answer, or a proof.
    /// </summary>
    public static ClusterState FallSilent(ClusterState state, Boot boot, long index, DateTimeOffset? now)
    {
        foreach (var (_, resource) in state.Resources)
        {
            // One in error, too: it is tried again by itself.
            if (!resource.MayRun.Contains(boot) && resource.MayRunByHand(now)
                && !ManualStarts.IsExempt(state, state.Nodes[boot.Node], resource))
                state = state.With(Settle(state, Ask(resource, [boot], index)));
        }

        return state;
    }

    // An owner tells only that it runs as long as nothing is under way: it may have ended long ago on a node that was lost, or whose answer to its stop is out.
    private static ResourceRecord Unseen(ResourceRecord resource) => resource is { Owner: not null, Actual: ActualState.Started } ? resource : resource.LongUnseen();

    private static ResourceRecord Ask(ResourceRecord resource, ImmutableSortedSet<Boot> boots, long index)
    {
        if (resource.MayRun.IsEmpty)
            return resource with { MayRun = boots, Unheard = boots, UnheardSince = index };

        var mayRun = resource.MayRun;
        var unheard = resource.Unheard;
        // Of a boot that is in may-run by an order, the answer to that order tells.
        foreach (var boot in boots.Except(resource.MayRun))
        {
            mayRun = mayRun.Add(boot);
            unheard = unheard.Add(boot);
        }

        return resource with { MayRun = mayRun, Unheard = unheard, UnheardSince = index };
    }

    /// <summary>
    /// An operator has begun a new generation, or restored the only voter. What was committed before may be missing in this log: a start, the return of
    /// a node, or that guests live without a lease. So every boot that may live answers afresh for all that HA cares for, what stood as offline is proven
    /// to be off once more, and no time proves a boot dead before it has said that it goes by its lease.
    /// </summary>
    /// <param name="state">The state before.</param>
    /// <param name="index">The entry that says so.</param>
    /// <param name="off">The voters that were left out: a device or the operator says that they are off.</param>
    public static ClusterState Doubt(ClusterState state, long index, ImmutableSortedSet<NodeName> off)
    {
        foreach (var node in state.Nodes.Values.Where(n => n.Admitted is not null && !off.Contains(n.Name)))
            state = state.With(NodeTransitions.Doubt(node, index));

        var left = state with { Nodes = state.Nodes.RemoveRange(off) };
        foreach (var (_, resource) in state.Resources)
        {
            var doubted = resource with { IsStartInDoubt = true };
            state = state.With(resource is { Removed: false, Requested: RequestedState.Started or RequestedState.Stopped } ? Settle(state, Unwatched(left, doubted, index)) : doubted);
        }

        return state;
    }

    /// <summary>Another definition: what may be alive goes on as it was started. Of what was never started nothing is kept.</summary>
    public static ResourceRecord Redefine(ResourceRecord resource, ResourceDefinition definition)
    {
        var started = resource.StartedAs ?? resource.Definition;
        var isSame = started.MemoryMib == definition.MemoryMib && started.Cpus == definition.Cpus
            && started.Disks.SequenceEqual(definition.Disks) && started.Hardware == definition.Hardware;
        return resource with { Definition = definition, StartedAs = isSame || resource.MayRun.IsEmpty || (resource.Owner is null && resource.Token == Token.None) ? null : started };
    }

    /// <summary>The boot answered that it runs the guest no more, or is proven dead.</summary>
    public static ResourceRecord Release(ResourceRecord resource, Boot boot)
    {
        var next = Without(resource, boot);
        if (next.Owner?.Boot == boot)
            next = next with { Owner = null };
        return next;
    }

    /// <summary>
    /// Its owner has handed the guest over, and HA did not ask for that: it lives on where somebody has moved it, and is started nowhere before every
    /// boot that may be that place has answered.
    /// </summary>
    /// <param name="state">The state before.</param>
    /// <param name="entry">The entry that says so.</param>
    /// <param name="resource">The resource.</param>
    /// <param name="boot">Its owner.</param>
    /// <param name="isAskedTwice">False for an entry of an earlier version, after which the nodes were asked once.</param>
    public static ResourceRecord MovedAway(ClusterState state, LogEntry entry, ResourceRecord resource, Boot boot, bool isAskedTwice) =>
        Settle(state, Unwatched(state, ReleaseTo(resource, boot), entry.Index)) with { IsElsewhere = true, MayHaveMoved = true, IsAskedTwice = isAskedTwice };

    /// <summary>
    /// Its process ended on its owner, and nobody there knows why: it may have crashed, or live on where somebody has moved it. The nodes that
    /// guests can be moved to are asked before it is started again. A node that was lost long before the end is not: it took in no guest, and its proof may take a person.
    /// </summary>
    public static ResourceRecord Ended(ClusterState state, LogEntry entry, ResourceRecord resource, Boot boot, ImmutableArray<Boot> lostLately = default) =>
        AskAgain(state, entry, ReleaseTo(resource, boot), lostLately) with { IsAskedTwice = true };

    /// <summary>Nothing is known to run it any more. Somebody may have moved it meanwhile, so the nodes that it can be moved to are asked anew.</summary>
    public static ResourceRecord AskAgain(ClusterState state, LogEntry entry, ResourceRecord resource, ImmutableArray<Boot> lostLately = default)
    {
        var taking = LiveBoots.TakingIn(state.Nodes);
        if (!lostLately.IsDefaultOrEmpty)
            taking = taking.Union(lostLately.Where(b => IsLost(state, b) && state.Nodes[b.Node].TakesMovedGuests));
        var ended = resource with { IsAskedTwice = false, MayHaveMoved = resource.Owner is null };
        var asked = Ask(ended, ManualStarts.Suspects(state, resource, taking), entry.Index);
        // With nobody to ask, no copy can hold the disks that it was started with.
        return Settle(state, asked.MayRun.IsEmpty ? asked with { StartedAs = null } : asked);
    }

    /// <summary>A boot was taken out of may-run. Where that was the last one, all nodes are asked once more if one round is not enough.</summary>
    /// <param name="state">The state before.</param>
    /// <param name="entry">The entry that says so.</param>
    /// <param name="before">The resource before.</param>
    /// <param name="released">The resource without that boot.</param>
    public static ResourceRecord Left(ClusterState state, LogEntry entry, ResourceRecord before, ResourceRecord released) =>
        released is { IsAskedTwice: true, Owner: null, MayRun.IsEmpty: true } ? AskAgain(state, entry, released with { StartedAs = before.StartedAs }) : Settle(state, released);

    // Wherever it may live on, it has the disks that it was started with.
    private static ResourceRecord ReleaseTo(ResourceRecord resource, Boot boot) => Release(resource, boot) with { StartedAs = resource.StartedAs };

    /// <summary>A boot runs the guest no more: where the resource stands now.</summary>
    /// <param name="state">The state before.</param>
    /// <param name="entry">The entry that says so.</param>
    /// <param name="resource">The resource.</param>
    /// <param name="boot">The boot.</param>
    /// <param name="isWhole">For the source of a migration: whether it said that the destination has all of the guest.</param>
    public static ResourceRecord Leave(ClusterState state, LogEntry entry, ResourceRecord resource, Boot boot, bool isWhole)
    {
        if (resource.Migration is null)
            return Left(state, entry, resource, Release(resource, boot));
        return MoveTransitions.Released(state, entry, Without(resource, boot), boot, isWhole);
    }

    private static ResourceRecord Without(ResourceRecord resource, Boot boot)
    {
        var left = resource.MayRun.Remove(boot);
        return resource with { MayRun = left, Unheard = resource.Unheard.Remove(boot), StartedAs = left.IsEmpty ? null : resource.StartedAs };
    }

    /// <summary>Boots are proven dead: whatever they may have run, they run no more.</summary>
    public static ClusterState ReleaseBoots(ClusterState state, LogEntry entry, Func<Boot, bool> isDead)
    {
        foreach (var (_, resource) in state.Resources)
        {
            // Nearly all have one boot at most; an enumerator for each would cost more than all the rest.
            if (resource.MayRun.IsEmpty || (resource.MayRun.Count == 1 ? !isDead(resource.MayRun[0]) : !resource.MayRun.Any(isDead)))
                continue;
            state = Keep(state, resource.MayRun.Where(isDead).Aggregate(resource, (next, boot) => LeaveDead(state, entry, next, boot)));
        }

        return state;
    }

    // A source that did not answer may have run on by itself, and written, after its guest had arrived: what arrived is older than its disk then.
    private static ResourceRecord LeaveDead(ClusterState state, LogEntry entry, ResourceRecord resource, Boot boot) =>
        Leave(state, entry, UnseenEnds.WithBoot(IsUnanswered(resource, boot) ? resource with { AwaitedHosts = resource.AwaitedHosts.Add(boot) } : resource, boot, entry), boot, isWhole: false);

    // An operator has asked for it, and that node may never have heard of it. Then neither its lease nor its watchdog has ended a copy there.
    private static bool IsUnanswered(ResourceRecord resource, Boot boot) => resource.IsNewlyWanted && resource.Unheard.Contains(boot);

    /// <summary>A boot is lost: what it may run waits for a proof.</summary>
    /// <param name="state">The state before.</param>
    /// <param name="entry">The entry that says so.</param>
    /// <param name="boot">The boot.</param>
    /// <param name="since">Since when its guests are taken for gone.</param>
    /// <param name="now">The time of the loss; null where no clock tells.</param>
    public static ClusterState AwaitProof(ClusterState state, LogEntry entry, Boot boot, DateTimeOffset? since, DateTimeOffset? now)
    {
        foreach (var (_, resource) in state.Resources)
        {
            if (resource.Actual is ActualState.Error || !resource.MayRun.Contains(boot))
                continue;

            // Of a guest that another node runs, or is ordered to, the lost boot only has not answered yet.
            if (resource.Owner is { } owner && owner.Boot != boot && resource.Unheard.Contains(boot))
                continue;
            state = state.With(resource.Migration is not null
                ? MoveTransitions.Lost(state, entry, UnseenEnds.IsMovedThrough(resource, boot) ? resource with { UnseenSince = resource.UnseenSince ?? since } : resource, boot.Node)
                : resource.Gone(since) with { Actual = ActualState.Fence, WaitsSince = null });
        }

        return state.Nodes[boot.Node].HoldsStrangers ? FallSilent(state, boot, entry.Index, now) : state;
    }

    /// <summary>
    /// A new session's full report: what it runs is taken into may-run and adopted where that is safe; what it does not run, it runs no more,
    /// since orders to its older sessions are refused.
    /// </summary>
    public static ClusterState TakeReport(ClusterState state, LogEntry entry, NodeReport report)
    {
        var session = report.Session;
        // Nobody knows when a guest ended while its daemon was away: it may have been moved to any node that is lost by now.
        ImmutableArray<Boot> lost = [.. from node in state.Nodes.Values where node is { Condition: NodeCondition.Lost, Admitted: not null } select node.Admitted!.Value];
        // That is where they were moved to. What the node that they have left finds may be the paused source.
        foreach (var id in report.KilledUnjoined.Concat(report.Guests.Values.Where(guest => !guest.IsReleased).Select(guest => guest.Id)))
        {
            if (state.Resources.GetValueOrDefault(id) is { IsMovedByHand: true } moved && moved.LastNode != session.Node)
                state = state.With(moved with { IsMovedByHand = false });
        }

        state = NoteEarlierMoves(state, report);
        foreach (var (_, resource) in state.Resources)
        {
            var guest = report.Of(resource.Id);
            // The paused process of a stopped guest's backup ends with that backup, and blocks starts while reported.
            var isBackup = guest is { State: GuestState.Incoming, Standstill: Standstill.PlatformTask }
                && resource is { Requested: RequestedState.Stopped, Owner: null };
            if (guest is null || guest.IsReleased || isBackup)
            {
                // A look that is older than the question is no answer to it.
                var isOld = report.AsOf < resource.UnheardSince && resource.Unheard.Contains(session.Boot);
                if (guest?.State == GuestState.Departed && resource.Migration is null && resource.Owner?.Boot == session.Boot)
                    state = state.With(MovedAway(state, entry, resource with { IsMovedByHand = resource.IsMovedByHand || guest.IsMovedByHand }, session.Boot, report.FindsCopies));
                else if (report.FindsCopies && resource is { Actual: ActualState.Started, Migration: null } && resource.Owner?.Boot == session.Boot)
                    state = state.With(Ended(state, entry, resource.LongUnseen(), session.Boot, lost));
                else if (report.FindsCopies && !isOld && IsLastUnheard(state, resource, session.Boot))
                    state = state.With(Ended(state, entry, resource, session.Boot, lost));
                else if (resource.MayRun.Contains(session.Boot) && !isOld)
                    state = Keep(state, Leave(state, entry, UnseenEnds.WithReport(resource, report), session.Boot, guest?.State == GuestState.Departed));
                continue;
            }

            if (resource.Migration?.Involves(session.Boot) == true && resource.MayRun.Contains(session.Boot))
            {
                state = state.With(MoveTransitions.Rejoined(resource, session));
                continue;
            }

            // No order of this session is open, so its first word about the guest stands without a token of its own.
            var held = resource with { MayRun = resource.MayRun.Add(session.Boot), Unheard = resource.Unheard.Remove(session.Boot) };
            if (held.MayRun.Count > 1)
            {
                // No order of the older session reaches this one; and the others can be asked, or told to stop, with a token alone.
                if (held.Owner?.Boot == session.Boot)
                    held = held with { Owner = session, Token = new Token(entry.Epoch, entry.Index) };
                else if (held.Token == Token.None)
                    held = held with { Token = new Token(entry.Epoch, entry.Index) };
                // Those that only have not answered yet do not speak against it.
                if (held.MayRun.All(b => b == session.Boot || held.Unheard.Contains(b)))
                {
                    state = state.With(Settle(state, held));
                    continue;
                }

                state = state.With(Settle(state, held)).WithIncident(entry.Index, resource.Id.ToString(),
                    $"{session.Node} reports {resource.Id} as running while a copy may be alive on {string.Join(", ", held.MayRun.Where(b => b != session.Boot))}; it is not adopted.");
                continue;
            }

            state = state.With(resource.Actual switch
            {
                ActualState.Stopping or ActualState.Relocating => held with { Owner = session, Token = new Token(entry.Epoch, entry.Index) },
                ActualState.Error => held with { Owner = session, Token = guest.Token },
                // It waits for a guest that nobody sends any more.
                _ when guest.State == GuestState.Incoming =>
                    held with { Actual = ActualState.Stopping, Owner = session, Token = new Token(entry.Epoch, entry.Index) },
                // It stands still after a migration away that is settled: the new token has it run on.
                _ when guest.State == GuestState.AtSwitchOver => Adopt(held, session, new Token(entry.Epoch, entry.Index)),
                _ => Adopt(held, session, guest.Token) with { IsMovedByHand = held.IsMovedByHand },
            });
        }

        return state;
    }

    // An earlier session of the boot has seen them leave, and no CRM has heard of it.
    private static ClusterState NoteEarlierMoves(ClusterState state, NodeReport report) => report.MovedByHand.Aggregate(state, (next, id) =>
        next.Resources.GetValueOrDefault(id) is { Migration: null } resource && resource.Owner?.Boot == report.Session.Boot ? next.With(resource with { IsMovedByHand = true }) : next);

    /// <summary>The last report of a session: what somebody has migrated away from there is not taken for ended.</summary>
    public static ClusterState TakeMoves(ClusterState state, LogEntry entry, NodeReport report)
    {
        state = NoteEarlierMoves(state, report);
        foreach (var guest in report.Guests.Values.Where(guest => guest.IsMovedByHand))
        {
            if (state.Resources.GetValueOrDefault(guest.Id) is { Migration: null } resource && resource.Owner == report.Session)
                state = Keep(state, MovedAway(state, entry, resource with { IsMovedByHand = true }, report.Session.Boot, isAskedTwice: true));
        }

        return state;
    }

    /// <summary>A boot has a copy that nobody has ordered: it counts until that boot says that it has ended, or is proven off.</summary>
    public static ResourceRecord Reported(ResourceRecord resource, Boot boot, long index) => Ask(resource, [boot], index);

    /// <summary>A boot that is not admitted says what lives there: each guest that the log does not place there waits for its answer, or a proof.</summary>
    public static ClusterState LivesOn(ClusterState state, LogEntry entry, NodeReport report)
    {
        var boot = report.Session.Boot;
        foreach (var guest in report.Guests.Values)
        {
            if (!guest.IsReleased && state.Resources.TryGetValue(guest.Id, out var resource) && !resource.MayRun.Contains(boot))
                state = state.With(Settle(state, Ask(resource, [boot], entry.Index)));
        }

        return state;
    }

    // The others answered while a copy was alive here; since then it may have been moved to one of them.
    private static bool IsLastUnheard(ClusterState state, ResourceRecord resource, Boot boot) =>
        resource is { Owner: null, Migration: null, MayRun.Count: 1 } && resource.Unheard.Contains(boot)
        && !ManualStarts.Suspects(state, resource, LiveBoots.TakingIn(state.Nodes)).IsSubsetOf(resource.MayRun);

    /// <summary>The denial of a boot was lifted before anything was done about it: what waited for a proof of its death waits no more.</summary>
    public static ClusterState LiftDenial(ClusterState state, Boot boot)
    {
        foreach (var (_, resource) in state.Resources)
        {
            if (resource.Actual == ActualState.Fence && resource.MayRun.Contains(boot))
                state = state.With(Settle(state, resource));
        }

        return state;
    }

    /// <summary>Where a resource stands once its may-run, or what is known of the boots in it, has changed.</summary>
    public static ResourceRecord Settle(ClusterState state, ResourceRecord resource)
    {
        if (resource.Actual is ActualState.Error or ActualState.Frozen || resource.Migration is not null)
            return resource;
        if (resource.Owner is null)
            return resource with { Actual = Standing(state, resource) };
        // Its owner is heard again, or waited only for another boot's proof: the answer to the newest order tells whether it runs.
        return resource.Actual == ActualState.Fence && !resource.MayRun.Any(boot => IsLost(state, boot))
            ? resource with { AwaySince = null, Actual = ActualState.Started }
            : resource;
    }

    /// <summary>Where a resource stands that nothing is ordered for.</summary>
    public static ActualState Standing(ClusterState state, ResourceRecord resource)
    {
        if (resource.MayRun.Any(boot => IsLost(state, boot)))
            return ActualState.Fence;
        return resource.Requested == RequestedState.Started ? ActualState.Recovery : ActualState.Stopped;
    }

    /// <summary>Whether a copy on that boot waits for a proof.</summary>
    public static bool IsLost(ClusterState state, Boot boot) =>
        state.Nodes.TryGetValue(boot.Node, out var node) && node.Admitted == boot && node.Condition == NodeCondition.Lost;

    /// <summary>Puts the resource back, or drops a tombstone of which no copy can be alive.</summary>
    public static ClusterState Keep(ClusterState state, ResourceRecord resource) =>
        resource.IsSplit && resource.MayRun.All(boot => boot == resource.Owner?.Boot) ? Keep(state, resource with { IsSplit = false })
        : resource is { Removed: true, MayRun.IsEmpty: true }
            ? state with { Resources = state.Resources.Remove(resource.Id) }
            : state.With(resource);
}
