using System.Collections.Immutable;
using AkkaHa.Core.Model;
using Hocon = AkkaHa.Node.Hocon;

namespace AkkaHa.Simulation.World;

/// <summary>What a simulated cluster is made of.</summary>
internal sealed record WorldSettings
{
    /// <summary>Decides about everything that is left to chance.</summary>
    public required long Seed { get; init; }

    /// <summary>The nodes, arbiters included; all of them vote, up to seven.</summary>
    public required ImmutableSortedSet<NodeName> Nodes { get; init; }

    /// <summary>Nodes that vote and run neither a VM nor the CRM.</summary>
    public ImmutableSortedSet<NodeName> Arbiters { get; init; } = [];

    /// <summary>Whether each machine has a power device.</summary>
    public bool HasBmcs { get; init; } = true;

    /// <summary>Whether machines and their BMCs report system UUIDs.</summary>
    public bool HasSystemUuids { get; init; }

    /// <summary>Whether each machine hangs on two PDUs that can switch it off, as the last level.</summary>
    public bool HasPdus { get; init; }

    /// <summary>Whether the PDUs are the first level instead.</summary>
    public bool ArePdusFirst { get; init; }

    /// <summary>Whether machines have mailboxes on SBD disks, through which they can be told to end themselves, as the last level.</summary>
    public bool HasSbd { get; init; }

    /// <summary>Whether the nodes manage their configuration files.</summary>
    public bool SharesConfig { get; init; }

    /// <summary>Whether the machines look at the storage that the disks are on.</summary>
    public bool HasStorage { get; init; }

    /// <summary>Whether the machines report their load.</summary>
    public bool MeasuresLoad { get; init; }

    /// <summary>Whether the storage can blocklist the clients of <c>rbd:</c> disks.</summary>
    public bool HasStorageFence { get; init; }

    /// <summary>Whether they also share a second storage, which holds only a heartbeat area.</summary>
    public bool HasSecondStorage { get; init; }

    /// <summary>Whether they have a heartbeat area even if they probe no storage.</summary>
    public bool HasHeartbeatArea { get => field || HasStorage; init; }

    /// <summary>Whether a guest that migrates ends on its source as soon as all of it has arrived, as with libvirt.</summary>
    public bool SourcesEndEarly { get; init; }

    /// <summary>Whether commands of the host start the guests, as with OCF agents: their work goes on without the daemon, and no guest moves live.</summary>
    public bool StartsByCommand { get; init; }

    /// <inheritdoc cref="NodeReport.TakesMovedGuests" />
    public bool HasManualTools { get; init; } = true;

    /// <summary>By how much the fastest machine's clock may run faster than the slowest one's: 0.01 is one percent.</summary>
    public double ClockDrift { get; init; }

    /// <summary>How long a power device takes to switch; by chance, below a second, if null.</summary>
    public TimeSpan? FenceTime { get; init; }

    /// <summary>The most entries that a message of the state log carries; the product's own number if null.</summary>
    public int? EntriesPerMessage { get; init; }

    /// <summary>Memory that each machine offers to guests, in MiB.</summary>
    public int MemoryMib { get; init; } = 64 * 1024;

    /// <summary>Settings of the nodes over the defaults, as HOCON below <c>akkaha</c>.</summary>
    public string NodeConfiguration { get; init; } = "";

    /// <summary>A file of settings that the nodes' own ones include, as HOCON.</summary>
    public string OwnFile { get; init; } = "";

    /// <summary>The settings of a live cluster's node, which these nodes have but for what must be simulated; null for the defaults.</summary>
    public Hocon.Config? Live { get; init; }

    /// <summary>The nodes that a power device can switch off; all if null.</summary>
    public ImmutableSortedSet<NodeName>? Fenceable { get; init; }

    /// <summary>Memory for guests in MiB where a machine has another amount than the others.</summary>
    public ImmutableSortedDictionary<NodeName, int> MemoryOf { get; init; } = ImmutableSortedDictionary<NodeName, int>.Empty;

    /// <summary>How long a guest takes to start.</summary>
    public TimeSpan GuestStartMin { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>The longest such time.</summary>
    public TimeSpan GuestStartMax { get; init; } = TimeSpan.FromMilliseconds(900);

    /// <summary>Whether the guests with odd numbers are large, and take long to start and to exit after a kill.</summary>
    public bool HasSlowGuests { get; init; }

    /// <summary>The most that a large guest needs in addition to start.</summary>
    public TimeSpan SlowStartMax { get; init; } = TimeSpan.FromSeconds(40);

    /// <summary>The most that a large guest needs to exit.</summary>
    public TimeSpan SlowKillMax { get; init; } = TimeSpan.FromSeconds(16);

    /// <summary>How long a guest takes to shut down.</summary>
    public TimeSpan GuestStopMin { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The longest such time.</summary>
    public TimeSpan GuestStopMax { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>How long a machine takes from power to its daemon's start.</summary>
    public TimeSpan BootTime { get; init; } = TimeSpan.FromSeconds(8);

    /// <summary>How long a machine stays off that was switched off; for ever if null.</summary>
    public TimeSpan? RepairAfter { get; init; }

    /// <summary>What the actors log from this level on stands in the trace; null for nothing.</summary>
    public string? ActorLogLevel { get; init; }

    /// <summary>Whether every step of the loop goes into the trace's hash.</summary>
    public bool HashSteps { get; init; }

    /// <summary>Ends it from outside, between two steps.</summary>
    public CancellationToken Stop { get; init; }
}
