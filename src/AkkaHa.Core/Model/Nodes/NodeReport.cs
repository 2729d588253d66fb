using System.Collections.Immutable;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;

namespace AkkaHa.Core.Model;

/// <summary>A guest's state as an LRM reports it.</summary>
internal enum GuestState
{
    /// <summary>It runs.</summary>
    Running,

    /// <summary>A start is in progress.</summary>
    Starting,

    /// <summary>A stop is in progress.</summary>
    Stopping,

    /// <summary>It does not run here, and every token up to the reported one is refused.</summary>
    Stopped,

    /// <summary>The start with the reported token failed. Otherwise like <see cref="Stopped"/>.</summary>
    Failed,

    /// <summary>The stop with the reported token failed: it may still run.</summary>
    StopFailed,

    /// <summary>A paused process waits here for an incoming migration. It has not run.</summary>
    Incoming,

    /// <summary>It runs here and is being copied to another node.</summary>
    Sending,

    /// <summary>It is paused here at the switch-over: all but its final state is copied.</summary>
    AtSwitchOver,

    /// <summary>It has migrated away completely. Otherwise like <see cref="Stopped"/>.</summary>
    Departed,
}

/// <summary>Why a start failed. This decides whether a retry can help.</summary>
internal enum FailureCause
{
    /// <summary>The guest itself, its definition or its hypervisor.</summary>
    Guest,

    /// <summary>A storage or its ownership record is unreachable.</summary>
    Storage,

    /// <summary>Too little memory or another resource of the host.</summary>
    Capacity,

    /// <summary>Something else that it needs is not ready yet.</summary>
    Dependency,

    /// <summary>The node killed the guest when its lease expired. The guest is not at fault.</summary>
    SelfFence,

    /// <summary>It hung and has used up its resets, so only another node is worth trying.</summary>
    Hung,
}

/// <summary>One guest in a node's report.</summary>
/// <param name="Id">The resource, if the node knows it.</param>
/// <param name="Uuid">The guest's UUID.</param>
/// <param name="State">Its state on that node.</param>
/// <param name="Token">The highest token that this session knows for it.</param>
/// <param name="Reason">Why it failed; null if it did not.</param>
internal sealed record GuestReport(ResourceId Id, Guid Uuid, GuestState State, Token Token, string? Reason = null)
{
    /// <summary>The cause of the failure, if any.</summary>
    public FailureCause Cause { get; init; }

    /// <summary>Whether its start is retried until the lock on one of its images is released.</summary>
    internal bool AwaitsImageLock => State == GuestState.Starting && Cause == FailureCause.Storage;

    /// <summary>Whether its health check has not passed yet; false if it has none.</summary>
    public bool IsStartingUp { get; init; }

    /// <summary>Its pause reason, if any. A paused guest writes nothing.</summary>
    public Standstill Standstill { get; init; }

    /// <summary>What its platform is doing with it there; for a guest without a copy, as of the last search.</summary>
    internal GuestOperation? Operation { get; init; }

    /// <summary>Whether it is paused, or has already migrated to another node.</summary>
    public bool IsStill => Standstill != Standstill.None;

    /// <summary>
    /// Whether the latest poll showed it running. False if the hypervisor is unresponsive, or was not polled since an
    /// order.
    /// </summary>
    public bool IsSeenRunning { get; init; }

    /// <summary>
    /// Whether the node knows of no copy that may be writing: the order in progress is only a precaution, or the guest
    /// <see cref="RunningGuest.SeemsGone"/>.
    /// </summary>
    public bool KnowsNoCopy { get; init; }

    /// <summary>Whether it has closed a disk that it was started with, because that disk was moved live.</summary>
    public bool HasMovedDisk { get; init; }

    /// <summary>Whether it had exited before the order that was to confirm it, perhaps long before.</summary>
    public bool EndedEarlier { get; init; }

    /// <summary>Whether it shut down cleanly without an order.</summary>
    public bool IsShutDown { get; init; }

    /// <summary>Whether it has exited after this node asked it to.</summary>
    internal bool WasAskedToStop { get; init; }

    /// <summary>Whether its writes failed at the last scan.</summary>
    internal WriteFailure Writes { get; init; }

    /// <summary>Whether its driver sees every failed write, so that <see cref="Writes"/> can rule one out.</summary>
    internal bool ShowsWriteErrors { get; init; }

    internal StorageContact StorageContact { get; init; }

    /// <summary>Whether it has met an I/O error, and is not known to have recovered.</summary>
    internal bool HasDiskError => Writes != WriteFailure.None || Standstill == Standstill.DiskError;

    /// <summary>
    /// Whether its process has lost a disk for good. After an outage of its storage, one error that nothing has cleared
    /// is enough: a guest that has gone read-only or is paused produces no second one.
    /// </summary>
    internal bool NeedsNewProcess(StorageSight storage) =>
        Writes == WriteFailure.Persistent || (HasDiskError && storage.IsBackFromFailure);

    /// <summary>Whether it has <see cref="GuestState.Departed"/> by a migration that HA did not order.</summary>
    public bool IsMovedByHand { get; init; }

    /// <summary>Whether the source of its migration has sent <see cref="SourceLeft"/>. Both ends report this.</summary>
    internal bool IsHandedOver { get; init; }

    /// <summary>The migration address while it is <see cref="GuestState.Incoming"/>; null if unknown.</summary>
    public string? Address { get; init; }

    /// <summary>The percentage of memory sent while it is <see cref="GuestState.Sending"/>; null if unknown.</summary>
    public int? SentPercent { get; init; }

    /// <summary>The log index of the last request to search for the guest; -1 if there was none.</summary>
    public long SearchedAsOf { get; init; } = -1;

    /// <summary>The last search round in which the node did not find the guest; -1 if there was none.</summary>
    public long SearchRound { get; init; } = -1;

    /// <summary>
    /// Another guest, managed or not, that wrote one of its disks there at the last search, because the disk was
    /// attached manually; null if there was none.
    /// </summary>
    public string? DiskWriter { get; init; }

    /// <summary>The newest overlay beside its disks at the last search; null if there was none.</summary>
    internal DiskOverlay? Overlay { get; init; }

    /// <summary>Whether <see cref="DiskWriter"/> is one of the platform's own operations or locks.</summary>
    public bool IsWriterPlatform { get; init; }

    /// <summary>The <see cref="DiskWriter"/> when only the writes of an exited process are still pending.</summary>
    public const string KernelAsWriter = "the kernel";

    /// <summary>Whether it has no process there, but the kernel can still deliver writes to its disks.</summary>
    internal bool HasPendingWrites => IsReleased && DiskWriter == KernelAsWriter;

    /// <summary>Whether the node answers "not running, and I refuse every token up to <see cref="Token"/>".</summary>
    public bool IsReleased => State is GuestState.Stopped or GuestState.Failed or GuestState.Departed;

    /// <summary>Whether it has a copy there that could run without a new lease of its node.</summary>
    internal bool MayAct => !IsReleased && Standstill != Standstill.Held;
}

/// <summary>A second process on a guest's node that wrote the guest's disks.</summary>
/// <param name="Id">The guest.</param>
/// <param name="ProcessId">The process.</param>
internal sealed record SecondCopy(ResourceId Id, int ProcessId);

/// <summary>A node's full report: its running guests, and every resource with an order in this session.</summary>
/// <param name="Session">The daemon that reports.</param>
/// <param name="Identity">The node's pinned identity.</param>
/// <param name="Sequence">Increases with each report of the session, so that older ones are ignored.</param>
/// <param name="MemoryMib">Memory that the node offers to guests, in MiB.</param>
/// <param name="Guests">One entry for each resource.</param>
internal sealed record NodeReport(
    Session Session, string Identity, long Sequence, int MemoryMib, ImmutableSortedDictionary<ResourceId, GuestReport> Guests)
{
    /// <summary>
    /// Whether the node finds every copy of a resource, even one started or migrated there manually. False in log
    /// entries of the first version.
    /// </summary>
    public bool FindsCopies { get; init; }

    /// <summary>The machine type and CPU model that a node reports if it runs no guests.</summary>
    public const string NoGuests = "";

    /// <summary>
    /// The host's firmware UUID; null if unknown. Unlike <see cref="Identity"/>, it does not move with the disks.
    /// </summary>
    public SystemUuid? SystemUuid { get; init; }

    /// <summary>Whether the node's hypervisor supports live migration.</summary>
    public bool MigratesLive { get; init; }

    /// <summary>The node's drivers, the default one first.</summary>
    public ImmutableList<string> Drivers { get; init; } = [];

    /// <summary>The guests that the node has checked and could not start, each with the reason.</summary>
    public ImmutableSortedDictionary<ResourceId, string> CannotRun { get; init; } =
        ImmutableSortedDictionary<ResourceId, string>.Empty;

    /// <summary>Its trial starts, and what else it has found out about itself as a failover target.</summary>
    public StandbyStatus Standby { get; init; } = StandbyStatus.None;

    /// <summary>The evidence that it can start guests of this one's driver; null if that makes no trials.</summary>
    public StartProof? ProofFor(ResourceDefinition guest)
    {
        var driver = guest.Driver?.Name ?? Drivers.FirstOrDefault();
        return Standby.Proofs.Find(proof => proof.Driver == driver);
    }

    /// <summary>The running guests that cannot migrate live to the node, each with the reason.</summary>
    internal ImmutableSortedDictionary<ResourceId, string> CannotReceive { get; init; } =
        ImmutableSortedDictionary<ResourceId, string>.Empty;

    /// <summary>The guests of which this node has a replica, each with the time of its data.</summary>
    public ImmutableSortedDictionary<ResourceId, DateTimeOffset> Replicas { get; init; } =
        ImmutableSortedDictionary<ResourceId, DateTimeOffset>.Empty;

    /// <summary>When each of the <see cref="Replicas"/> becomes overdue.</summary>
    internal ImmutableSortedDictionary<ResourceId, DateTimeOffset> ReplicaDeadlines { get; init; } =
        ImmutableSortedDictionary<ResourceId, DateTimeOffset>.Empty;

    /// <summary>Whether its hypervisor has tools of its own that start guests and receive migrations.</summary>
    public bool TakesMovedGuests { get; init; }

    /// <summary>Whether the node searches for a guest on request. Earlier versions do not.</summary>
    public bool SearchesGuests { get; init; }

    /// <summary>Whether the node detects a manually started guest only when it searches for that guest.</summary>
    public bool HidesStrangers { get; init; }

    /// <summary>The node's default versioned machine type; null if unknown.</summary>
    public string? Machine { get; init; }

    /// <summary>The node's default CPU model for new guests (<see cref="CpuModel"/>); null if unknown.</summary>
    public string? Cpu { get; init; }

    /// <summary>
    /// The highest log index in a CRM's requests to this session; -1 if there was none. It shows that the node was
    /// alive after that entry's commit, which a sequence number cannot show across boots.
    /// </summary>
    public long AsOf { get; init; } = -1;

    /// <summary>
    /// The latest audit round for which the node has scanned its guests; -1 if there was none, and null from an earlier
    /// version.
    /// </summary>
    public long? AuditRound { get; init; }

    /// <summary>The CPUs that the node offers to guests; 0 for no limit.</summary>
    public int Cpus { get; init; }

    /// <summary>The CPUs that the host has; 0 if unknown.</summary>
    internal int HostCpus { get; init; }

    /// <summary>The status of each of the node's storages; empty if it does not probe them.</summary>
    public ImmutableSortedDictionary<string, StorageSight> Storages { get; init; } =
        ImmutableSortedDictionary.Create<string, StorageSight>(StringComparer.Ordinal);

    /// <summary>The marks on each of its shares and Ceph pools.</summary>
    internal ImmutableList<MarkView> Marks { get; init; } = [];

    /// <summary>The fingerprints of the guests that need any, once the node has checked them.</summary>
    internal ImmutableSortedDictionary<ResourceId, GuestDisks> Disks { get; init; } =
        ImmutableSortedDictionary<ResourceId, GuestDisks>.Empty;

    /// <summary>The resources used by its unmanaged guests.</summary>
    public ForeignLoad Foreign { get; init; } = ForeignLoad.None;

    /// <summary>Whether the two reports are equal apart from their sequence numbers.</summary>
    public bool SaysTheSameAs(NodeReport other) =>
        this with
        {
            Drivers = other.Drivers,
            CannotRun = other.CannotRun,
            CannotReceive = other.CannotReceive,
            Replicas = other.Replicas,
            ReplicaDeadlines = other.ReplicaDeadlines,
            Sequence = other.Sequence,
            Storages = other.Storages,
            Marks = other.Marks,
            Disks = other.Disks,
            Guests = other.Guests,
            Problems = other.Problems,
            DeadUplinks = other.DeadUplinks,
            NfsClients = other.NfsClients,
            CephIdentities = other.CephIdentities,
            SecondCopies = other.SecondCopies,
            KilledUnjoined = other.KilledUnjoined,
            MovedByHand = other.MovedByHand,
        } == other
        && Drivers.SequenceEqual(other.Drivers) && CannotRun.SequenceEqual(other.CannotRun)
        && CannotReceive.SequenceEqual(other.CannotReceive) && Replicas.SequenceEqual(other.Replicas)
        && ReplicaDeadlines.SequenceEqual(other.ReplicaDeadlines)
        && KilledUnjoined.SequenceEqual(other.KilledUnjoined) && MovedByHand.SequenceEqual(other.MovedByHand)
        && SecondCopies.SequenceEqual(other.SecondCopies)
        && Problems.SequenceEqual(other.Problems) && DeadUplinks.SequenceEqual(other.DeadUplinks)
        && NfsClients.SequenceEqual(other.NfsClients) && CephIdentities.SequenceEqual(other.CephIdentities)
        && Marks.SequenceEqual(other.Marks) && Disks.SequenceEqual(other.Disks)
        && Storages.SequenceEqual(other.Storages) && Guests.Values.SequenceEqual(other.Guests.Values);

    /// <summary>The node's self-fence parameters.</summary>
    public LeaseTerms Terms { get; init; } = LeaseTerms.None;

    /// <summary>The freeze terms that the node proposes and already obeys; null if it cannot freeze.</summary>
    public FreezeTerms? Freeze { get; init; }

    /// <summary>Whether the node holds guests, or holds back the last writes of guests that it has killed.</summary>
    internal bool IsHolding { get; init; }

    /// <summary>The disarming under which its guests run without a lease; null if they obey the lease.</summary>
    public long? LeaseFreeSince { get; init; }

    /// <summary>
    /// The highest log index at which a CRM notified this process that the cluster is armed. Earlier disarmings no
    /// longer apply.
    /// </summary>
    public long ArmedAt { get; init; } = -1;

    /// <summary>
    /// Whether the session is ending: nothing runs, the gate is closed for good, and every order is refused.
    /// </summary>
    public bool IsLeaving { get; init; }

    /// <summary>The problems that only this node can see.</summary>
    internal ImmutableList<Problem> Problems { get; init; } = [];

    internal bool IsHypervisorDown => Problems.Exists(problem => problem.Kind == ProblemKinds.HypervisorDown);

    /// <summary>The guests that would be cut off from their network here, each with the bridge or interface.</summary>
    internal ImmutableSortedDictionary<ResourceId, string> DeadUplinks { get; init; } =
        ImmutableSortedDictionary<ResourceId, string>.Empty;

    /// <summary>Whether <see cref="DeadUplinks"/> is known.</summary>
    internal bool HasCheckedUplinks { get; init; }

    /// <summary>The node's NFS clients whose locks can be released once it is off.</summary>
    internal ImmutableList<NfsClient> NfsClients { get; init; } = [];

    /// <summary>The node's Ceph clients and daemons, which can be reported as dead once it is off.</summary>
    internal ImmutableList<CephIdentity> CephIdentities { get; init; } = [];

    /// <summary>The <see cref="FenceTestAge"/> before the first test has ended.</summary>
    internal static readonly TimeSpan Untested = TimeSpan.MaxValue;

    /// <summary>Since the node last tested the fence devices, in whole minutes; null if it does not say.</summary>
    internal TimeSpan? FenceTestAge { get; init; }

    /// <summary>Whether a crash kernel needs the grace period to save a dump after a panic.</summary>
    internal bool AwaitsCrashDump { get; init; }

    /// <summary>The id of the node's last boot that ended with an orderly shutdown; empty if there was none.</summary>
    internal string LastShutDownBoot { get; init; } = "";

    /// <summary>The guests that the node killed because they ran before its boot had a lease.</summary>
    public ImmutableList<ResourceId> KilledUnjoined { get; init; } = [];

    /// <summary>
    /// The guests that were manually migrated away from this boot, in any session. A guest is listed until it returns,
    /// or until a CRM searches for it as a guest that is not placed there.
    /// </summary>
    public ImmutableList<ResourceId> MovedByHand { get; init; } = [];

    /// <summary>The last second copies that this session has found.</summary>
    public ImmutableList<SecondCopy> SecondCopies { get; init; } = [];

    /// <summary>How many of its findings can make a start fail.</summary>
    internal int StartFaults => Standby.Proofs.Count(proof => proof.Failure is not null) + Standby.Doubts.Count
        + CannotRun.Count + Storages.Values.Count(storage => !storage.IsUp) + (IsHypervisorDown ? 1 : 0);

    /// <summary>A resource's entry; null if it neither runs here nor had an order in this session.</summary>
    public GuestReport? Of(ResourceId id) => Guests.GetValueOrDefault(id);
}
