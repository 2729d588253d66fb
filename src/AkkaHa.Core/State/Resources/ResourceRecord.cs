using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State.MayRun;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Core.State;

/// <summary>The expiry of a request.</summary>
/// <param name="Until">When it expires, on the wall clock, since that is what operators mean.</param>
/// <param name="Then">The requested state afterwards.</param>
internal sealed record RequestEnd(DateTimeOffset Until, RequestedState Then);

/// <summary>The committed state of one resource.</summary>
internal sealed record ResourceRecord(ResourceDefinition Definition, RequestedState Requested, ActualState Actual)
{
    /// <summary>The time that an administrator needs to notice that a guest is down and start it.</summary>
    public static readonly TimeSpan TimeToAct = TimeSpan.FromSeconds(10);

    /// <summary>The session that was last ordered to run it; null if none holds it.</summary>
    public Session? Owner { get; init; }

    /// <summary>The token of the newest committed order for it.</summary>
    public Token Token { get; init; }

    /// <summary>
    /// The boots on which a copy may be alive. Only a node's own answer, a proof or a storage fence removes one.
    /// <see cref="CopyEvidence"/> explains why this keeps a guest from running twice.
    /// </summary>
    public ImmutableSortedSet<Boot> MayRun { get; init; } = [];

    /// <summary>
    /// The boots in <see cref="MayRun"/> that never got an order: HA did not know or monitor what ran there. Each
    /// blocks a start elsewhere until it answers or is proven dead.
    /// </summary>
    public ImmutableSortedSet<Boot> Unheard { get; init; } = [];

    /// <summary>The log index from which a report counts as an answer for <see cref="Unheard"/>.</summary>
    public long UnheardSince { get; init; } = -1;

    /// <summary>
    /// Whether it has migrated from its owner to a host that HA did not choose, and runs there. Only a node that finds
    /// every copy can then rule itself out.
    /// </summary>
    public bool IsElsewhere { get; init; }

    /// <summary>
    /// Whether its hypervisor reported a manual migration or a pause for one, and no node has run it since. It may run
    /// outside the cluster, so HA starts it only after an operator's confirmation.
    /// </summary>
    public bool IsMovedByHand { get; init; }

    /// <summary>Whether the log may lack the start of a live copy, whose disks and node are then unknown.</summary>
    public bool IsStartInDoubt { get; init; }

    /// <summary>Whether its node reported that it exited, so it may have migrated, and it has not run since.</summary>
    public bool MayHaveMoved { get; init; }

    /// <summary>
    /// Whether all nodes are asked again after each has reported it absent. Repeated manual migrations can evade one
    /// round: one node answers before the guest arrives, and another, which was hung, after it has left.
    /// </summary>
    public bool IsAskedTwice { get; init; }

    /// <summary>
    /// The node that it last ran on or is configured on, if any. Placement prefers it, all else being equal.
    /// </summary>
    public NodeName? LastNode { get; init; }

    /// <summary>What a node must find behind the names of its disks to run it.</summary>
    internal GuestData Data { get; init; } = GuestData.Unknown;

    /// <summary>The log index of the latest change by an operator, which <c>--digest</c> refers to.</summary>
    public long ChangedIndex { get; init; } = -1;

    /// <summary>When the current request expires; null if it does not.</summary>
    public RequestEnd? RequestEnd { get; init; }

    /// <summary>How long the operator gives the guest to shut down; null for the configured time.</summary>
    public TimeSpan? StopWithin { get; init; }

    /// <summary>Failed starts in a row on the node of the newest attempt.</summary>
    public int FailedStarts { get; init; }

    /// <summary>How often in a row it has exited right after an apparently successful start.</summary>
    public int EarlyEnds { get; init; }

    /// <summary>How often another node was due in this series of failures.</summary>
    public int Relocations { get; init; }

    /// <summary>The nodes on which it failed to start. Until that expires, they are a last resort.</summary>
    public ImmutableSortedSet<NodeName> FailedNodes { get; init; } = [];

    /// <summary>The time of the latest of those failures, on the CRM's wall clock; null if there is none.</summary>
    public DateTimeOffset? FailedAt { get; init; }

    /// <summary>The hosts that have died under it in a row; null if there are none.</summary>
    internal Suspicion? Suspicion { get; init; }

    /// <summary>The automatic retries from error since it was last healthy.</summary>
    public int Retries { get; init; }

    /// <summary>When the error is retried automatically; null if only an operator can clear it.</summary>
    public DateTimeOffset? RetryAt { get; init; }

    /// <summary>Since when it has waited for its dependencies or start delay; null if it is not waiting.</summary>
    public DateTimeOffset? WaitsSince { get; init; }

    /// <summary>When its node confirmed the latest start, on the CRM's wall clock; null if unknown.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>
    /// Since when it has been down although it should run, on the CRM's wall clock; null if unknown. Meaningless while
    /// it is started.
    /// </summary>
    public DateTimeOffset? AwaySince { get; init; }

    /// <summary>
    /// Since when it may have been started manually outside an outage (see <see cref="AwaySince"/>), because HA stopped
    /// it or did not monitor it; null while it runs.
    /// </summary>
    public DateTimeOffset? UnseenSince { get; init; }

    /// <summary>Whether it was in error or <c>Frozen</c> since it last ran, when manual starts are likely.</summary>
    public bool AwaitsEveryAnswer { get; init; }

    /// <summary>Whether an operator has added it or requested its start, and no start was ordered since.</summary>
    public bool IsNewlyWanted { get; init; }

    /// <summary>
    /// Whether a start with the platform's tools was permitted while the requested state is stopped. That state
    /// becomes started only once the copy has run, so a backup tool's paused copy does not change it.
    /// </summary>
    internal bool HasStartPermit { get; init; }

    /// <summary>
    /// The boots for which time and a clean leave are no proof for this guest: an unmanaged process wrote one of its
    /// disks there, or the node went silent before answering for a guest that <see cref="IsNewlyWanted"/>. Each must
    /// answer or be proven off before a start. Empty once it runs.
    /// </summary>
    public ImmutableSortedSet<Boot> AwaitedHosts { get; init; } = [];

    /// <summary>
    /// The managed guests that had one of its disks attached. Each boot that may run one of them must answer or be
    /// proven dead before a start. Emptied when it next starts.
    /// </summary>
    internal ImmutableSortedSet<ResourceId> Borrowers { get; init; } = [];

    /// <summary>
    /// When its definition was last known to name the disks that it writes, on the CRM's wall clock; null if only
    /// <see cref="StartedAt"/> shows that.
    /// </summary>
    internal DateTimeOffset? DisksSeenAt { get; init; }

    /// <summary>The names of the files that its running backup writes. They look like overlays, but are none.</summary>
    internal ImmutableList<string> BackupFiles { get; init; } = [];

    /// <summary>
    /// Whether the platform on <see cref="LastNode"/> keeps its saved memory, and nothing can have written its disks
    /// since. It waits for that node if the node shuts down, and its next start there restores the memory.
    /// </summary>
    internal bool HasSavedMemory { get; init; }

    /// <summary>The downtime of its last recovery; null if there was none, or an operator has cleared it.</summary>
    public TimeSpan? LastAway { get; init; }

    /// <summary>When the outage began, while a recovered guest has yet to pass its health check; else null.</summary>
    public DateTimeOffset? UnhealthySince { get; init; }

    /// <summary>Why it is in <see cref="ActualState.Error"/> or its last attempt failed; otherwise null.</summary>
    public string? Reason { get; init; }

    /// <summary>Whether it is a tombstone: removed while a copy might be alive, and kept for its may-run.</summary>
    public bool Removed { get; init; }

    /// <summary>Its live migration, while it is <see cref="ActualState.Migrating"/>.</summary>
    public Migration? Migration { get; init; }

    /// <summary>The node for its next start, if that can run it; null to leave the choice to placement.</summary>
    public NodeName? PreferredNode { get; init; }

    /// <summary>The node on which an operator accepts the obstacles to its pending start; otherwise null.</summary>
    internal NodeName? ForcedOn { get; init; }

    /// <summary>The node that it left for a maintenance or shutdown. It returns there unless failback is off.</summary>
    public NodeName? ReturnTo { get; init; }

    /// <summary>Whether two nodes ran it at once. All copies but the owner's are then ordered to stop.</summary>
    public bool IsSplit { get; init; }

    /// <summary>Whether a second copy may have written its disks, and no operator has acknowledged that.</summary>
    internal bool HasRunTwice { get; init; }

    /// <summary>The storage whose loss it is being killed for; otherwise null.</summary>
    public string? LostStorage { get; init; }

    /// <summary>Consecutive aborted migrations.</summary>
    public int FailedMoves { get; init; }

    /// <summary>The target of the last aborted migration, if any. The next one prefers another node.</summary>
    public NodeName? FailedTarget { get; init; }

    /// <summary>
    /// The definition that live copies were started with, if it has changed since; otherwise null. They keep their
    /// disks and hardware until they exit, and so does the current order.
    /// </summary>
    /// <remarks>A followed definition describes the running guest. An older one would name stale disks.</remarks>
    public ResourceDefinition? StartedAs { get => Definition.Driver is { IsFollowed: true } ? null : field; init; }

    /// <summary>The definition for orders, with the disks and hardware that live copies were started with.</summary>
    public ResourceDefinition Running => StartedAs is not { } started ? Definition : Definition with
    {
        MemoryMib = started.MemoryMib,
        Cpus = started.Cpus,
        Disks = started.Disks,
        Hardware = AgentChannels.AsStarted(started, Definition),
    };

    /// <summary>Where it may be running. The only way to change the fields that say so.</summary>
    internal CopyEvidence Evidence => new(this);

    /// <summary>Its id.</summary>
    public ResourceId Id => Definition.Id;

    /// <summary>Whether HA is to run it.</summary>
    public bool IsWanted => Requested == RequestedState.Started && !Removed;

    /// <summary>
    /// Whether it may have been started manually: it should run, and has been down for <see cref="TimeToAct"/>. An
    /// unknown time, or a clock that was set back, counts as long enough.
    /// </summary>
    /// <param name="now">The time; null if unknown.</param>
    public bool MayRunByHand(DateTimeOffset? now) => IsWanted && Owner is null
        && (AwaySince is not { } since || now is not { } clock || clock - since >= TimeToAct || clock < since);

    /// <summary>
    /// The definition by which nodes recognize it. A live copy has the disks that it was started with. New disks count
    /// only once it is due to start with them; until then, a process that writes them is another guest.
    /// </summary>
    public ResourceDefinition Recognized =>
        StartedAs is not { } started ? Definition
        : Owner is not null && Actual != ActualState.Fence ? started
        : started with { Disks = [.. started.Disks.Union(Definition.Disks)] };

    /// <summary>
    /// Whether the log places it on its owner, although it may no longer run there. A copy on another node is then not
    /// adopted, and only the log remembers that copy if its node is lost.
    /// </summary>
    internal bool IsHeldByOwner => Actual == ActualState.Started
        || (Owner is not null && Actual is ActualState.Fence or ActualState.Relocating or ActualState.Error);

    /// <summary>Whether it is in error because it failed to start, or exited, too often.</summary>
    public bool IsGivenUp => Actual == ActualState.Error && !IsSplit && Relocations > Definition.MaxRelocate;

    /// <summary>Whether any node that turns out to run it can become its owner.</summary>
    public bool IsAdoptable => Owner is null && (Actual is ActualState.Stopped or ActualState.Recovery || IsGivenUp);

    /// <summary>Whether its pending start on that node ignores rules, capacity and the identity of its data.</summary>
    internal bool IsForcedOn(NodeName node) => ForcedOn == node && Actual == ActualState.Recovery;

    /// <summary>Marks the guest as down from that time. A guest that was already down keeps its earlier time.</summary>
    public ResourceRecord Gone(DateTimeOffset? at) => Evidence.WentDown(at);

    /// <summary>Marks the guest as unseen for an unknown time, so that its next start counts as late.</summary>
    public ResourceRecord LongUnseen() => Evidence.LongUnseen();

    /// <summary>Whether no copy can be alive on another boot. Every start requires this.</summary>
    public bool MayStartOn(Boot boot) => Evidence.MayStartOn(boot);

    /// <summary>Whether the node owns it, or may run it because of an order.</summary>
    public bool Occupies(NodeName node)
    {
        if (Owner is { } owner && owner.Node == node)
            return true;
        foreach (var boot in MayRun)
        {
            if (boot.Node == node && Evidence.StateOf(boot) == CopyState.Held)
                return true;
        }

        return false;
    }
}
