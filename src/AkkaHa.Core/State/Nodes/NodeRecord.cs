using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Core.State;

/// <summary>A node's condition in the committed state.</summary>
internal enum NodeCondition
{
    /// <summary>Its admitted boot runs and is a member.</summary>
    Online,

    /// <summary>Its admitted boot is lost and denied, but not yet proven dead.</summary>
    Lost,

    /// <summary>It runs no managed guests: its boot is proven dead, or has left cleanly.</summary>
    Offline,
}

/// <summary>How it was proven that a boot runs nothing any more.</summary>
internal enum ProofKind
{
    /// <summary>A fence device switched the node off and read that back.</summary>
    Device,

    /// <summary>
    /// The self-fence bound passed: the node must have killed its guests, or been reset by its watchdog
    /// (<see cref="Leases.BoundProof"/>).
    /// </summary>
    Bound,

    /// <summary>The node came back under its pinned identity with another boot.</summary>
    NewBoot,

    /// <summary>The same boot came back and was admitted again, running nothing.</summary>
    EmptyBoot,

    /// <summary>The node left cleanly, running nothing.</summary>
    CleanLeave,

    /// <summary>An operator confirmed it.</summary>
    Operator,
}

/// <summary>A committed proof.</summary>
/// <param name="Boot">The boot that is dead.</param>
/// <param name="Kind">What kind of proof it is.</param>
/// <param name="By">The device or person that gave it.</param>
/// <param name="DenialIndex">The denial it belongs to: void after a later admission.</param>
internal sealed record Proof(Boot Boot, ProofKind Kind, string By, long DenialIndex)
{
    /// <summary>Separates the names of devices that gave a proof together.</summary>
    public const string And = " + ";

    // Separates a device's name from the member that used it on behalf of the CRM.
    private const string UsedBy = " used by ";

    /// <summary>Whether an operator gave it with <c>--force</c>, so that no fence device was asked.</summary>
    public bool IsForced { get; init; }

    /// <summary>The name of a device that another node used on behalf of the CRM.</summary>
    public static string Relayed(string device, NodeName by) => device + UsedBy + by;

    /// <summary>The devices that gave the proof, by their names in the settings.</summary>
    public IEnumerable<string> Devices => By.Split(And).Select(DeviceOf);

    /// <summary>A device's name in the settings, without the node that used it.</summary>
    public static string DeviceOf(string used) => used.Split(UsedBy)[0];
}

/// <summary>A committed fence attempt.</summary>
/// <param name="Boot">The boot to be fenced.</param>
/// <param name="StartedIndex">The log index of its start, which orders attempts.</param>
/// <param name="Open">False once it ended with a proof.</param>
internal sealed record FenceAttempt(Boot Boot, long StartedIndex, bool Open);

/// <summary>The committed state of one node.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Identity">
/// The host identity pinned at its first admission, which a clone does not share. Empty while another host may replace
/// it.
/// </param>
/// <param name="Condition">Its condition.</param>
internal sealed record NodeRecord(NodeName Name, string Identity, NodeCondition Condition)
{
    /// <summary>How many earlier boots are remembered.</summary>
    public const int MaxEarlierBoots = 64;

    /// <summary>Whether a host with this identity may act as the node.</summary>
    public bool IsMachine(string identity) => Identity.Length == 0 || Identity == identity;

    /// <summary>The firmware UUID of the last admitted host; null if unknown.</summary>
    public SystemUuid? SystemUuid { get; init; }

    /// <summary>
    /// Whether a new boot runs on a different host while the previous host is not proven off. The node's disks were
    /// moved to a spare or copied, so the previous host may still be running.
    /// </summary>
    public bool HasMoved(NodeReport report) =>
        Identity.Length > 0 && (Condition != NodeCondition.Offline || HostMayBeOn)
        && Admitted is { } last && last != report.Session.Boot
        && SystemUuid is { } before && report.SystemUuid is { } now && !before.IsSameMachine(now);

    /// <inheritdoc cref="LoseNode.HoldsStrangers" />
    public bool HoldsStrangers { get; init; }

    /// <summary>
    /// Whether its host may be on although the node is offline: time or a clean leave only proved its managed guests
    /// dead, or it has power again. Guests may have been started or migrated there manually. This is false after an
    /// announced shutdown.
    /// </summary>
    public bool HostMayBeOn =>
        HoldsStrangers && Condition == NodeCondition.Offline && Proof is { } proof && proof.Boot == Admitted
        && (IsOnAgain || LeavesHostOn(proof));

    private bool LeavesHostOn(Proof proof) =>
        proof.Kind is ProofKind.Bound or ProofKind.CleanLeave && Leaving is null or { Kind: LeaveKind.Reboot };

    /// <summary>
    /// Whether it is presumed off, so that no late start waits for it: it was proven off, shut down, or reset by its
    /// watchdog. Only its fence devices or its address can show that it is on again.
    /// </summary>
    public bool IsTakenForOff =>
        Condition == NodeCondition.Offline && Proof is { } proof && proof.Boot == Admitted
        && (!HostMayBeOn || (proof.Kind == ProofKind.Bound && !IsOnAgain));

    /// <summary>The latest entry about an offline node's power. Earlier readings are out of date.</summary>
    public long OffIndex => Math.Max(Math.Max(ProvenIndex, Proof?.DenialIndex ?? 0), Power?.Index ?? 0);

    /// <summary>Whether it was powered on after its proof, and its daemon has not reported yet.</summary>
    public bool IsOnAgain => Power is { IsOn: true, Open: false } or { WasOn: true } && Power.Index > ProvenIndex;

    /// <summary>
    /// The entry that a proof must name; null while none is needed. A proof from before a power-on is void after it.
    /// </summary>
    public long? ProvableIndex =>
        HostMayBeOn && IsOnAgain ? Power!.Index : DenialIndex ?? (HostMayBeOn ? Proof!.DenialIndex : null);

    /// <inheritdoc cref="NodeReport.TakesMovedGuests" />
    public bool TakesMovedGuests { get; init; }

    /// <summary>The boot that was admitted last; null before the first admission.</summary>
    public Boot? Admitted { get; init; }

    /// <summary>The log index of that admission. Another boot is admitted only with a later report.</summary>
    public long AdmittedIndex { get; init; }

    /// <summary>That boot's latest committed session. It is kept after a loss, to reject older sessions.</summary>
    public Session? Session { get; init; }

    /// <summary>The replaced boots, newest last. They are kept so that a late report cannot revive one.</summary>
    public ImmutableList<BootId> EarlierBoots { get; init; } = [];

    /// <summary>Memory in MiB that the node offers to guests.</summary>
    public int MemoryMib { get; init; }

    /// <summary>The CPUs that the node offers to guests; 0 for no limit.</summary>
    public int Cpus { get; init; }

    /// <summary>Whether its hypervisor supports live migration.</summary>
    public bool MigratesLive { get; init; }

    /// <summary>The self-fence parameters of its latest admission.</summary>
    public LeaseTerms Terms { get; init; } = LeaseTerms.None;

    /// <summary>The log index that set these terms. Earlier leases may have had other terms.</summary>
    public long TermsIndex { get; init; }

    /// <summary>The freeze terms of its admitted boot; null if its guests stop when the lease expires.</summary>
    public FreezeTerms? Freeze { get; init; }

    /// <summary>Whether its admitted boot may leave a guest running, even after its denial.</summary>
    internal bool Spares(ResourceId id) => Freeze?.Spared.Contains(id) == true;

    /// <summary>Its slot in the heartbeat areas, from 1 on and kept across boots; 0 before its first terms.</summary>
    public int HeartbeatSlot { get; init; }

    /// <summary>The NFS clients that it last reported.</summary>
    internal ImmutableList<NfsClient> NfsClients { get; init; } = [];

    /// <summary>The Ceph clients and daemons that its admitted boot last reported.</summary>
    internal ImmutableList<CephIdentity> CephIdentities { get; init; } = [];

    /// <summary>The end of its BMC's event log during its admitted boot; null if panics are not looked for.</summary>
    internal EventLogMark? EventLogMark { get; init; }

    /// <summary>
    /// The disarming since which its admitted boot may run guests without a lease; null if it may not. After arming, it
    /// stays set until the boot confirms that it obeys its lease. Until then, time cannot prove the boot dead.
    /// </summary>
    public long? LeaseFreeSince { get; init; }

    /// <summary>Unless its daemon is expected, the boot is also marked as lease-free.</summary>
    internal DaemonState Daemon { get; init; }

    internal bool IsStopped => Daemon == DaemonState.Stopped;

    /// <summary>Whether its absence is no failure.</summary>
    internal bool MayBeStopped => Daemon != DaemonState.Expected;

    /// <summary>
    /// The log index of its denial, the entry after which voters grant its boot no lease; null if it is not denied.
    /// </summary>
    public long? DenialIndex { get; init; }

    /// <summary>
    /// Whether it is lost but may have been active since without a trace in the log, as after a restore.
    /// </summary>
    public bool MayHaveReturned => LeaseFreeSince >= DenialIndex;

    /// <summary>The newest fence attempt.</summary>
    public FenceAttempt? Fence { get; init; }

    /// <summary>
    /// The guests that only their storages have fenced there. Their processes may live until its proof.
    /// </summary>
    internal ImmutableSortedSet<ResourceId> FencedGuests { get; init; } = [];

    /// <summary>The latest power request since it was last declared lost; null if there is none.</summary>
    public PowerRequest? Power { get; init; }

    /// <summary>Whether an operator has approved its fencing although many nodes were lost at once.</summary>
    public bool IsFencingApproved { get; init; }

    /// <summary>
    /// Its distrusted fence devices, which read it as off while it was alive. They switch nothing and prove nothing.
    /// </summary>
    public ImmutableList<string> DoubtedDevices { get; init; } = [];

    /// <summary>The newest proof.</summary>
    public Proof? Proof { get; init; }

    /// <summary>
    /// The log index of the proof for its admitted boot. Only a reply to a later request shows that the boot is alive
    /// after all. 0 if no such reply is needed.
    /// </summary>
    public long ProvenIndex { get; init; }

    /// <summary>Whether the report is newer than the proof. One that was already in flight means nothing.</summary>
    public bool IsProvenBefore(NodeReport report) => ProvenIndex == 0 || report.AsOf >= ProvenIndex;

    /// <summary>Whether it runs guests although its boot was proven dead, which voids that proof.</summary>
    public bool OutlivesProof => Condition == NodeCondition.Lost && Proof?.Boot == Admitted;

    /// <summary>Why it is lost or offline; null while online.</summary>
    public string? Reason { get; init; }

    /// <summary>Whether an operator has put it into maintenance.</summary>
    public bool Maintenance { get; init; }

    /// <summary>Its announced departure, if any.</summary>
    public Leaving? Leaving { get; init; }

    /// <summary>Whether it failed so often that it gets no guests until an operator releases it.</summary>
    public bool IsQuarantined { get; init; }

    /// <summary>When it was declared lost, newest last.</summary>
    public ImmutableList<DateTimeOffset> Losses { get; init; } = [];

    /// <summary>The guest for which it is to be fenced; null while it is not.</summary>
    public Condemnation? Condemned { get; init; }

    /// <summary>Whether one of its guests had to be started elsewhere. Set only while it is offline.</summary>
    public bool IsMissed { get; init; }

    /// <summary>
    /// Whether it is offline as planned: it was being drained, and no guest had to be recovered from it.
    /// </summary>
    public bool IsAwayEmptied =>
        Condition == NodeCondition.Offline && !IsMissed && (Maintenance || Leaving is { Policy: ShutdownPolicy.Migrate });

    /// <summary>Whether its guests must move away.</summary>
    public bool IsEvacuated => Maintenance || Condemned is not null || Leaving is { Policy: ShutdownPolicy.Migrate };

    /// <summary>Whether guests may be started there.</summary>
    public bool IsOnline => Condition == NodeCondition.Online && Session is not null;
}
