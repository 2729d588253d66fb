using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Moves;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Core.State.MayRun;

/// <summary>
/// Tracks may-run, the boots on which a copy of a guest may be alive. Starts and reports add boots. Only a node's own
/// answer, a newer session's full report or a proof removes one. Migrations and splits add their boots in
/// <see cref="MoveTransitions"/> and <see cref="AuditTransitions"/>.
/// </summary>
internal static class MayRunTransitions
{
    /// <summary>Records an ordered start: from now on a copy may be alive on that boot.</summary>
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
        // A copy from an earlier order may be alive, and keeps the definition that it was started with.
        StartedAs = resource.MayRun.IsEmpty ? null : resource.StartedAs,
        IsStartInDoubt = resource.IsStartInDoubt && !resource.MayRun.IsEmpty,
    };

    /// <summary>Makes a node the owner of a guest that it already runs. No other copy can be alive.</summary>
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
    /// HA did not know or monitor the guest, so every live boot may run it until that boot answers again or is proven
    /// dead.
    /// </summary>
    public static ResourceRecord Unmonitored(ClusterState state, ResourceRecord resource, long index) =>
        Ask(Unseen(resource), LiveBoots.Of(state.Nodes), index);

    /// <summary>
    /// Asks about the guests that went unmonitored while the cluster was disarmed. A migration in progress locates its
    /// guest by itself.
    /// </summary>
    public static ClusterState AfterDisarming(ClusterState state, SetArmed arming, long index)
    {
        foreach (var id in arming.Unwatched)
        {
            if (!state.Resources.TryGetValue(id, out var resource) || resource.Migration is not null)
                continue;
            var isAskedTwice = resource.IsAskedTwice || (arming.AsksTwice && resource.Owner is null);
            var unseen = resource.LongUnseen() with { IsAskedTwice = isAskedTwice };
            state = state.With(Settle(state, Unmonitored(state, unseen, index)));
        }

        return state;
    }

    /// <summary>
    /// A stopped guest is requested to start again. It may have been started manually on a node that was lost since, or
    /// whose daemon is stopped. Such a node cannot answer, so it is proven off first. <paramref name="stoppedAt"/> is
    /// the index of the guest's latest order: the stop, or an earlier one.
    /// </summary>
    public static ResourceRecord WantedAgain(ClusterState state, ResourceRecord resource, long stoppedAt, long index)
    {
        ImmutableSortedSet<Boot> lost =
        [
            .. from node in state.Nodes.Values
               where (IsLostSuspect(node) && node.DenialIndex > stoppedAt) || node.HostMayBeOn
               select node.Admitted!.Value,
        ];
        lost = ManualStarts.Suspects(state, resource, lost);
        return resource is { Owner: null, MayRun.IsEmpty: true } && !lost.IsEmpty
            ? Ask(Unseen(resource), lost, index)
            : Unseen(resource);
    }

    /// <summary>
    /// An operator has confirmed that a node is dead, and may have started its guests manually before. Online nodes are
    /// asked before every start anyway. A silent host that may be on must answer or be proven off.
    /// </summary>
    /// <param name="before">The state before the proof.</param>
    /// <param name="state">The state with the dead node's guests released.</param>
    /// <param name="index">The entry with the proof.</param>
    public static ClusterState AskHosts(ClusterState before, ClusterState state, long index)
    {
        var hosts = LiveBoots.Silent(state.Nodes)
            .Union(state.Nodes.Values.Where(IsLostSuspect).Select(node => node.Admitted!.Value));
        foreach (var (id, resource) in state.Resources)
        {
            var isReleased = before.Resources[id] is { MayRun.IsEmpty: false } held && !ReferenceEquals(held, resource);
            var awaitsStart = isReleased && resource is { IsWanted: true, Owner: null };
            if (awaitsStart && resource.MayRun.All(resource.Unheard.Contains))
            {
                var (unseen, suspects) = (resource.LongUnseen(), ManualStarts.Suspects(state, resource, hosts));
                state = state.With(suspects.IsEmpty ? unseen : Settle(state, Ask(unseen, suspects, index)));
            }
        }

        return state;
    }

    /// <summary>Before a late start, the hosts that may be on must confirm that they do not run the guest.</summary>
    public static ResourceRecord AskBeforeLateStart(
        ClusterState state, ResourceRecord resource, ImmutableSortedSet<Boot> hosts, long index) =>
        Settle(state, Ask(resource, hosts, index));

    /// <summary>
    /// A host that may be on stops answering. Guests that wait for a start could be started there manually, so they
    /// wait for its answer or a proof.
    /// </summary>
    public static ClusterState FallSilent(ClusterState state, Boot boot, long index, DateTimeOffset? now)
    {
        foreach (var (_, resource) in state.Resources)
        {
            // This includes guests in error, which are retried automatically.
            if (!resource.MayRun.Contains(boot) && resource.MayRunByHand(now)
                && !ManualStarts.IsExempt(state, state.Nodes[boot.Node], resource))
                state = state.With(Settle(state, Ask(resource, [boot], index)));
        }

        return state;
    }

    private static bool IsLostSuspect(NodeRecord node) =>
        node is { Condition: NodeCondition.Lost, Admitted: not null, HoldsStrangers: true };

    // Only a started guest with an owner is known to run. Any other may have exited long ago, on a lost node or on one
    // that has not answered its stop.
    private static ResourceRecord Unseen(ResourceRecord resource) =>
        resource is { Owner: not null, Actual: ActualState.Started } ? resource : resource.LongUnseen();

    private static ResourceRecord Ask(ResourceRecord resource, ImmutableSortedSet<Boot> boots, long index)
    {
        if (resource.MayRun.IsEmpty)
            return resource with { MayRun = boots, Unheard = boots, UnheardSince = index };

        var mayRun = resource.MayRun;
        var unheard = resource.Unheard;
        // A boot that is in may-run because of an order answers that order instead.
        foreach (var boot in boots.Except(resource.MayRun))
        {
            mayRun = mayRun.Add(boot);
            unheard = unheard.Add(boot);
        }

        return resource with { MayRun = mayRun, Unheard = unheard, UnheardSince = index };
    }

    /// <summary>
    /// An operator has begun a new generation or restored the sole voter, so the log may lack a start, a node's return
    /// or a disarming. Every live boot must report again on all managed guests, offline nodes need a new proof, and
    /// time proves no boot dead until it confirms that it obeys its lease. <paramref name="off"/> holds the excluded
    /// voters, which are off according to a device or the operator.
    /// </summary>
    public static ClusterState AfterLogGap(ClusterState state, long index, ImmutableSortedSet<NodeName> off)
    {
        foreach (var node in state.Nodes.Values.Where(n => n.Admitted is not null && !off.Contains(n.Name)))
            state = state.With(NodeTransitions.AfterLogGap(node, index));

        var left = state with { Nodes = state.Nodes.RemoveRange(off) };
        foreach (var (_, resource) in state.Resources)
        {
            var unverified = resource with { IsStartInDoubt = true };
            var isManaged = resource is { Removed: false, Requested: RequestedState.Started or RequestedState.Stopped };
            state = state.With(isManaged ? Settle(state, Unmonitored(left, unverified, index)) : unverified);
        }

        return state;
    }

    /// <summary>Changes the definition. If a started copy may be alive, its old definition is kept too.</summary>
    public static ResourceRecord Redefine(ResourceRecord resource, ResourceDefinition definition)
    {
        var started = resource.StartedAs ?? resource.Definition;
        var isSame = started.MemoryMib == definition.MemoryMib && started.Cpus == definition.Cpus
            && started.Disks.SequenceEqual(definition.Disks) && started.Hardware == definition.Hardware;
        var dropsOld = isSame || resource.MayRun.IsEmpty || (resource.Owner is null && resource.Token == Token.None);
        return resource with { Definition = definition, StartedAs = dropsOld ? null : started };
    }

    /// <summary>Removes a boot that has reported the guest gone, or is proven dead.</summary>
    public static ResourceRecord Release(ResourceRecord resource, Boot boot)
    {
        var next = Without(resource, boot);
        if (next.Owner?.Boot == boot)
            next = next with { Owner = null };
        return next;
    }

    /// <summary>
    /// The guest has migrated away from its owner without an order. It runs elsewhere, so it is not started until every
    /// possible destination has answered. <paramref name="isAskedTwice"/> is false for entries of earlier versions,
    /// which asked the nodes once.
    /// </summary>
    public static ResourceRecord MigratedAway(
        ClusterState state, LogEntry entry, ResourceRecord resource, Boot boot, bool isAskedTwice) =>
        Settle(state, Unmonitored(state, ReleaseKeepingDisks(resource, boot), entry.Index))
            with { IsElsewhere = true, MayHaveMoved = true, IsAskedTwice = isAskedTwice };

    /// <summary>
    /// The guest's process has exited for an unknown reason: it crashed, or was migrated away manually. The possible
    /// destinations are asked before a restart. A node that was lost long before is not asked: it cannot have received
    /// the guest, and its proof may need an operator.
    /// </summary>
    public static ResourceRecord Exited(
        ClusterState state,
        LogEntry entry,
        ResourceRecord resource,
        Boot boot,
        ImmutableArray<Boot> recentlyLost = default) =>
        AskAgain(state, entry, ReleaseKeepingDisks(resource, boot), recentlyLost) with { IsAskedTwice = true };

    /// <summary>
    /// No node is known to run the guest. It may have been migrated meanwhile, so its possible destinations are asked
    /// again.
    /// </summary>
    public static ResourceRecord AskAgain(
        ClusterState state, LogEntry entry, ResourceRecord resource, ImmutableArray<Boot> recentlyLost = default)
    {
        var targets = LiveBoots.MigrationTargets(state.Nodes);
        if (!recentlyLost.IsDefaultOrEmpty)
            targets = targets.Union(recentlyLost.Where(b => IsLost(state, b) && state.Nodes[b.Node].TakesMovedGuests));
        var ended = resource with { IsAskedTwice = false, MayHaveMoved = resource.Owner is null };
        var asked = Ask(ended, ManualStarts.Suspects(state, resource, targets), entry.Index);
        // With no node to ask, no copy can hold the disks that it was started with.
        return Settle(state, asked.MayRun.IsEmpty ? asked with { StartedAs = null } : asked);
    }

    /// <summary>
    /// Follows a boot's removal from may-run. If it was the last one and a second round is required, the nodes are
    /// asked again.
    /// </summary>
    public static ResourceRecord AfterRemoval(
        ClusterState state, LogEntry entry, ResourceRecord before, ResourceRecord released) =>
        released is { IsAskedTwice: true, Owner: null, MayRun.IsEmpty: true }
            ? AskAgain(state, entry, released with { StartedAs = before.StartedAs })
            : Settle(state, released);

    // Wherever the guest may run now, it has the disks that it was started with.
    private static ResourceRecord ReleaseKeepingDisks(ResourceRecord resource, Boot boot) =>
        Release(resource, boot) with { StartedAs = resource.StartedAs };

    /// <summary>
    /// Removes a boot from may-run and updates the resource's state. <paramref name="isHandedOver"/> says that a migration's
    /// source has reported a complete hand-over.
    /// </summary>
    public static ResourceRecord RemoveBoot(
        ClusterState state, LogEntry entry, ResourceRecord resource, Boot boot, bool isHandedOver)
    {
        if (resource.Migration is null)
            return AfterRemoval(state, entry, resource, Release(resource, boot));
        return MoveTransitions.Released(state, entry, Without(resource, boot), boot, isHandedOver);
    }

    private static ResourceRecord Without(ResourceRecord resource, Boot boot)
    {
        var remaining = resource.MayRun.Remove(boot);
        return resource with
        {
            MayRun = remaining,
            Unheard = resource.Unheard.Remove(boot),
            StartedAs = remaining.IsEmpty ? null : resource.StartedAs,
        };
    }

    /// <summary>Removes boots that are proven dead from the may-run of every resource.</summary>
    public static ClusterState ReleaseBoots(ClusterState state, LogEntry entry, Func<Boot, bool> isDead)
    {
        foreach (var (_, resource) in state.Resources)
        {
            // Nearly all resources have at most one boot, and an enumerator for each would dominate the cost.
            var mayRun = resource.MayRun;
            if (mayRun.IsEmpty || (mayRun.Count == 1 ? !isDead(mayRun[0]) : !mayRun.Any(isDead)))
                continue;
            var released = mayRun.Where(isDead).Aggregate(resource, (next, boot) => RemoveDeadBoot(state, entry, next, boot));
            state = Store(state, released);
        }

        return state;
    }

    private static ResourceRecord RemoveDeadBoot(ClusterState state, LogEntry entry, ResourceRecord resource, Boot boot)
    {
        if (IsUnanswered(resource, boot))
            resource = resource with { AwaitedHosts = resource.AwaitedHosts.Add(boot) };
        // A migration source that never answered may have resumed and written after sending its memory. The target's
        // memory would then be older than the disks.
        return RemoveBoot(state, entry, UntimedExits.WithBoot(resource, boot, entry), boot, isHandedOver: false);
    }

    // The node may never have learned of a newly requested guest, so neither its lease nor its watchdog has killed a
    // copy there.
    private static bool IsUnanswered(ResourceRecord resource, Boot boot) =>
        resource.IsNewlyWanted && resource.Unheard.Contains(boot);

    /// <summary>
    /// A boot is lost, so the guests that it may run wait for a proof. They count as down from
    /// <paramref name="since"/>. <paramref name="now"/> is the time of the loss, or null if unknown.
    /// </summary>
    public static ClusterState AwaitProof(
        ClusterState state, LogEntry entry, Boot boot, DateTimeOffset? since, DateTimeOffset? now)
    {
        foreach (var (_, resource) in state.Resources)
        {
            if (resource.Actual is ActualState.Error || !resource.MayRun.Contains(boot))
                continue;

            // Another node owns the guest, and the lost boot has merely not answered yet.
            if (resource.Owner is { } owner && owner.Boot != boot && resource.Unheard.Contains(boot))
                continue;
            if (resource.Migration is null)
            {
                state = state.With(resource.Gone(since) with { Actual = ActualState.Fence, WaitsSince = null });
                continue;
            }

            var migrating = UntimedExits.MoveDependsOn(resource, boot)
                ? resource with { UnseenSince = resource.UnseenSince ?? since }
                : resource;
            state = state.With(MoveTransitions.Lost(state, entry, migrating, boot.Node));
        }

        return state.Nodes[boot.Node].HoldsStrangers ? FallSilent(state, boot, entry.Index, now) : state;
    }

    /// <summary>
    /// Applies a new session's full report. Reported guests join may-run, and are adopted if that is safe. All others
    /// are released from the boot, since it refuses orders to its older sessions.
    /// </summary>
    public static ClusterState ApplyReport(ClusterState state, LogEntry entry, NodeReport report)
    {
        var session = report.Session;
        // A guest may have exited at any time while the daemon was down, so it may have migrated to any lost node.
        ImmutableArray<Boot> lost =
        [
            .. from node in state.Nodes.Values
               where node is { Condition: NodeCondition.Lost, Admitted: not null }
               select node.Admitted!.Value,
        ];
        // A manually migrated guest is found, unless this is the node that it left: that may be the paused source.
        var present = report.Guests.Values.Where(guest => !guest.IsReleased).Select(guest => guest.Id);
        foreach (var id in report.KilledUnjoined.Concat(present))
        {
            if (state.Resources.GetValueOrDefault(id) is { IsMovedByHand: true } moved && moved.LastNode != session.Node)
                state = state.With(moved with { IsMovedByHand = false });
        }

        state = NoteEarlierMigrations(state, report);
        foreach (var (_, resource) in state.Resources)
        {
            var guest = report.Of(resource.Id);
            // The paused process of a stopped guest's backup ends with that backup, and blocks starts while reported.
            var isBackup = guest is { State: GuestState.Incoming, Standstill: Standstill.PlatformTask }
                && resource is { Requested: RequestedState.Stopped, Owner: null };
            if (guest is null || guest.IsReleased || isBackup)
            {
                // A report that is older than the question does not answer it.
                var isOld = report.AsOf < resource.UnheardSince && resource.Unheard.Contains(session.Boot);
                var isOwner = resource.Migration is null && resource.Owner?.Boot == session.Boot;
                var hasMigrated = guest?.State == GuestState.Departed;
                if (hasMigrated && isOwner)
                {
                    var away = resource with { IsMovedByHand = resource.IsMovedByHand || guest!.IsMovedByHand };
                    state = state.With(MigratedAway(state, entry, away, session.Boot, report.FindsCopies));
                }
                else if (report.FindsCopies && resource.Actual == ActualState.Started && isOwner)
                {
                    state = state.With(Exited(state, entry, resource.LongUnseen(), session.Boot, lost));
                }
                else if (report.FindsCopies && !isOld && IsLastUnheard(state, resource, session.Boot))
                {
                    state = state.With(Exited(state, entry, resource, session.Boot, lost));
                }
                else if (resource.MayRun.Contains(session.Boot) && !isOld)
                {
                    var exited = UntimedExits.WithReport(resource, report);
                    state = Store(state, RemoveBoot(state, entry, exited, session.Boot, hasMigrated));
                }

                continue;
            }

            if (resource.Migration?.Involves(session.Boot) == true && resource.MayRun.Contains(session.Boot))
            {
                state = state.With(MoveTransitions.Rejoined(resource, session));
                continue;
            }

            // This session has no open order, so its first report of the guest counts without a token.
            var held = resource with
            {
                MayRun = resource.MayRun.Add(session.Boot),
                Unheard = resource.Unheard.Remove(session.Boot),
            };
            if (held.MayRun.Count > 1)
            {
                // Orders to the older session do not reach this one, and querying or stopping the others needs a token.
                if (held.Owner?.Boot == session.Boot)
                    held = held with { Owner = session, Token = new Token(entry.Epoch, entry.Index) };
                else if (held.Token == Token.None)
                    held = held with { Token = new Token(entry.Epoch, entry.Index) };
                // Boots that have merely not answered yet are no conflict.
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
                ActualState.Stopping or ActualState.Relocating =>
                    held with { Owner = session, Token = new Token(entry.Epoch, entry.Index) },
                ActualState.Error => held with { Owner = session, Token = guest.Token },
                // The process waits for a migration that no longer exists.
                _ when guest.State == GuestState.Incoming =>
                    held with { Actual = ActualState.Stopping, Owner = session, Token = new Token(entry.Epoch, entry.Index) },
                // It is still paused for an outgoing migration that is over. The new token resumes it.
                _ when guest.State == GuestState.AtSwitchOver => Adopt(held, session, new Token(entry.Epoch, entry.Index)),
                _ => Adopt(held, session, guest.Token) with { IsMovedByHand = held.IsMovedByHand },
            });
        }

        return state;
    }

    // An earlier session of the boot saw these guests migrate away, and no CRM has learned of it.
    private static ClusterState NoteEarlierMigrations(ClusterState state, NodeReport report) =>
        report.MovedByHand.Aggregate(state, (next, id) =>
            next.Resources.GetValueOrDefault(id) is { Migration: null } resource
            && resource.Owner?.Boot == report.Session.Boot
                ? next.With(resource with { IsMovedByHand = true })
                : next);

    /// <summary>Applies a session's last report, so that manually migrated guests do not count as stopped.</summary>
    public static ClusterState ApplyManualMigrations(ClusterState state, LogEntry entry, NodeReport report)
    {
        state = NoteEarlierMigrations(state, report);
        foreach (var guest in report.Guests.Values.Where(guest => guest.IsMovedByHand))
        {
            if (state.Resources.GetValueOrDefault(guest.Id) is not { Migration: null } resource
                || resource.Owner != report.Session)
                continue;
            var away = resource with { IsMovedByHand = true };
            state = Store(state, MigratedAway(state, entry, away, report.Session.Boot, isAskedTwice: true));
        }

        return state;
    }

    /// <summary>Adds a boot with an unordered copy, until it reports that copy gone or is proven off.</summary>
    public static ResourceRecord Reported(ResourceRecord resource, Boot boot, long index) => Ask(resource, [boot], index);

    /// <summary>
    /// Applies the report of an unadmitted boot. Each reported guest that the log does not place there waits for that
    /// boot's answer or a proof.
    /// </summary>
    public static ClusterState ApplyUnadmittedReport(ClusterState state, LogEntry entry, NodeReport report)
    {
        var boot = report.Session.Boot;
        foreach (var guest in report.Guests.Values)
        {
            if (!guest.IsReleased && state.Resources.TryGetValue(guest.Id, out var resource) && !resource.MayRun.Contains(boot))
                state = state.With(Settle(state, Ask(resource, [boot], entry.Index)));
        }

        return state;
    }

    // The others answered while a copy was alive here, and it may have migrated to one of them since.
    private static bool IsLastUnheard(ClusterState state, ResourceRecord resource, Boot boot) =>
        resource is { Owner: null, Migration: null, MayRun.Count: 1 } && resource.Unheard.Contains(boot)
        && !ManualStarts.Suspects(state, resource, LiveBoots.MigrationTargets(state.Nodes)).IsSubsetOf(resource.MayRun);

    /// <summary>A boot's denial was lifted before fencing began, so its guests no longer wait for a proof.</summary>
    public static ClusterState LiftDenial(ClusterState state, Boot boot)
    {
        foreach (var (_, resource) in state.Resources)
        {
            if (resource.Actual == ActualState.Fence && resource.MayRun.Contains(boot))
                state = state.With(Settle(state, resource));
        }

        return state;
    }

    /// <summary>Updates the actual state after a change to may-run or to the boots in it.</summary>
    public static ResourceRecord Settle(ClusterState state, ResourceRecord resource)
    {
        if (resource.Actual is ActualState.Error or ActualState.Frozen || resource.Migration is not null)
            return resource;
        if (resource.Owner is null)
            return resource with { Actual = UnorderedState(state, resource) };
        // The owner is back, or another boot's proof has arrived. The reply to the latest order shows whether it runs.
        return resource.Actual == ActualState.Fence && !resource.MayRun.Any(boot => IsLost(state, boot))
            ? resource with { AwaySince = null, Actual = ActualState.Started }
            : resource;
    }

    /// <summary>The actual state of a resource without an order.</summary>
    public static ActualState UnorderedState(ClusterState state, ResourceRecord resource)
    {
        if (resource.MayRun.Any(boot => IsLost(state, boot)))
            return ActualState.Fence;
        return resource.Requested == RequestedState.Started ? ActualState.Recovery : ActualState.Stopped;
    }

    /// <summary>Whether a copy on that boot waits for a proof.</summary>
    public static bool IsLost(ClusterState state, Boot boot) =>
        state.Nodes.TryGetValue(boot.Node, out var node) && node.Admitted == boot && node.Condition == NodeCondition.Lost;

    /// <summary>Stores the resource, or drops a tombstone of which no copy can be alive.</summary>
    public static ClusterState Store(ClusterState state, ResourceRecord resource) =>
        resource.IsSplit && resource.MayRun.All(boot => boot == resource.Owner?.Boot)
            ? Store(state, resource with { IsSplit = false })
        : resource is { Removed: true, MayRun.IsEmpty: true }
            ? state with { Resources = state.Resources.Remove(resource.Id) }
            : state.With(resource);
}
