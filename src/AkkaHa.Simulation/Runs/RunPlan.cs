using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaHa.Simulation.Faults;

namespace AkkaHa.Simulation.Runs;

/// <summary>A command that an operator gives in the course of a run.</summary>
/// <param name="AtSeconds">When, in simulated seconds from the start.</param>
/// <param name="Node">Through which node.</param>
/// <param name="Verb"><c>started</c>, <c>stopped</c>, <c>disabled</c>, <c>ignored</c>, <c>add</c>, <c>remove</c>, <c>migrate</c>, <c>relocate</c> or <c>disk</c>; <c>vote</c>, <c>no-vote</c>, <c>same-vote</c>, <c>maintenance</c> or <c>service</c> for a node; <c>expected</c> where only this node and a minority are left; <c>restore</c> where this node gets back an older state log; <c>backup</c> and <c>roll-back</c> where the whole cluster goes back to a state log of this node, and <c>only-vote</c> where all others lose their votes before; <c>disarm</c> or <c>arm</c> for the cluster; <c>drill</c> or <c>drill-all</c> for a drill of a node, its kind in the place of the resource; <c>by-hand</c> or <c>by-hand-ignored</c> for a move past HA, the second with the guest ignored meanwhile; <c>start-by-hand</c> for a start past HA while that has the guest stopped, and <c>start-without-daemon</c> or <c>start-after-shutdown</c> for one on a host that was fenced or shut down, and switched on by hand, <c>move-without-daemon</c> for a move to one; <c>lend-disks</c> where its disks are attached by hand to a guest of that node meanwhile, and <c>rescue</c> where a process that is no guest of HA gets them.</param>
/// <param name="Resource">Of which resource.</param>
/// <param name="To">To which node, where it moves; or the node that the verb is for; or the disk that the resource gets.</param>
public sealed record OperatorStep(double AtSeconds, string Node, string Verb, string Resource, string? To = null);

/// <summary>All that decides about a run: the same plan gives the same run. It can be saved and replayed.</summary>
public sealed record RunPlan
{
    private static readonly JsonSerializerOptions Format = new()
    {
        WriteIndented = true,
        PropertyNamingPolicy = JsonNamingPolicy.KebabCaseLower,
        Converters = { new JsonStringEnumConverter() },
    };

    /// <summary>Decides about what is left to chance within the run.</summary>
    public required long Seed { get; init; }

    /// <summary>How many nodes.</summary>
    public required int Nodes { get; init; }

    /// <summary>Whether one more node votes and runs nothing.</summary>
    public bool HasArbiter { get; init; }

    /// <summary>How many VMs.</summary>
    public required int Vms { get; init; }

    /// <summary>How long faults happen before everything is healed.</summary>
    public required double SafetySeconds { get; init; }

    /// <summary>How many of the VMs a machine has memory for.</summary>
    public int VmsPerMachine { get; init; } = 1000;

    /// <summary>How many of the VMs are restricted to the first node.</summary>
    public int RestrictedVms { get; init; }

    /// <summary>Whether machines have power devices.</summary>
    public bool HasBmcs { get; init; } = true;

    /// <summary>Whether those answer when the machine has no mains.</summary>
    public bool BmcsHaveOwnPower { get; init; } = true;

    /// <summary>Whether each machine hangs on two PDUs that can switch it off, as the last level.</summary>
    public bool HasPdus { get; init; }

    /// <summary>Whether machines have mailboxes on SBD disks, through which they can be told to end themselves, as the last level.</summary>
    public bool HasSbd { get; init; }

    /// <summary>Whether the machines look at the storage that the disks are on.</summary>
    public bool HasStorage { get; init; }

    /// <summary>Settings under which even a short fault gets a node fenced.</summary>
    internal const string NoGrace = "timing { silent-grace = 0s, rejoin-grace = 10s }";

    /// <summary>Whether a guest that migrates ends on its source as soon as all of it has arrived, as with libvirt.</summary>
    public bool SourcesEndEarly { get; init; }

    /// <summary>Whether commands of the host start the guests, as with OCF agents: their work goes on without the daemon, and no guest moves live.</summary>
    public bool StartsByCommand { get; init; }

    /// <summary>Whether the guests with odd numbers take long to start and to exit after a kill.</summary>
    public bool HasSlowGuests { get; init; }

    /// <summary>Whether the hypervisor has its own tools that start guests, as libvirt has.</summary>
    public bool HasManualTools { get; init; } = true;

    /// <summary>Whether the operator restores state logs with <c>--disarm</c>.</summary>
    public bool RestoresDisarmed { get; init; }

    /// <summary>Whether machines have watchdogs, so that time proves a lost node dead.</summary>
    public bool HasWatchdogs { get; init; }

    /// <summary>By how much the clocks of machines differ at most, in percent.</summary>
    public double DriftPercent { get; init; }

    /// <summary>The most entries that a message of the state log carries; the product's own number if null.</summary>
    public int? EntriesPerMessage { get; init; }

    /// <summary>After how long somebody switches a machine on again that was switched off.</summary>
    public double RepairSeconds { get; init; } = 40;

    /// <summary>Settings of the nodes over the defaults, as HOCON below <c>akkaha</c>.</summary>
    public string Configuration { get; init; } = "";

    /// <summary>The faults, in any order.</summary>
    public ImmutableArray<Fault> Faults { get; init; } = [];

    /// <summary>The operator's commands, in any order.</summary>
    public ImmutableArray<OperatorStep> Operator { get; init; } = [];

    /// <summary>The plan as a replay file.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, Format);

    /// <summary>Reads a replay file.</summary>
    /// <exception cref="FormatException">The text is no replay file.</exception>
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
