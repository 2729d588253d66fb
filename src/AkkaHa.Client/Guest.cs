using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;

namespace AkkaHa.Client;

// Setters, not init: what JSON does not name keeps its default. Generated clients write null for a list that is not set.

/// <summary>What a guest is, and the rules for moving it. What a change does not name stays as it is; null takes a value away.</summary>
public sealed record Guest
{
    /// <summary>What people call it.</summary>
    public string Name { get; set; } = "";

    /// <summary>Its UUID, which it keeps; made when it is added without one.</summary>
    public Guid? Uuid { get; set; }

    /// <summary>Memory in MiB.</summary>
    public int MemoryMib { get; set; } = 512;

    /// <summary>Virtual processors.</summary>
    public int Cpus { get; set; } = 1;

    /// <summary>Its disks, one at least, each on shared storage.</summary>
    [AllowNull]
    public IReadOnlyList<Disk> Disks { get; set => field = value ?? []; } = [];

    /// <summary>Its network cards.</summary>
    [AllowNull]
    public IReadOnlyList<Nic> Nics { get; set => field = value ?? []; } = [];

    /// <summary>Its firmware; null for the BIOS.</summary>
    public Firmware? Firmware { get; set; }

    /// <summary>QEMU's machine type; without it a new guest gets the newest that all nodes have.</summary>
    public string? Machine { get; set; }

    /// <summary>The processor's model as QEMU names it, or x86-64-v1 to x86-64-v4; without it a new guest gets the highest level that all nodes have.</summary>
    public string? Cpu { get; set; }

    /// <summary>In how many sockets its processors are; without it the hypervisor decides.</summary>
    public int? Sockets { get; set; }

    /// <summary>The SCSI controller as QEMU names it.</summary>
    public string? ScsiController { get; set; }

    /// <summary>The graphics card as QEMU names it.</summary>
    public string? Display { get; set; }

    /// <summary>Whether its clock shows local time instead of UTC.</summary>
    public bool LocalTime { get; set; }

    /// <summary>By which the guest knows that it is no copy of itself.</summary>
    public Guid? GenerationId { get; set; }

    /// <summary>Further arguments for the hypervisor, given as they stand.</summary>
    [AllowNull]
    public IReadOnlyList<string> ExtraArguments { get; set => field = value ?? []; } = [];

    /// <summary>The group of nodes it prefers or is restricted to.</summary>
    public string? Group { get; set; }

    /// <summary>Whether it moves back to a better node by itself; null where the group decides.</summary>
    public bool? Failback { get; set; }

    /// <summary>How often a failed start is tried again on the node.</summary>
    public int MaxRestart { get; set; } = 1;

    /// <summary>How often another node is tried after that.</summary>
    public int MaxRelocate { get; set; } = 1;

    /// <summary>Resources of a lower order are started first.</summary>
    public int? BootOrder { get; set; }

    /// <summary>How long its start waits once it could be started.</summary>
    public double StartDelaySeconds { get; set; }

    /// <summary>The resources that must be ready before it is started.</summary>
    [AllowNull]
    public IReadOnlyList<string> After { get; set => field = value ?? []; } = [];

    /// <summary>How long it waits for each of them at most.</summary>
    public double ReadinessTimeoutSeconds { get; set; } = 300;

    /// <summary>The recovery time that it is promised.</summary>
    public double? RtoSeconds { get; set; }

    /// <summary>What a stop that failed leads to.</summary>
    public StopFailurePolicy OnStopFailure { get; set; }

    /// <summary>What becomes of it where its node has lost one of its storages.</summary>
    public StorageFailurePolicy OnStorageFailure { get; set; }

    /// <summary>What follows a clean shutdown that AkkaHa did not order. Answers leave out the default, restart.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public GuestShutdownPolicy? OnShutdown { get; set; }

    /// <summary>Whether it is a canary: it does nothing but count on its disk, and is there for drills to be done with.</summary>
    public bool Canary { get; set; }

    /// <summary>How it is looked after while it runs; null where nobody asks it.</summary>
    public HealthCheck? Health { get; set; }
}

/// <summary>A disk of a guest.</summary>
public sealed record Disk
{
    /// <summary>The storage it lies on, by its configured name.</summary>
    public required string Storage { get; set; }

    /// <summary>Its file or device, the same path on every node that has the storage.</summary>
    public required string Path { get; set; }

    /// <summary>The layout of the image.</summary>
    public DiskFormat Format { get; set; }

    /// <summary>How the guest sees it.</summary>
    public DiskBus Bus { get; set; } = DiskBus.Virtio;

    /// <summary>How writes reach the storage.</summary>
    public DiskCache Cache { get; set; }

    /// <summary>What else QEMU is told of it, in its own words: serial=DATA01,readonly=on.</summary>
    public string Options { get; set; } = "";
}

/// <summary>A network card of a guest.</summary>
public sealed record Nic
{
    /// <summary>The bridge of the host it is plugged into, the same name on every node.</summary>
    public required string Bridge { get; set; }

    /// <summary>Its address; without one it follows from the resource's id.</summary>
    public string? Mac { get; set; }

    /// <summary>The card's model as QEMU names it.</summary>
    public string Model { get; set; } = "virtio-net-pci";

    /// <summary>Whether its cable is pulled: the guest sees the card, and no link.</summary>
    public bool Unplugged { get; set; }

    /// <summary>What else QEMU is told of it, in its own words: host_mtu=9000.</summary>
    public string Options { get; set; } = "";
}

/// <summary>The firmware of a guest that boots by UEFI.</summary>
public sealed record Firmware
{
    /// <summary>The file with its code, the same path on every node.</summary>
    public required string Code { get; set; }

    /// <summary>The file with this guest's variables, on shared storage.</summary>
    public Disk? Variables { get; set; }
}

/// <summary>How a guest is looked after: how it is asked, and what is done when it does not answer.</summary>
public sealed record HealthCheck
{
    /// <summary>How it is asked.</summary>
    public required HealthKind Kind { get; set; }

    /// <summary>HOST:PORT, a URL, or the command's name; empty for the guest agent.</summary>
    public string Target { get; set; } = "";

    /// <summary>From the end of one check to the next.</summary>
    public double IntervalSeconds { get; set; } = 10;

    /// <summary>For one check; what takes longer has failed.</summary>
    public double TimeoutSeconds { get; set; } = 5;

    /// <summary>How long it may fail after it was started or reset, until it has passed once.</summary>
    public double GraceSeconds { get; set; } = 120;

    /// <summary>Failed checks in a row that make it hung.</summary>
    public int Failures { get; set; } = 3;

    /// <summary>How often it is reset within the window before it is relocated.</summary>
    public int Resets { get; set; } = 2;

    /// <summary>The time in which resets are counted.</summary>
    public double WindowSeconds { get; set; } = 3600;
}

/// <summary>The committed record of a resource.</summary>
/// <param name="Id">Its id: vm:N or ct:N.</param>
/// <param name="Digest">Names this state of its definition: a change that carries it is refused once somebody else has changed the resource.</param>
/// <param name="Requested">What is wanted of it.</param>
/// <param name="Actual">Where it stands.</param>
/// <param name="Reason">Why it failed; empty where all is well.</param>
/// <param name="Node">The node that holds it; null where none does.</param>
/// <param name="LastNode">The node that it ran on last, or is configured on.</param>
/// <param name="MayRunOn">The nodes where a copy may be alive.</param>
/// <param name="Guest">What it is.</param>
public sealed record Resource(
    string Id, long Digest, RequestedState Requested, string Actual, string Reason, string? Node, string? LastNode, IReadOnlyList<string> MayRunOn, Guest Guest);

/// <summary>A guest that runs and that HA does not care for.</summary>
/// <param name="Name">What its hypervisor calls it.</param>
/// <param name="Node">Where it runs.</param>
/// <param name="Id">The resource that its name speaks of; null where any may be given.</param>
/// <param name="Guest">What it is: to be added with takeOver.</param>
/// <param name="Losses">What it has now and would not have any more after its next start.</param>
/// <param name="Obstacle">Why it cannot be taken over as it is, and what to do about it; empty where it can.</param>
public sealed record FoundGuest(string Name, string Node, string? Id, Guest Guest, IReadOnlyList<string> Losses, string Obstacle);
