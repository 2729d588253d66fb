using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaHa.Simulation.Faults;

namespace AkkaHa.Simulation.Runs;

/// <summary>An operator's action during a run.</summary>
/// <param name="AtSeconds">When it happens, in simulated seconds from the start.</param>
/// <param name="Node">The node through which the operator acts.</param>
/// <param name="Verb">
/// The action.
/// <para>On a resource: <c>started</c>, <c>stopped</c>, <c>disabled</c>, <c>ignored</c>, <c>add</c>, <c>remove</c>,
/// <c>migrate</c>, <c>relocate</c>, <c>disk</c>.</para>
/// <para>On a node: <c>vote</c>, <c>no-vote</c>, <c>same-vote</c>, <c>maintenance</c>, <c>service</c>, and <c>drill</c>
/// or <c>drill-all</c>, with the drill's kind in place of the resource. On the cluster: <c>disarm</c>,
/// <c>arm</c>, and those of <see cref="AutomationSteps"/>.</para>
/// <para>Disaster recovery: <c>expected</c> (<see cref="MajorityLoss"/>), <c>restore</c> (<see cref="DiskRestore"/>),
/// and <c>only-vote</c>, <c>backup</c>, <c>roll-back</c> (<see cref="Rollback"/>).</para>
/// <para>Bypassing HA (<see cref="ManualOperations"/>): the migrations <c>by-hand</c>, <c>by-hand-ignored</c> and
/// <c>move-without-daemon</c>; the starts <c>start-by-hand</c>, <c>start-without-daemon</c> and
/// <c>start-after-shutdown</c>; and <c>lend-disks</c> and <c>rescue</c>, which give a guest's disks to another
/// writer.</para>
/// <para>Routine work on a guest: the verbs of <see cref="RoutineWork"/>. Outdated definitions: those of
/// <see cref="LeftoverSteps"/>.</para>
/// </param>
/// <param name="Resource">The resource.</param>
/// <param name="To">The target node, or for <c>disk</c> the resource's new disk.</param>
public sealed record OperatorStep(double AtSeconds, string Node, string Verb, string Resource, string? To = null);

/// <summary>The complete input of a run. The same plan gives the same run, so it can be saved and replayed.</summary>
public sealed record RunPlan
{
    private static readonly JsonSerializerOptions Format = new()
    {
        WriteIndented = true,
        PropertyNamingPolicy = JsonNamingPolicy.KebabCaseLower,
        Converters = { new JsonStringEnumConverter() },
    };

    /// <summary>The seed of all random choices within the run.</summary>
    public required long Seed { get; init; }

    /// <summary>The number of nodes, without the arbiter.</summary>
    public required int Nodes { get; init; }

    /// <summary>Whether there is an additional node that only votes.</summary>
    public bool HasArbiter { get; init; }

    /// <summary>The number of VMs.</summary>
    public required int Vms { get; init; }

    /// <summary>How long faults happen before everything is healed.</summary>
    public required double SafetySeconds { get; init; }

    /// <summary>How many of the VMs a machine has memory for.</summary>
    public int VmsPerMachine { get; init; } = 1000;

    /// <summary>How many of the VMs are restricted to the first node.</summary>
    public int RestrictedVms { get; init; }

    /// <summary>The zone of each node, in order; empty for none.</summary>
    public ImmutableArray<string> Zones { get => field.IsDefault ? [] : field; init; }

    /// <summary>Whether a strict rule keeps the first two VMs in different zones.</summary>
    public bool KeepsZonesApart { get; init; }

    /// <summary>Whether machines have power devices.</summary>
    public bool HasBmcs { get; init; } = true;

    /// <summary>Whether the power devices answer while the machine has no mains power.</summary>
    public bool BmcsHaveOwnPower { get; init; } = true;

    /// <summary>Whether each machine is fed by two switched PDUs, as a further fence level.</summary>
    public bool HasPdus { get; init; }

    /// <summary>Whether machines have mailboxes on SBD disks, as the last fence level.</summary>
    public bool HasSbd { get; init; }

    /// <summary>Whether the machines probe the storage that holds the disks.</summary>
    public bool HasStorage { get; init; }

    /// <summary>Settings under which even a short fault gets a node fenced.</summary>
    internal const string NoGrace = "timing { silent-grace = 0s, rejoin-grace = 10s }";

    /// <summary>The lease and the watchdog that a real cluster has by default.</summary>
    internal const string DefaultTolerance = "timing.freeze-tolerance = auto";

    /// <summary>Whether a migration's source exits as soon as the whole guest has arrived, as with libvirt.</summary>
    public bool SourcesEndEarly { get; init; }

    /// <summary>
    /// Whether commands start the guests, as with OCF agents. They outlive the daemon, and cannot migrate live.
    /// </summary>
    public bool StartsByCommand { get; init; }

    /// <summary>Whether the guests with odd numbers take long to start and to exit after a kill.</summary>
    public bool HasSlowGuests { get; init; }

    /// <summary>Whether every third guest cannot be held, as with a passed-through device.</summary>
    public bool HasUnholdableGuests { get; init; }

    /// <summary>Whether guests lock their images on an NFSv4 server.</summary>
    public bool HasNfs { get; init; }

    /// <summary>Whether each machine runs a Ceph monitor, an OSD and a client.</summary>
    public bool HasCeph { get; init; }

    /// <summary>Whether the first storage keeps its heartbeat on a LUN instead of in a file.</summary>
    public bool HasHeartbeatLun { get; init; }

    /// <summary>Whether there is also a container on a replicated local disk.</summary>
    public bool HasReplicas { get; init; }

    /// <summary>Whether kernels log their panics in the BMCs' event logs.</summary>
    public bool HasEventLogs { get; init; }

    /// <summary>Whether the guests differ in priority, and some are expendable.</summary>
    public bool HasPriorities { get; init; }

    /// <summary>Whether the nodes keep checking that they could start the guests, and write their votes.</summary>
    public bool ChecksStandbys { get; init; }

    /// <summary>Whether the nodes check their journals for damage, and compare their states.</summary>
    public bool ChecksJournals { get; init; }

    /// <summary>Whether the run lasts until the healed cluster lists no problem.</summary>
    public bool AwaitsNoProblems { get; init; }

    /// <summary>Whether nothing fails, so that no guest may be killed and no alert may be false.</summary>
    public bool IsQuietDay { get; init; }

    /// <summary>Whether its only faults are separate network gaps, so that no kill may be regretted.</summary>
    public bool HasOnlyGaps { get; init; }

    /// <summary>Whether nobody clears an error, ends a quarantine, powers a host on or heals a fault.</summary>
    public bool IsUnattended { get; init; }

    /// <summary>By how much the wall clock of each node is wrong until all is healed.</summary>
    public ImmutableArray<double> ClockSkewSeconds { get; init; } = [];

    /// <summary>Whether the hypervisor has its own tools that start guests, as libvirt has.</summary>
    public bool HasManualTools { get; init; } = true;

    /// <summary>Whether the operator restores state logs with <c>--disarm</c>.</summary>
    public bool RestoresDisarmed { get; init; }

    /// <summary>Whether machines have watchdogs, so that time proves a lost node dead.</summary>
    public bool HasWatchdogs { get; init; }

    /// <summary>The maximum difference between the machines' clock rates, in percent.</summary>
    public double DriftPercent { get; init; }

    /// <summary>The maximum number of entries in a state log message; null for the default.</summary>
    public int? EntriesPerMessage { get; init; }

    /// <summary>The mean time until an operator powers on a machine that was powered off.</summary>
    public double RepairSeconds { get; init; } = 40;

    /// <summary>Overrides of the nodes' default settings, as HOCON below <c>akkaha</c>.</summary>
    public string Configuration { get; init; } = "";

    /// <summary>The faults, in any order.</summary>
    public ImmutableArray<Fault> Faults { get; init; } = [];

    /// <summary>
    /// The faults that follow once the healed cluster has settled, timed from then. The last one tests the verdicts.
    /// </summary>
    public ImmutableArray<Fault> LastFaults { get => field.IsDefault ? [] : field; init; }

    /// <summary>The operator's commands, in any order.</summary>
    public ImmutableArray<OperatorStep> Operator { get; init; } = [];

    /// <summary>The plan as a replay file.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, Format);

    /// <summary>Reads a replay file.</summary>
    /// <exception cref="FormatException">The text is not a replay file.</exception>
    public static RunPlan FromJson(string text)
    {
        try
        {
            return JsonSerializer.Deserialize<RunPlan>(text, Format) ?? throw new FormatException("The replay file is empty.");
        }
        catch (JsonException e)
        {
            throw new FormatException($"Not a simulation replay file: {e.Message}", e);
        }
    }
}
