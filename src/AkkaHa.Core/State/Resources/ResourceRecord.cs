using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>A request that ends by itself.</summary>
/// <param name="Until">When, on the wall clock: operators mean that one.</param>
/// <param name="Then">What is wanted from then on.</param>
public sealed record RequestEnd(DateTimeOffset Until, RequestedState Then);

/// <summary>The committed state of one resource.</summary>
/// <param name="Definition">What it is.</param>
/// <param name="Requested">What the operator wants.</param>
/// <param name="Actual">Where it stands.</param>
public sealed record ResourceRecord(ResourceDefinition Definition, RequestedState Requested, ActualState Actual)
{
    /// <summary>What a person needs to see that a guest is down, and to start it.</summary>
    public static readonly TimeSpan TimeToAct = TimeSpan.FromSeconds(10);

    /// <summary>The session that was last ordered to run it; null where none holds it.</summary>
    public Session? Owner { get; init; }

    /// <summary>The token of the newest committed order for it.</summary>
    public Token Token { get; init; }

    /// <summary>Where a copy may be alive: only a node's own answer or a proof takes a boot out.</summary>
    public ImmutableSortedSet<Boot> MayRun { get; init; } = [];

    /// <summary>
    /// The boots in <see cref="MayRun"/> that nothing was ever ordered of: HA did not know, or did not watch, what ran there. Each answers, is
    /// proven dead, or keeps the resource from being started elsewhere.
    /// </summary>
    public ImmutableSortedSet<Boot> Unheard { get; init; } = [];

    /// <summary>The log index from which on a report counts as an answer for <see cref="Unheard"/>.</summary>
    public long UnheardSince { get; init; } = -1;

    /// <summary>
    /// Whether its owner has handed it over to a place that HA did not choose: it lives on there. That a node does not run it counts only from one that
    /// finds every copy.
    /// </summary>
    public bool IsElsewhere { get; init; }

    /// <summary>
    /// Whether its hypervisor has said that somebody migrated it or paused it for that, and no node has run it since. It may live on a host that is no node, so HA starts it only on an operator's
    /// word. No entry is refused for it.
    /// </summary>
    public bool IsMovedByHand { get; init; }

    /// <summary>Whether the copy that may be alive may have been started by entries that this log lacks: with disks, or on a node, that it does not know. No entry is refused for it.</summary>
    public bool IsStartInDoubt { get; init; }

    /// <summary>Whether its node has told of its end, so that it may have been moved, and it has not run since. It only decides who is asked before a start, so no entry is refused for it.</summary>
    public bool MayHaveMoved { get; init; }

    /// <summary>
    /// Whether all nodes are asked once more after each has said that it is not there. Somebody who moves it on and on can have it pass by a single round: one node answers
    /// before it comes, and another one, which stood still, after it has left.
    /// </summary>
    public bool IsAskedTwice { get; init; }

    /// <summary>The node that it ran on last, or is configured on: preferred where nothing else speaks for another. Null where it never had one.</summary>
    public NodeName? LastNode { get; init; }

    /// <summary>The log index of the newest change by an operator: what <c>--digest</c> names.</summary>
    public long ChangedIndex { get; init; } = -1;

    /// <summary>When the present request ends by itself; null where it stands until told otherwise.</summary>
    public RequestEnd? RequestEnd { get; init; }

    /// <summary>How long the operator gives the guest to shut down; null for the configured time.</summary>
    public TimeSpan? StopWithin { get; init; }

    /// <summary>Failed starts in a row on the node of the newest attempt.</summary>
    public int FailedStarts { get; init; }

    /// <summary>How often in a row it has ended right after a start that seemed to succeed.</summary>
    public int EarlyEnds { get; init; }

    /// <summary>How often another node was to be tried in this series of failures.</summary>
    public int Relocations { get; init; }

    /// <summary>Nodes that it would not start on: taken only when there is no other, as long as the memory of it lasts.</summary>
    public ImmutableSortedSet<NodeName> FailedNodes { get; init; } = [];

    /// <summary>When the newest of those failures was, on the CRM's wall clock; null where there is none.</summary>
    public DateTimeOffset? FailedAt { get; init; }

    /// <summary>How often an error was tried again by itself since all was well.</summary>
    public int Retries { get; init; }

    /// <summary>When the error is tried again by itself; null where only an operator ends it.</summary>
    public DateTimeOffset? RetryAt { get; init; }

    /// <summary>Since when it waits for others to be ready, or for its start delay; null where it does not.</summary>
    public DateTimeOffset? WaitsSince { get; init; }

    /// <summary>When its node confirmed the newest start, on the CRM's wall clock; null where that is not known.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>Since when it has not run though it should, on the CRM's wall clock; null where that is not known. Means nothing while it is started.</summary>
    public DateTimeOffset? AwaySince { get; init; }

    /// <summary>
    /// Since when somebody may have started it by hand, where that is no outage that <see cref="AwaySince"/> counts: HA has stopped it, or did not watch it. Null while it
    /// runs. It only decides who is asked before a start, so no entry is refused for it.
    /// </summary>
    public DateTimeOffset? UnseenSince { get; init; }

    /// <summary>Whether it has been in error or frozen since it last ran. That is when people start a guest by hand. It only decides whose answers a start waits for.</summary>
    public bool AwaitsEveryAnswer { get; init; }

    /// <summary>Whether an operator has added it, or wants it again, and no start was ordered since. No entry is refused for it.</summary>
    public bool IsNewlyWanted { get; init; }

    /// <summary>
    /// The boots of which time and a clean leave prove nothing for it: a process that is no guest of HA has written a disk of it there, or the node fell silent before it had
    /// answered for a guest that <see cref="IsNewlyWanted"/>. Each answers before a start, or is proven to be off. Empty once it runs.
    /// </summary>
    public ImmutableSortedSet<Boot> AwaitedHosts { get; init; } = [];

    /// <summary>How long it was away when it was recovered last; null where it never was, or an operator has taken note of it.</summary>
    public TimeSpan? LastAway { get; init; }

    /// <summary>When the outage began, while a recovered guest has yet to pass its health check; otherwise null.</summary>
    public DateTimeOffset? UnhealthySince { get; init; }

    /// <summary>Why it is in <see cref="ActualState.Error"/>, or why the newest attempt failed; null where all is well.</summary>
    public string? Reason { get; init; }

    /// <summary>Whether the resource was removed by the operator while a copy might still be alive: a tombstone that keeps its may-run.</summary>
    public bool Removed { get; init; }

    /// <summary>Its live migration, while it is <see cref="ActualState.Migrating"/>.</summary>
    public Migration? Migration { get; init; }

    /// <summary>Where it shall be started next if that node can run it; null where placement is free.</summary>
    public NodeName? PreferredNode { get; init; }

    /// <summary>The node that a maintenance or a shutdown has taken it from, and to which it returns unless failback is off.</summary>
    public NodeName? ReturnTo { get; init; }

    /// <summary>Whether two nodes ran it at once: every copy but the owner's is ordered to stop until none is left.</summary>
    public bool IsSplit { get; init; }

    /// <summary>The storage for the loss of which it is being killed on its node; null where it is not.</summary>
    public string? LostStorage { get; init; }

    /// <summary>Migrations in a row that were given up.</summary>
    public int FailedMoves { get; init; }

    /// <summary>The node that the last of them was to; null where none was given up. The next one prefers another node.</summary>
    public NodeName? FailedTarget { get; init; }

    /// <summary>
    /// What the copies that may be alive were started as, where the definition has changed since: they keep their disks and hardware until they end, and
    /// so does the order that stands. Null where that is the definition.
    /// </summary>
    /// <remarks>A followed definition already describes the running guest. An older one would name stale disks.</remarks>
    public ResourceDefinition? StartedAs { get => Definition.Driver is { IsFollowed: true } ? null : field; init; }

    /// <summary>What is ordered to run: the definition, with the disks and the hardware that living copies were started with.</summary>
    public ResourceDefinition Running => StartedAs is not { } started ? Definition : Definition with
    {
        MemoryMib = started.MemoryMib,
        Cpus = started.Cpus,
        Disks = started.Disks,
        Hardware = AgentChannels.AsStarted(started, Definition),
    };

    /// <summary>Its id.</summary>
    public ResourceId Id => Definition.Id;

    /// <summary>Whether HA is to run it.</summary>
    public bool IsWanted => Requested == RequestedState.Started && !Removed;

    /// <summary>
    /// Whether somebody may have started it by hand: it should run and does not, and has been away for longer than a person needs. Where the log does not tell since when, or a clock
    /// was set back, it may have been for long.
    /// </summary>
    /// <param name="now">The time; null where no clock tells.</param>
    public bool MayRunByHand(DateTimeOffset? now) => IsWanted && Owner is null && (AwaySince is not { } since || now is not { } clock || clock - since >= TimeToAct || clock < since);

    /// <summary>
    /// By what nodes recognize it. A copy that lives has the disks that it was started with. New ones count once it is to be started with them: until then a guest that
    /// writes them is not this one.
    /// </summary>
    public ResourceDefinition Recognized =>
        StartedAs is not { } started ? Definition
        : Owner is not null && Actual != ActualState.Fence ? started
        : started with { Disks = [.. started.Disks.Union(Definition.Disks)] };

    /// <summary>Whether it stands on its owner, though it may not run there any more. A copy on another node is not adopted then, and only the log remembers it when that node is lost.</summary>
    internal bool IsHeldByOwner => Actual == ActualState.Started || (Owner is not null && Actual is ActualState.Fence or ActualState.Relocating or ActualState.Error);

    /// <summary>Whether it is in error because it was started, or ended by itself, too often.</summary>
    public bool IsGivenUp => Actual == ActualState.Error && !IsSplit && Relocations > Definition.MaxRelocate;

    /// <summary>Whether it belongs to whoever turns out to run it.</summary>
    public bool IsAdoptable => Owner is null && (Actual is ActualState.Stopped or ActualState.Recovery || IsGivenUp);

    /// <summary>The resource as it stands once its guest is gone from that moment on. One that was away already has been since then.</summary>
    public ResourceRecord Gone(DateTimeOffset? at) => this with
    {
        AwaySince = Actual == ActualState.Started ? at : AwaySince ?? at,
        // It ran until now, and all other nodes had answered: what was in doubt when the cluster was armed is settled.
        UnseenSince = Actual == ActualState.Started && Unheard.IsEmpty && at is not null ? null : UnseenSince,
    };

    /// <summary>Marks the guest as unseen for an unknown time, so that its next start counts as late.</summary>
    public ResourceRecord LongUnseen() => this with { UnseenSince = DateTimeOffset.MinValue };

    /// <summary>Whether a start on this boot keeps S1: no copy may be alive on another one.</summary>
    public bool MayStartOn(Boot boot) => MayRun.IsEmpty || (MayRun.Count == 1 && MayRun[0] == boot);

    /// <summary>Whether it is bound to a node: held by it, or perhaps alive there by HA's own orders.</summary>
    public bool Occupies(NodeName node)
    {
        if (Owner is { } owner && owner.Node == node)
            return true;
        foreach (var boot in MayRun)
        {
            if (boot.Node == node && !Unheard.Contains(boot))
                return true;
        }

        return false;
    }
}
