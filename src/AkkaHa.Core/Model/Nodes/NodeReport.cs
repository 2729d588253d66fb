using System.Collections.Immutable;

namespace AkkaHa.Core.Model;

/// <summary>What an LRM says of a guest.</summary>
public enum GuestState
{
    /// <summary>It runs.</summary>
    Running,

    /// <summary>An order to start it is being carried out.</summary>
    Starting,

    /// <summary>An order to stop it is being carried out.</summary>
    Stopping,

    /// <summary>It does not run here, and every token up to the reported one is refused.</summary>
    Stopped,

    /// <summary>The start with the reported token failed; it does not run here, and every token up to that one is refused.</summary>
    Failed,

    /// <summary>The stop with the reported token failed: it may still run.</summary>
    StopFailed,

    /// <summary>A copy waits here, paused, for the guest to arrive; nothing of it has run.</summary>
    Incoming,

    /// <summary>It runs here and is being copied to another node.</summary>
    Sending,

    /// <summary>It stands still here at the switch-over: all but its last state is copied.</summary>
    AtSwitchOver,

    /// <summary>It was handed over whole; it does not run here, and every token up to the reported one is refused.</summary>
    Departed,
}

/// <summary>What made a start fail: whether trying again without a change can help.</summary>
public enum FailureCause
{
    /// <summary>The guest itself, its definition or its hypervisor.</summary>
    Guest,

    /// <summary>A storage that cannot be reached, or whose ownership record cannot.</summary>
    Storage,

    /// <summary>Too little memory or another resource of the host.</summary>
    Capacity,

    /// <summary>Something else that it needs is not there yet.</summary>
    Dependency,

    /// <summary>The node itself: it killed the guest at the end of its lease. The guest is not to blame.</summary>
    SelfFence,

    /// <summary>It ran, hung, and was reset as often as it may be: only another node is worth a try.</summary>
    Hung,
}

/// <summary>One guest in a node's report.</summary>
/// <param name="Id">The resource, where the node knows it.</param>
/// <param name="Uuid">The guest's UUID.</param>
/// <param name="State">Where it stands there.</param>
/// <param name="Token">The highest token that this session knows for it.</param>
/// <param name="Reason">Why it failed; null where it did not.</param>
public sealed record GuestReport(ResourceId Id, Guid Uuid, GuestState State, Token Token, string? Reason = null)
{
    /// <summary>What made it fail, where it did.</summary>
    public FailureCause Cause { get; init; }

    /// <summary>Whether its start is retried until the lock on one of its images is released.</summary>
    internal bool AwaitsImageLock => State == GuestState.Starting && Cause == FailureCause.Storage;

    /// <summary>Whether its health check has not passed yet; false where it has none.</summary>
    public bool IsStartingUp { get; init; }

    /// <summary>Why it stands still, if it does; it writes nothing then.</summary>
    public Standstill Standstill { get; init; }

    /// <summary>Whether it stands still: suspended, or all of it is with another node already.</summary>
    public bool IsStill => Standstill != Standstill.None;

    /// <summary>Whether its hypervisor has said at the newest look that it runs. One that is silent, or was not asked since an order, leaves that open.</summary>
    public bool IsSeenRunning { get; init; }

    /// <summary>Whether the node knows of no copy that may be writing: an order is carried out just in case, or the guest <see cref="RunningGuest.SeemsGone"/>.</summary>
    public bool KnowsNoCopy { get; init; }

    /// <summary>Whether it has closed a disk that it was started with: somebody has moved that disk under it.</summary>
    public bool HasMovedDisk { get; init; }

    /// <summary>Whether it had ended before the order that was to confirm it, perhaps long before.</summary>
    public bool EndedEarlier { get; init; }

    /// <summary>Whether it shut down cleanly without an order.</summary>
    public bool IsShutDown { get; init; }

    /// <summary>Whether it has <see cref="GuestState.Departed"/> by a migration that HA did not order.</summary>
    public bool IsMovedByHand { get; init; }

    /// <summary>Whether the source of its migration has sent <see cref="SourceLeft"/>. Both ends report this.</summary>
    internal bool IsHandedOver { get; init; }

    /// <summary>Where the source of a migration is to send the guest, while it is <see cref="GuestState.Incoming"/>; null if that is not known.</summary>
    public string? Address { get; init; }

    /// <summary>How much of its memory a migration has sent so far, in percent, while it is <see cref="GuestState.Sending"/>; null if that is not known.</summary>
    public int? SentPercent { get; init; }

    /// <summary>The log index with which the node was last asked to look for the guest; -1 if it was not.</summary>
    public long SearchedAsOf { get; init; } = -1;

    /// <summary>With which question the node was last asked whether the guest lives there; it did not. -1 if it was not asked so.</summary>
    public long SearchRound { get; init; } = -1;

    /// <summary>The other guest, of HA or not, that wrote a disk of it there when the node was last asked: somebody has attached it by hand. Null where none did.</summary>
    public string? DiskWriter { get; init; }

    /// <summary>Whether <see cref="DiskWriter"/> is one of the platform's own operations or locks.</summary>
    public bool IsWriterPlatform { get; init; }

    /// <summary>The <see cref="DiskWriter"/> where no process writes, and writes of one that has ended are still on their way.</summary>
    public const string KernelAsWriter = "the kernel";

    /// <summary>Whether the node answers "not running, and I refuse every token up to <see cref="Token"/>".</summary>
    public bool IsReleased => State is GuestState.Stopped or GuestState.Failed or GuestState.Departed;
}

/// <summary>A process that wrote a guest's disks beside the guest itself, on the same node.</summary>
/// <param name="Id">The guest.</param>
/// <param name="ProcessId">The process.</param>
public sealed record SecondCopy(ResourceId Id, int ProcessId);

/// <summary>What a node's guests take that HA does not care for.</summary>
/// <param name="Guests">How many run.</param>
/// <param name="MemoryMib">Their memory, as far as it is known.</param>
/// <param name="Cpus">Their virtual processors, as far as they are known.</param>
public sealed record ForeignLoad(int Guests, int MemoryMib, int Cpus)
{
    /// <summary>No such guest runs.</summary>
    public static ForeignLoad None { get; } = new(0, 0, 0);
}

/// <summary>The full report of a node: everything that runs there, and every resource it was ordered about in this session.</summary>
/// <param name="Session">The daemon that reports.</param>
/// <param name="Identity">The node's pinned identity.</param>
/// <param name="Sequence">Grows with every report of the session; an older one is not believed after a newer one.</param>
/// <param name="MemoryMib">Memory that the node offers to guests, in MiB.</param>
/// <param name="Guests">The guests, one entry a resource.</param>
public sealed record NodeReport(
    Session Session, string Identity, long Sequence, int MemoryMib, ImmutableSortedDictionary<ResourceId, GuestReport> Guests)
{
    /// <summary>
    /// Whether the node finds every copy of a resource, also one that was started or moved there by hand. One of an earlier version finds only what
    /// looks like its own.
    /// </summary>
    public bool FindsCopies { get; init; }

    /// <summary>What stands for a machine type and a processor model on a node that runs no guests.</summary>
    public const string NoGuests = "";

    /// <summary>What the firmware calls the machine; null where it does not tell. Unlike <see cref="Identity"/> it does not go along with the disks.</summary>
    public SystemUuid? SystemUuid { get; init; }

    /// <summary>Whether the node's hypervisor moves running guests to and from other nodes.</summary>
    public bool MigratesLive { get; init; }

    /// <summary>The node's drivers, the default one first. Empty from a version without driver definitions.</summary>
    public ImmutableList<string> Drivers { get; init; } = [];

    /// <summary>The guests that the node has checked and could not start, each with the reason.</summary>
    public ImmutableSortedDictionary<ResourceId, string> CannotRun { get; init; } =
        ImmutableSortedDictionary<ResourceId, string>.Empty;

    /// <summary>The running guests that cannot migrate live to the node, each with the reason.</summary>
    internal ImmutableSortedDictionary<ResourceId, string> CannotReceive { get; init; } =
        ImmutableSortedDictionary<ResourceId, string>.Empty;

    /// <summary>The guests of which this node has a replica, each with the time of its data.</summary>
    public ImmutableSortedDictionary<ResourceId, DateTimeOffset> Replicas { get; init; } =
        ImmutableSortedDictionary<ResourceId, DateTimeOffset>.Empty;

    /// <summary>Whether its hypervisor has tools of its own that start guests and receive migrations.</summary>
    public bool TakesMovedGuests { get; init; }

    /// <summary>Whether the node looks for a guest that it is asked for; one of an earlier version does not.</summary>
    public bool SearchesGuests { get; init; }

    /// <summary>Whether the node sees a guest that somebody has started by hand only when it is asked for that very guest.</summary>
    public bool HidesStrangers { get; init; }

    /// <summary>The versioned machine type that guests get there by themselves; null where that is not known.</summary>
    public string? Machine { get; init; }

    /// <summary>The processor model that new guests get there by themselves (<see cref="CpuModel"/>); null where that is not known.</summary>
    public string? Cpu { get; init; }

    /// <summary>
    /// The highest log index that a CRM named when it asked this session; -1 if none did. The node was alive after the commit of that entry,
    /// which no sequence number says across boots.
    /// </summary>
    public long AsOf { get; init; } = -1;

    /// <summary>The auditor's newest question for which the node has looked at its guests; -1 if there was none, and null from a node of an earlier version.</summary>
    public long? AuditRound { get; init; }

    /// <summary>Processors that the node offers to guests; 0 where it sets no limit.</summary>
    public int Cpus { get; init; }

    /// <summary>The storages that the node has, and how it sees each; empty where it does not look.</summary>
    public ImmutableSortedDictionary<string, StorageSight> Storages { get; init; } =
        ImmutableSortedDictionary.Create<string, StorageSight>(StringComparer.Ordinal);

    /// <summary>What the guests take there that are no resources of HA.</summary>
    public ForeignLoad Foreign { get; init; } = ForeignLoad.None;

    /// <summary>Whether the other report of the node says the same, whatever number it has.</summary>
    public bool SaysTheSameAs(NodeReport other) =>
        this with
        {
            Drivers = other.Drivers,
            CannotRun = other.CannotRun,
            CannotReceive = other.CannotReceive,
            Replicas = other.Replicas,
            Sequence = other.Sequence,
            Storages = other.Storages,
            Guests = other.Guests,
            Concerns = other.Concerns,
            SecondCopies = other.SecondCopies,
            KilledUnjoined = other.KilledUnjoined,
            MovedByHand = other.MovedByHand,
        } == other
        && Drivers.SequenceEqual(other.Drivers) && CannotRun.SequenceEqual(other.CannotRun)
        && CannotReceive.SequenceEqual(other.CannotReceive) && Replicas.SequenceEqual(other.Replicas)
        && KilledUnjoined.SequenceEqual(other.KilledUnjoined) && MovedByHand.SequenceEqual(other.MovedByHand)
        && SecondCopies.SequenceEqual(other.SecondCopies) && Concerns.SequenceEqual(other.Concerns) && Storages.SequenceEqual(other.Storages) && Guests.Values.SequenceEqual(other.Guests.Values);

    /// <summary>What the node says of its self-fence.</summary>
    public LeaseTerms Terms { get; init; } = LeaseTerms.None;

    /// <summary>The freeze terms that the node proposes and already obeys; null from an earlier version.</summary>
    public FreezeTerms? Freeze { get; init; }

    /// <summary>Whether every voter has told this node that it can read freeze terms in the log.</summary>
    public bool VotersKnowFreeze { get; init; }

    /// <summary>The disarming under which guests run there without a lease; null where they go by the lease.</summary>
    public long? LeaseFreeSince { get; init; }

    /// <summary>The highest log index with which a CRM told the node's process that the cluster is armed; no earlier disarming is followed any more.</summary>
    public long ArmedAt { get; init; } = -1;

    /// <summary>
    /// The session ends: nothing runs, the gate of its VM host is closed for good, and it refuses every order, whatever its token.
    /// </summary>
    public bool IsLeaving { get; init; }

    /// <summary>What the node needs a person for, a sentence each.</summary>
    public ImmutableList<string> Concerns { get; init; } = [];

    /// <summary>The guests that the node has killed since they ran there before its boot had a lease.</summary>
    public ImmutableList<ResourceId> KilledUnjoined { get; init; } = [];

    /// <summary>The guests that somebody has migrated away from this boot, also before this session. One is named until it is back, or a CRM asks for it as one that is not placed there.</summary>
    public ImmutableList<ResourceId> MovedByHand { get; init; } = [];

    /// <summary>The last second copies that this session has found.</summary>
    public ImmutableList<SecondCopy> SecondCopies { get; init; } = [];

    /// <summary>The entry of a resource; null where the node neither runs it nor was ever ordered about it in this session.</summary>
    public GuestReport? Of(ResourceId id) => Guests.GetValueOrDefault(id);
}
