using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>Where a node stands in the committed state.</summary>
public enum NodeCondition
{
    /// <summary>Its admitted boot runs and is a member.</summary>
    Online,

    /// <summary>Its admitted boot is lost and denied; whether it is dead is not proven yet.</summary>
    Lost,

    /// <summary>No boot of it runs anything: proven dead, or left cleanly.</summary>
    Offline,
}

/// <summary>How it was proven that a boot runs nothing any more.</summary>
public enum ProofKind
{
    /// <summary>A fence device switched the node off and read that back.</summary>
    Device,

    /// <summary>The self-fence bound passed.</summary>
    Bound,

    /// <summary>The node came back under its pinned identity with another boot.</summary>
    NewBoot,

    /// <summary>The same boot came back and was admitted again, running nothing.</summary>
    EmptyBoot,

    /// <summary>The node left cleanly, running nothing.</summary>
    CleanLeave,

    /// <summary>An operator's word.</summary>
    Operator,
}

/// <summary>A committed proof.</summary>
/// <param name="Boot">The boot that is dead.</param>
/// <param name="Kind">What kind of proof it is.</param>
/// <param name="By">The device or person that gave it.</param>
/// <param name="DenialIndex">The denial it belongs to: void after a later admission.</param>
public sealed record Proof(Boot Boot, ProofKind Kind, string By, long DenialIndex)
{
    /// <summary>Stands between the names of several devices that prove it together.</summary>
    public const string And = " + ";

    // Stands between the name of a device and that of the member that used it for the CRM.
    private const string UsedBy = " used by ";

    /// <summary>Whether an operator gave it with <c>--force</c>, so that no fence device was asked.</summary>
    public bool IsForced { get; init; }

    /// <summary>How a device is called that another node than the CRM's has used.</summary>
    public static string Relayed(string device, NodeName by) => device + UsedBy + by;

    /// <summary>The devices that gave the proof, by their names in the settings.</summary>
    public IEnumerable<string> Devices => By.Split(And).Select(DeviceOf);

    /// <summary>The name of a device in the settings, whoever has used it.</summary>
    public static string DeviceOf(string used) => used.Split(UsedBy)[0];
}

/// <summary>A committed fence attempt.</summary>
/// <param name="Boot">The boot to be fenced.</param>
/// <param name="StartedIndex">The log index of its start: orders attempts.</param>
/// <param name="Open">False once it ended with a proof.</param>
public sealed record FenceAttempt(Boot Boot, long StartedIndex, bool Open);

/// <summary>The committed state of one node.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Identity">What a clone cannot have as well: pinned at the first admission. Empty while another machine may take the node's place.</param>
/// <param name="Condition">Where it stands.</param>
public sealed record NodeRecord(NodeName Name, string Identity, NodeCondition Condition)
{
    /// <summary>How many earlier boots are remembered.</summary>
    public const int MaxEarlierBoots = 64;

    /// <summary>Whether a machine of that identity may be this node.</summary>
    public bool IsMachine(string identity) => Identity.Length == 0 || Identity == identity;

    /// <summary>What the firmware called the machine that was admitted last; null where it did not tell.</summary>
    public SystemUuid? SystemUuid { get; init; }

    /// <summary>
    /// Whether a new boot runs on another machine than the one before, of which nothing is proven: its disks were put into a spare host, or copied. Then the machine before may
    /// run on.
    /// </summary>
    public bool HasMoved(NodeReport report) =>
        Identity.Length > 0 && (Condition != NodeCondition.Offline || HostMayBeOn) && Admitted is { } last && last != report.Session.Boot
        && SystemUuid is { } before && report.SystemUuid is { } now && !before.IsSameMachine(now);

    /// <inheritdoc cref="LoseNode.HoldsStrangers" />
    public bool HoldsStrangers { get; init; }

    /// <summary>
    /// Whether its host may be on though the node is offline: only that the guests of HA are dead was proven, by time or by its daemon's word, or it has power again. A person may
    /// have started there, or moved there, what HA did not watch. A host that was shut down in order is not on.
    /// </summary>
    public bool HostMayBeOn => HoldsStrangers && Condition == NodeCondition.Offline && Proof is { } proof && proof.Boot == Admitted
        && (IsOnAgain || (proof.Kind is ProofKind.Bound or ProofKind.CleanLeave && Leaving is null or { Kind: LeaveKind.Reboot }));

    /// <summary>Whether no late start waits for it: it was proven off, shut down, or reset by its watchdog. Only its fence devices or its address can tell that it is on again.</summary>
    public bool IsTakenForOff =>
        Condition == NodeCondition.Offline && Proof is { } proof && proof.Boot == Admitted && (!HostMayBeOn || (proof.Kind == ProofKind.Bound && !IsOnAgain));

    /// <summary>The newest entry that tells of the power of an offline node: a reading from before it is out of date.</summary>
    public long OffIndex => Math.Max(Math.Max(ProvenIndex, Proof?.DenialIndex ?? 0), Power?.Index ?? 0);

    /// <summary>Whether it was switched on since it was proven to be off, and its daemon has not been heard yet.</summary>
    public bool IsOnAgain => Power is { IsOn: true, Open: false } or { WasOn: true } && Power.Index > ProvenIndex;

    /// <summary>The entry that a proof that it is off must name; null while none is asked for. What proved it off before it was switched on proves nothing after that.</summary>
    public long? ProvableIndex => HostMayBeOn && IsOnAgain ? Power!.Index : DenialIndex ?? (HostMayBeOn ? Proof!.DenialIndex : null);

    /// <inheritdoc cref="NodeReport.TakesMovedGuests" />
    public bool TakesMovedGuests { get; init; }

    /// <summary>The boot that was admitted last; null before the first admission.</summary>
    public Boot? Admitted { get; init; }

    /// <summary>The log index of that admission: another boot is admitted only if it was heard after it.</summary>
    public long AdmittedIndex { get; init; }

    /// <summary>The newest committed session of that boot; kept when the boot is lost, since an older one is never believed again.</summary>
    public Session? Session { get; init; }

    /// <summary>Boots that a later one has replaced, newest last: dead for ever, so that a late report of one cannot bring it back.</summary>
    public ImmutableList<BootId> EarlierBoots { get; init; } = [];

    /// <summary>Memory in MiB that the node offers to guests.</summary>
    public int MemoryMib { get; init; }

    /// <summary>Processors that the node offers to guests; 0 where it sets no limit.</summary>
    public int Cpus { get; init; }

    /// <summary>Whether its hypervisor moves running guests to and from other nodes.</summary>
    public bool MigratesLive { get; init; }

    /// <summary>What its newest admission says of its self-fence.</summary>
    public LeaseTerms Terms { get; init; } = LeaseTerms.None;

    /// <summary>The log index of the entry that set these terms: leases granted before it may be of other terms.</summary>
    public long TermsIndex { get; init; }

    /// <summary>The freeze terms of its admitted boot; null if its guests end with the lease.</summary>
    public FreezeTerms? Freeze { get; init; }

    /// <summary>Its slot in the heartbeat areas, from 1 on and kept across boots; 0 before its first terms.</summary>
    public int HeartbeatSlot { get; init; }

    /// <summary>
    /// The disarming since which its admitted boot may run guests without a lease; null where it may not. Once the cluster is armed again it
    /// stays so until the boot has answered that it goes by its lease: before that no time proves it dead.
    /// </summary>
    public long? LeaseFreeSince { get; init; }

    /// <summary>The log index of the denial in force; null while none is.</summary>
    public long? DenialIndex { get; init; }

    /// <summary>Whether it is lost, and may have been at work since without the log knowing, as after a restore.</summary>
    public bool MayHaveReturned => LeaseFreeSince >= DenialIndex;

    /// <summary>The newest fence attempt.</summary>
    public FenceAttempt? Fence { get; init; }

    /// <summary>The newest order to switch its power since it was given up last; null without one.</summary>
    public PowerRequest? Power { get; init; }

    /// <summary>Whether an operator has said that its devices may be used though many nodes were lost at once.</summary>
    public bool IsFencingApproved { get; init; }

    /// <summary>Its fence devices that are not believed, since the node was alive when one read it as off. They switch nothing and prove nothing.</summary>
    public ImmutableList<string> DoubtedDevices { get; init; } = [];

    /// <summary>The newest proof.</summary>
    public Proof? Proof { get; init; }

    /// <summary>
    /// The log index of the entry that proved its admitted boot dead: only an answer to a question that was asked after it says that the boot is alive
    /// all the same. 0 where it needs none.
    /// </summary>
    public long ProvenIndex { get; init; }

    /// <summary>Whether a report was given after the boot was proven dead: one that was on its way since before says nothing.</summary>
    public bool IsProvenBefore(NodeReport report) => ProvenIndex == 0 || report.AsOf >= ProvenIndex;

    /// <summary>Whether it runs guests although its boot was proven dead: that proof counts no more.</summary>
    public bool OutlivesProof => Condition == NodeCondition.Lost && Proof?.Boot == Admitted;

    /// <summary>Why it is lost or offline; null while online.</summary>
    public string? Reason { get; init; }

    /// <summary>Whether an operator took it into maintenance.</summary>
    public bool Maintenance { get; init; }

    /// <summary>How it goes away on purpose; null while it stays.</summary>
    public Leaving? Leaving { get; init; }

    /// <summary>Whether it failed so often that nothing is placed there before an operator releases it.</summary>
    public bool IsQuarantined { get; init; }

    /// <summary>When it was taken for lost, newest last.</summary>
    public ImmutableList<DateTimeOffset> Losses { get; init; } = [];

    /// <summary>The guest for which it is to be fenced; null while it is not.</summary>
    public Condemnation? Condemned { get; init; }

    /// <summary>Whether something that it had when it went had to be started elsewhere; only while it is offline.</summary>
    public bool IsMissed { get; init; }

    /// <summary>Whether it is away on purpose: it was to be emptied before it went, and nothing had to be recovered from it since.</summary>
    public bool IsAwayEmptied =>
        Condition == NodeCondition.Offline && !IsMissed && (Maintenance || Leaving is { Policy: ShutdownPolicy.Migrate });

    /// <summary>Whether what runs there is to move away.</summary>
    public bool IsEvacuated => Maintenance || Condemned is not null || Leaving is { Policy: ShutdownPolicy.Migrate };

    /// <summary>Whether guests may be started there.</summary>
    public bool IsOnline => Condition == NodeCondition.Online && Session is not null;
}
