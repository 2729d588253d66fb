using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Moves;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Core.State.MayRun;

/// <summary>
/// Chooses the boots that are asked when a guest may have been started or moved behind HA's back, and derives the
/// actual state from <see cref="CopyEvidence"/>.
/// </summary>
internal static class MayRunTransitions
{
    /// <summary>HA did not know or monitor the guest, so every live boot may run it.</summary>
    public static ResourceRecord Unmonitored(
        ClusterState state, ResourceRecord resource, long index, bool asksTwice = false) =>
        resource.Evidence.Unmonitored(asksTwice).Evidence.Asked(LiveBoots.Of(state.Nodes), index);

    /// <summary>
    /// Asks about the guests that went unmonitored while the cluster was disarmed. A migration in progress locates its
    /// guest by itself.
    /// </summary>
    public static ClusterState AfterDisarming(ClusterState state, SetArmed arming, long index)
    {
        foreach (var id in arming.Unwatched)
        {
            if (state.Resources.GetValueOrDefault(id) is { Migration: null } resource)
                state = state.With(Settle(state, Unmonitored(state, resource.LongUnseen(), index, arming.AsksTwice)));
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
        var lost = ManualStarts.Suspects(state, resource, LiveBoots.Find(
            state.Nodes, node => (IsLostSuspect(node) && node.DenialIndex > stoppedAt) || node.HostMayBeOn));
        var unseen = resource.Evidence.Unmonitored();
        return resource.Evidence.IsNowhere && !lost.IsEmpty ? unseen.Evidence.Asked(lost, index) : unseen;
    }

    /// <summary>
    /// An operator has confirmed that a node is dead, and may have started its guests manually before. Online nodes are
    /// asked before every start anyway. A silent host that may be on must answer or be proven off.
    /// </summary>
    public static ClusterState AskHosts(ClusterState beforeProof, ClusterState state, long index)
    {
        var hosts = LiveBoots.Silent(state.Nodes).Union(LiveBoots.Find(state.Nodes, IsLostSuspect));
        foreach (var (id, resource) in state.Resources)
        {
            var before = beforeProof.Resources[id];
            var isReleased = !before.MayRun.IsEmpty && !ReferenceEquals(before, resource);
            if (isReleased && resource is { IsWanted: true, Owner: null } && resource.Evidence.LacksOnlyAnswers())
            {
                var (unseen, suspects) = (resource.LongUnseen(), ManualStarts.Suspects(state, resource, hosts));
                state = state.With(suspects.IsEmpty ? unseen : Ask(state, unseen, suspects, index));
            }
        }

        return state;
    }

    /// <summary>The boots must confirm that they do not run the guest, or be proven off.</summary>
    public static ResourceRecord Ask(
        ClusterState state, ResourceRecord guest, ImmutableSortedSet<Boot> boots, long index) =>
        Settle(state, guest.Evidence.Asked(boots, index));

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
                state = state.With(Ask(state, resource, [boot], index));
        }

        return state;
    }

    private static bool IsLostSuspect(NodeRecord node) =>
        node is { Condition: NodeCondition.Lost, Admitted: not null, HoldsStrangers: true };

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
            var unverified = resource.Evidence.AfterLogGap();
            var isManaged = resource is { Removed: false, Requested: RequestedState.Started or RequestedState.Stopped };
            state = state.With(isManaged ? Settle(state, Unmonitored(left, unverified, index)) : unverified);
        }

        return state;
    }

    /// <summary>Changes the definition. If a started copy may be alive, its old definition is kept too.</summary>
    public static ResourceRecord Redefine(ResourceRecord resource, ResourceDefinition definition)
    {
        var started = resource.StartedAs ?? resource.Definition;
        var dropsOld = started.HasHardwareOf(definition) || resource.MayRun.IsEmpty
            || (resource.Owner is null && resource.Token == Token.None);
        return resource with { Definition = definition, StartedAs = dropsOld ? null : started };
    }

    /// <summary>
    /// The guest has migrated away from its owner without an order. It runs elsewhere, so it is not started until every
    /// possible destination has answered. <paramref name="isAskedTwice"/> is false for entries of earlier versions,
    /// which asked the nodes once.
    /// </summary>
    public static ResourceRecord MigratedAway(
        ClusterState state, LogEntry entry, ResourceRecord resource, Boot boot, bool isAskedTwice) =>
        Settle(state, Unmonitored(state, ReleaseKeepingDisks(resource, boot), entry.Index))
            .Evidence.MigratedAway(isAskedTwice);

    /// <summary>
    /// The guest's process has exited for an unknown reason: it crashed, or was migrated away manually. The possible
    /// destinations are asked before a restart. A node that was lost long before is not asked: it cannot have received
    /// the guest, and its proof may need an operator.
    /// </summary>
    public static ResourceRecord Exited(
        ClusterState state, LogEntry entry, ResourceRecord resource, Boot boot, ImmutableArray<Boot> recentlyLost) =>
        AskAgain(state, entry, ReleaseKeepingDisks(resource, boot), recentlyLost, asksTwice: true);

    /// <summary>
    /// No node is known to run the guest. It may have been migrated meanwhile, so its possible destinations are asked
    /// again.
    /// </summary>
    public static ResourceRecord AskAgain(
        ClusterState state, LogEntry entry, ResourceRecord resource, ImmutableArray<Boot> recentlyLost = default,
        bool asksTwice = false)
    {
        var targets = LiveBoots.MigrationTargets(state.Nodes);
        if (!recentlyLost.IsDefaultOrEmpty)
            targets = targets.Union(recentlyLost.Where(b => IsLost(state, b) && state.Nodes[b.Node].TakesMovedGuests));
        var suspects = ManualStarts.Suspects(state, resource, targets);
        return Settle(state, resource.Evidence.Exited(suspects, entry.Index, asksTwice));
    }

    // Wherever the guest may run now, it has the disks that it was started with.
    private static ResourceRecord ReleaseKeepingDisks(ResourceRecord resource, Boot boot) =>
        resource.Evidence.Released(boot) with { StartedAs = resource.StartedAs };

    /// <summary>
    /// A boot is lost, so the guests that it may run wait for a proof. They count as down from
    /// <paramref name="since"/>. <paramref name="now"/> is the time of the loss, or null if unknown.
    /// </summary>
    public static ClusterState AwaitProof(
        ClusterState state, LogEntry entry, Boot boot, DateTimeOffset? since, DateTimeOffset? now)
    {
        foreach (var (_, resource) in state.Resources)
        {
            var copy = resource.Evidence.StateOf(boot);
            if (resource.Actual is ActualState.Error || copy == CopyState.Absent)
                continue;

            // Another node owns the guest, and the lost boot has merely not answered yet.
            if (resource.Owner is { } owner && owner.Boot != boot && copy == CopyState.Unheard)
                continue;
            if (resource.Migration is null)
            {
                // A second round would wait for every hypervisor, however long ago the guest was ignored.
                var isFound = resource is { Actual: ActualState.Started, Unheard.IsEmpty: true }
                    && state.FeatureLevel >= FeatureLevel.Release06;
                var guest = isFound ? resource.Evidence.FoundOnOwner() : resource;
                state = state.With(guest.Gone(since) with { Actual = ActualState.Fence, WaitsSince = null });
                continue;
            }

            var migrating = UntimedExits.MoveDependsOn(resource, boot) ? resource.Evidence.Unseen(since) : resource;
            state = state.With(MoveTransitions.Lost(state, entry, migrating, boot.Node));
        }

        return state.Nodes[boot.Node].HoldsStrangers ? FallSilent(state, boot, entry.Index, now) : state;
    }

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

    /// <summary>Whether a copy may be alive on a boot that waits for a proof.</summary>
    public static bool AwaitsProof(ClusterState state, ResourceRecord resource) =>
        resource.MayRun.Any(boot => IsLost(state, boot));

    /// <summary>Updates the actual state after a change to may-run or to the boots in it.</summary>
    public static ResourceRecord Settle(ClusterState state, ResourceRecord resource)
    {
        if (resource.Actual is ActualState.Error or ActualState.Frozen || resource.Migration is not null)
            return resource;
        if (resource.Owner is null)
            return resource with { Actual = UnorderedState(state, resource) };
        // The owner is back, or another boot's proof has arrived. The reply to the latest order shows whether it runs.
        return resource.Actual == ActualState.Fence && !AwaitsProof(state, resource)
            ? resource with { AwaySince = null, Actual = ActualState.Started }
            : resource;
    }

    /// <summary>The actual state of a resource without an order.</summary>
    public static ActualState UnorderedState(ClusterState state, ResourceRecord resource) =>
        AwaitsProof(state, resource) ? ActualState.Fence
        : resource.Requested == RequestedState.Started ? ActualState.Recovery
        : ActualState.Stopped;

    /// <summary>Whether a copy on that boot waits for a proof.</summary>
    public static bool IsLost(ClusterState state, Boot boot) =>
        state.Nodes.TryGetValue(boot.Node, out var node) && node.Admitted == boot && node.Condition == NodeCondition.Lost;

    /// <summary>Stores the resource, or drops a tombstone of which no copy can be alive.</summary>
    public static ClusterState Store(ClusterState state, ResourceRecord resource) =>
        resource.IsSplit && resource.Evidence.IsConfinedToOwner ? Store(state, resource with { IsSplit = false })
        : resource is { Removed: true, MayRun.IsEmpty: true }
            ? state with { Resources = state.Resources.Remove(resource.Id) }
            : state.With(resource);
}
