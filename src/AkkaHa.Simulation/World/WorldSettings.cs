using System.Collections.Immutable;
using AkkaHa.Core.Model;
using Hocon = AkkaHa.Node.Hocon;

namespace AkkaHa.Simulation.World;

/// <summary>The settings of a simulated cluster.</summary>
internal sealed record WorldSettings
{
    public required long Seed { get; init; }

    /// <summary>The nodes, including arbiters. Up to seven of them vote.</summary>
    public required ImmutableSortedSet<NodeName> Nodes { get; init; }

    /// <summary>Nodes that vote and run neither a VM nor the CRM.</summary>
    public ImmutableSortedSet<NodeName> Arbiters { get; init; } = [];

    /// <summary>The zones of the first nodes, in order.</summary>
    public IReadOnlyList<string> Zones { get; init; } = [];

    public bool HasBmcs { get; init; } = true;

    public bool HasSystemUuids { get; init; }

    /// <summary>Whether each machine is fed by two switched PDUs, as the fence level after the BMC.</summary>
    public bool HasPdus { get; init; }

    public bool ArePdusFirst { get; init; }

    /// <summary>Whether machines have mailboxes on SBD disks, as the last fence level.</summary>
    public bool HasSbd { get; init; }

    /// <summary>Whether the nodes manage their configuration files.</summary>
    public bool SharesConfig { get; init; }

    /// <summary>Whether the machines probe the storage that holds the disks.</summary>
    public bool HasStorage { get; init; }

    /// <inheritdoc cref="Runs.RunPlan.ChecksStandbys" />
    public bool ChecksStandbys { get; init; }

    /// <inheritdoc cref="Runs.RunPlan.ChecksJournals" />
    public bool ChecksJournals { get; init; }

    public bool MeasuresLoad { get; init; }

    /// <summary>Whether the storage can blocklist the clients of <c>rbd:</c> disks.</summary>
    public bool HasStorageFence { get; init; }

    /// <summary>Whether the machines share a second storage, which holds only a heartbeat area.</summary>
    public bool HasSecondStorage { get; init; }

    /// <summary>Whether the machines have a heartbeat area even if they probe no storage.</summary>
    public bool HasHeartbeatArea { get => field || HasStorage; init; }

    /// <inheritdoc cref="Runs.RunPlan.SourcesEndEarly" />
    public bool SourcesEndEarly { get; init; }

    /// <inheritdoc cref="Runs.RunPlan.StartsByCommand" />
    public bool StartsByCommand { get; init; }

    /// <inheritdoc cref="NodeReport.TakesMovedGuests" />
    public bool HasManualTools { get; init; } = true;

    /// <summary>The nodes' drivers, the default first. They decide which of the core's rules apply.</summary>
    public IReadOnlyList<string> Drivers { get; init; } = ["qemu"];

    /// <summary>The maximum difference between the machines' clock rates; 0.01 is one percent.</summary>
    public double ClockDrift { get; init; }

    /// <summary>How long a power device takes to switch; null for a random time below a second.</summary>
    public TimeSpan? FenceTime { get; init; }

    /// <summary>The maximum number of entries in a state log message; null for the default.</summary>
    public int? EntriesPerMessage { get; init; }

    /// <summary>Memory that each machine offers to guests, in MiB.</summary>
    public int MemoryMib { get; init; } = 64 * 1024;

    /// <summary>Overrides of the nodes' default settings, as HOCON below <c>akkaha</c>.</summary>
    public string NodeConfiguration { get; init; } = "";

    /// <summary>
    /// HOCON that is prepended to each node's settings file. Short leases and watchdogs let more faults have an effect.
    /// </summary>
    public string BaseConfiguration
    {
        get => field ?? (Live is null ? "akkaha.timing.freeze-tolerance = 2s" : "");
        init;
    }

    /// <summary>A live node's settings, used for everything that is not simulated; null for the defaults.</summary>
    public Hocon.Config? Live { get; init; }

    /// <summary>The nodes that a power device can switch off; all if null.</summary>
    public ImmutableSortedSet<NodeName>? Fenceable { get; init; }

    /// <summary>Whether guests use only part of their memory, and the nodes measure that.</summary>
    public bool MeasuresMemory { get; init; }

    /// <summary>The memory that a guest takes from its machine. Every fourth one uses all that it has.</summary>
    public int UsedMemoryMib(ResourceId guest, int configuredMib) =>
        MeasuresMemory && guest.Number % 4 != 0 ? configuredMib / 4 : configuredMib;

    /// <summary>Overrides <see cref="MemoryMib"/> for single machines.</summary>
    public ImmutableSortedDictionary<NodeName, int> MemoryOf { get; init; } = ImmutableSortedDictionary<NodeName, int>.Empty;

    public TimeSpan GuestStartMin { get; init; } = TimeSpan.FromMilliseconds(300);

    public TimeSpan GuestStartMax { get; init; } = TimeSpan.FromMilliseconds(900);

    /// <summary>Whether odd-numbered guests are large, and slow to start and to exit after a kill.</summary>
    public bool HasSlowGuests { get; init; }

    /// <summary>The guests that cannot be held.</summary>
    public ImmutableSortedSet<ResourceId> Unholdable { get; init; } = [];

    /// <summary>Whether guests lock their images on an NFSv4 server.</summary>
    public bool HasNfs { get; init; }

    /// <summary>Whether each machine runs a Ceph monitor, an OSD and a client.</summary>
    public bool HasCeph { get; init; }

    /// <summary>Whether the first storage keeps its heartbeat on a LUN instead of in a file.</summary>
    public bool HasHeartbeatLun { get; init; }

    /// <summary>Whether the feeders do not confirm that they write first, like those of 0.5.0.</summary>
    public bool HasOldFeeders { get; init; }

    /// <summary>Whether kernels log their panics in the BMCs' event logs.</summary>
    public bool HasEventLogs { get; init; }

    /// <summary>Whether the guests' NICs are on a bridge, whose uplink the nodes check.</summary>
    public bool HasUplinks { get; init; }

    /// <summary>The maximum extra start time of a large guest.</summary>
    public TimeSpan SlowStartMax { get; init; } = TimeSpan.FromSeconds(40);

    /// <summary>The maximum exit time of a large guest.</summary>
    public TimeSpan SlowKillMax { get; init; } = TimeSpan.FromSeconds(16);

    public TimeSpan GuestStopMin { get; init; } = TimeSpan.FromMilliseconds(500);

    public TimeSpan GuestStopMax { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>The time from power-on until the daemon starts.</summary>
    public TimeSpan BootTime { get; init; } = TimeSpan.FromSeconds(8);

    /// <summary>The mean time until a machine that was powered off is powered on again; null for never.</summary>
    public TimeSpan? RepairAfter { get; init; }

    /// <summary>The lowest level of actor logs to include in the trace; null for none.</summary>
    public string? ActorLogLevel { get; init; }

    public bool HashSteps { get; init; }

    /// <summary>Cancels the run between two steps.</summary>
    public CancellationToken Stop { get; init; }
}
