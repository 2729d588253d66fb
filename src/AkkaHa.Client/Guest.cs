using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;

namespace AkkaHa.Client;

// Setters instead of init, so that a property missing from the JSON keeps its default. Generated clients send null for
// an unset list.

/// <summary>
/// A guest's definition and placement rules. In an update, omitted fields are kept and null clears a value.
/// </summary>
public sealed record Guest
{
    /// <summary>The display name.</summary>
    public string Name { get; set; } = "";

    /// <summary>The permanent UUID; generated if the guest is added without one.</summary>
    public Guid? Uuid { get; set; }

    /// <summary>Memory in MiB.</summary>
    public int MemoryMib { get; set; } = 512;

    /// <summary>The number of virtual CPUs.</summary>
    public int Cpus { get; set; } = 1;

    /// <summary>The disks: at least one, all on shared storage.</summary>
    [AllowNull]
    public IReadOnlyList<Disk> Disks { get; set => field = value ?? []; } = [];

    /// <summary>The NICs.</summary>
    [AllowNull]
    public IReadOnlyList<Nic> Nics { get; set => field = value ?? []; } = [];

    /// <summary>Its firmware; null for the BIOS.</summary>
    public Firmware? Firmware { get; set; }

    /// <summary>The QEMU machine type. A new guest defaults to the newest that all nodes support.</summary>
    public string? Machine { get; set; }

    /// <summary>
    /// The QEMU CPU model, or x86-64-v1 to x86-64-v4. A new guest defaults to the highest level all nodes support.
    /// </summary>
    public string? Cpu { get; set; }

    /// <summary>The number of CPU sockets; if unset, the hypervisor decides.</summary>
    public int? Sockets { get; set; }

    /// <summary>The QEMU SCSI controller model.</summary>
    public string? ScsiController { get; set; }

    /// <summary>The QEMU display adapter model.</summary>
    public string? Display { get; set; }

    /// <summary>Whether its clock shows local time instead of UTC.</summary>
    public bool LocalTime { get; set; }

    /// <summary>The VM generation ID, which lets the guest detect that it was copied.</summary>
    public Guid? GenerationId { get; set; }

    /// <summary>Extra hypervisor arguments, passed unchanged.</summary>
    [AllowNull]
    public IReadOnlyList<string> ExtraArguments { get; set => field = value ?? []; } = [];

    /// <summary>The group of nodes it prefers or is restricted to.</summary>
    public string? Group { get; set; }

    /// <summary>Whether it moves back to a preferred node automatically; null to use the group's setting.</summary>
    public bool? Failback { get; set; }

    /// <summary>How many times a failed start is retried on the same node.</summary>
    public int MaxRestart { get; set; } = 1;

    /// <summary>How many times another node is tried once the restarts are used up.</summary>
    public int MaxRelocate { get; set; } = 1;

    /// <summary>Resources of a lower order are started first.</summary>
    public int? BootOrder { get; set; }

    /// <summary>The delay before the guest starts, counted from when it is eligible to start.</summary>
    public double StartDelaySeconds { get; set; }

    /// <summary>The resources that must be ready before it is started.</summary>
    [AllowNull]
    public IReadOnlyList<string> After { get; set => field = value ?? []; } = [];

    /// <summary>The maximum wait for each dependency to become ready.</summary>
    public double ReadinessTimeoutSeconds { get; set; } = 300;

    /// <summary>The recovery time objective.</summary>
    public double? RtoSeconds { get; set; }

    /// <summary>How old a replica may be for a failover to use it. Responses omit the default.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? RpoSeconds { get; set; }

    /// <summary>How long a start may take. Responses omit the default, which grows with the guest's memory.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? StartTimeoutSeconds { get; set; }

    /// <summary>How long a shutdown may take before the guest is killed. Responses omit the default.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? StopTimeoutSeconds { get; set; }

    /// <summary>
    /// When room is short, guests with a higher priority get it first. Responses omit the default, 0.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Priority { get; set; }

    /// <summary>Whether it is shut down when another guest needs its room to recover. Responses omit false.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Expendable { get; set; }

    /// <summary>Whether load balancing may move it. Responses omit the default, true.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Rebalance { get; set; }

    /// <summary>The action after a failed stop.</summary>
    public StopFailurePolicy OnStopFailure { get; set; }

    /// <summary>The action when the node loses one of the guest's storages.</summary>
    public StorageFailurePolicy OnStorageFailure { get; set; }

    /// <summary>
    /// The action after a clean shutdown that AkkaHa did not order. Null means restart.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public GuestShutdownPolicy? OnShutdown { get; set; }

    /// <summary>Whether it is a canary: a guest for drills that only writes a counter to its disk.</summary>
    public bool Canary { get; set; }

    /// <summary>The health check for the running guest; null for none.</summary>
    public HealthCheck? Health { get; set; }

    /// <summary>Whether a change of its group or failback may restart guests. It is not stored.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AllowDowntime { get; set; }
}

/// <summary>A disk of a guest.</summary>
public sealed record Disk
{
    /// <summary>The configured name of the disk's storage.</summary>
    public required string Storage { get; set; }

    /// <summary>Its file or device, the same path on every node that has the storage.</summary>
    public required string Path { get; set; }

    /// <summary>The image format.</summary>
    public DiskFormat Format { get; set; }

    /// <summary>The bus that attaches the disk to the guest.</summary>
    public DiskBus Bus { get; set; } = DiskBus.Virtio;

    /// <summary>The cache mode for writes.</summary>
    public DiskCache Cache { get; set; }

    /// <summary>Extra options in QEMU syntax, such as serial=DATA01,readonly=on.</summary>
    public string Options { get; set; } = "";
}

/// <summary>A NIC of a guest.</summary>
public sealed record Nic
{
    /// <summary>The host bridge, which must have the same name on every node.</summary>
    public required string Bridge { get; set; }

    /// <summary>The MAC address; derived from the resource id if unset.</summary>
    public string? Mac { get; set; }

    /// <summary>The QEMU NIC model.</summary>
    public string Model { get; set; } = "virtio-net-pci";

    /// <summary>Whether the link is down. The guest still sees the NIC.</summary>
    public bool Unplugged { get; set; }

    /// <summary>Extra options in QEMU syntax, such as host_mtu=9000.</summary>
    public string Options { get; set; } = "";
}

/// <summary>The firmware of a guest that boots by UEFI.</summary>
public sealed record Firmware
{
    /// <summary>The firmware code file, at the same path on every node.</summary>
    public required string Code { get; set; }

    /// <summary>The file with this guest's variables, on shared storage.</summary>
    public Disk? Variables { get; set; }
}

/// <summary>A guest's health check, and the response to its failure.</summary>
public sealed record HealthCheck
{
    /// <summary>The kind of check.</summary>
    public required HealthKind Kind { get; set; }

    /// <summary>HOST:PORT, a URL, or the command's name; empty for the guest agent.</summary>
    public string Target { get; set; } = "";

    /// <summary>The time from the end of one check to the start of the next.</summary>
    public double IntervalSeconds { get; set; } = 10;

    /// <summary>The time limit for one check. A slower check fails.</summary>
    public double TimeoutSeconds { get; set; } = 5;

    /// <summary>How long failures are ignored after a start or reset. The first success ends this period.</summary>
    public double GraceSeconds { get; set; } = 120;

    /// <summary>The number of consecutive failures after which the guest is considered hung.</summary>
    public int Failures { get; set; } = 3;

    /// <summary>How many times the guest is reset within the window before it is relocated.</summary>
    public int Resets { get; set; } = 2;

    /// <summary>The time window for counting resets.</summary>
    public double WindowSeconds { get; set; } = 3600;
}

/// <summary>The committed record of a resource.</summary>
/// <param name="Id">Its id: vm:N or ct:N.</param>
/// <param name="Digest">
/// The version of the definition. An update with this digest is refused if the resource has changed since.
/// </param>
/// <param name="Requested">The requested state.</param>
/// <param name="Actual">The actual state.</param>
/// <param name="Reason">Why it failed; otherwise empty.</param>
/// <param name="Node">The assigned node; null if there is none.</param>
/// <param name="LastNode">The node that it ran on last, or is configured on.</param>
/// <param name="MayRunOn">The nodes where a copy may be running.</param>
/// <param name="Guest">The guest's definition.</param>
public sealed record Resource(
    string Id,
    long Digest,
    RequestedState Requested,
    string Actual,
    string Reason,
    string? Node,
    string? LastNode,
    IReadOnlyList<string> MayRunOn,
    Guest Guest);

/// <summary>A running, unmanaged guest.</summary>
/// <param name="Name">Its name in the hypervisor.</param>
/// <param name="Node">Where it runs.</param>
/// <param name="Id">The resource id implied by its name; null if any id may be used.</param>
/// <param name="Guest">Its definition, to be added with takeOver.</param>
/// <param name="Losses">The features it would lose at its next start.</param>
/// <param name="Obstacle">What prevents a takeover, and how to fix it; empty if nothing does.</param>
public sealed record FoundGuest(string Name, string Node, string? Id, Guest Guest, IReadOnlyList<string> Losses, string Obstacle);

/// <summary>An unmanaged guest, and whether it runs.</summary>
public sealed record UnmanagedGuest(FoundGuest Found, bool Running)
{
    /// <summary>The id to add it under: its own, or a free one. Null if it has an obstacle.</summary>
    public string? NewId { get; init; }

    /// <summary>Whether <c>akkaha add --all</c> would choose it. A guest may be defined on several nodes.</summary>
    public bool Selected { get; init; }
}
