using System.Collections.Immutable;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Core.Model;

/// <summary>The state that an operator requests for a resource.</summary>
internal enum RequestedState
{
    /// <summary>It should run.</summary>
    Started,

    /// <summary>It should not run.</summary>
    Stopped,

    /// <summary>HA leaves it alone, running or not, until the request changes.</summary>
    Disabled,

    /// <summary>Like disabled, but temporary: the status shows a reminder, and it can expire.</summary>
    Ignored,
}

/// <summary>What follows a clean shutdown that AkkaHa did not order. A crash is always followed by a restart.</summary>
public enum GuestShutdownPolicy
{
    /// <summary>The guest is started again.</summary>
    Restart,

    /// <summary>The guest's requested state becomes stopped.</summary>
    Stop,
}

/// <summary>What follows a failed stop.</summary>
public enum StopFailurePolicy
{
    /// <summary>The resource is in error until an operator has stopped its guest manually.</summary>
    Error,

    /// <summary>The node is fenced, once its healthy guests have moved away.</summary>
    Fence,
}

/// <summary>What happens to a running guest when its node loses one of its storages.</summary>
public enum StorageFailurePolicy
{
    /// <summary>It is killed there and started on a node that reaches the storage, if there is one.</summary>
    Relocate,

    /// <summary>It is killed, and an operator decides when it is started again.</summary>
    Stop,

    /// <summary>It is left alone.</summary>
    Nothing,
}

/// <summary>A disk of a guest.</summary>
/// <param name="Storage">The configured name of its storage.</param>
/// <param name="Path">Its file or device, the same path on every node that has the storage.</param>
public sealed record DiskDefinition(string Storage, string Path)
{
    /// <summary>The layout of the image.</summary>
    public DiskFormat Format { get; init; }

    /// <summary>The default format for an image, from its file extension.</summary>
    public static DiskFormat FormatOfName(string path) => System.IO.Path.GetExtension(path).ToLowerInvariant() switch
    {
        ".qcow2" => DiskFormat.Qcow2,
        ".vmdk" => DiskFormat.Vmdk,
        _ => DiskFormat.Raw,
    };

    /// <summary>How the guest sees it.</summary>
    public DiskBus Bus { get; init; }

    /// <summary>How writes reach the storage.</summary>
    public DiskCache Cache { get; init; }

    /// <summary>Extra QEMU options, such as <c>serial=DATA01,readonly=on</c> (<see cref="DeviceOptions"/>).</summary>
    public string Options { get; init; } = "";

    /// <summary>Whether writes are kept on the guest's node and discarded when the guest exits.</summary>
    public bool IsTemporary => DeviceOptions.Value(Options, "snapshot") == "on";
}

/// <summary>Everything that a node needs to run a resource, and the rules for moving it.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Uuid">The guest's UUID, which identifies it in node reports.</param>
/// <param name="Name">Its display name; may be empty.</param>
/// <param name="MemoryMib">Memory in MiB.</param>
/// <param name="Cpus">The number of vCPUs.</param>
/// <param name="Disks">Its disks; each must be on shared storage.</param>
public sealed record ResourceDefinition(
    ResourceId Id, Guid Uuid, string Name, int MemoryMib, int Cpus, ImmutableList<DiskDefinition> Disks)
{
    /// <summary>How often a failed start is retried on the same node before another is chosen.</summary>
    public int MaxRestart { get; init; } = 1;

    /// <summary>How often another node is tried after that before the resource is in error.</summary>
    public int MaxRelocate { get; init; } = 1;

    /// <summary>The group whose nodes it prefers or is restricted to; null for none.</summary>
    public GroupName? Group { get; init; }

    /// <summary>Whether it moves back to a better node of its group; null for the group's setting.</summary>
    public bool? Failback { get; init; }

    /// <summary>Whether load balancing leaves it in place, with the guests that must run together with it.</summary>
    public bool IsExemptFromBalancing { get; init; }

    /// <summary>Resources with a lower order start first; null for no boot order.</summary>
    public int? BootOrder { get; init; }

    /// <summary>How long its start is delayed once it could begin.</summary>
    public TimeSpan StartDelay { get; init; }

    /// <summary>The resources that must be ready before it is started.</summary>
    public ImmutableSortedSet<ResourceId> After { get; init; } = [];

    /// <summary>The longest wait for each of those resources.</summary>
    public TimeSpan ReadinessTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>Its recovery time objective; null for none.</summary>
    public TimeSpan? Rto { get; init; }

    /// <summary>How old a replica may be for a failover to use it; null for any that is not overdue.</summary>
    public TimeSpan? Rpo { get; init; }

    /// <summary>How long a start may take; null for a limit that grows with the guest's memory.</summary>
    public TimeSpan? StartTimeout { get; init; }

    /// <summary>How long the guest may take to shut down before it is killed; null for the node's setting.</summary>
    public TimeSpan? StopTimeout { get; init; }

    /// <summary>What follows a failed stop.</summary>
    public StopFailurePolicy OnStopFailure { get; init; }

    /// <summary>What happens when its node loses one of its storages.</summary>
    public StorageFailurePolicy OnStorageFailure { get; init; }

    /// <summary>What follows a clean shutdown that AkkaHa did not order.</summary>
    public GuestShutdownPolicy OnShutdown { get; init; }

    /// <summary>When room is short, guests with a higher priority get it first.</summary>
    public int Priority { get; init; }

    /// <summary>Whether it is shut down when a guest that is not expendable needs its room to recover.</summary>
    public bool IsExpendable { get; init; }

    /// <summary>Its priority, with all expendable guests below all others.</summary>
    internal long Importance => Priority - (IsExpendable ? 1L << 32 : 0);

    /// <summary>Its health check; null for none.</summary>
    public HealthCheck? Health { get; init; }

    /// <summary>Whether it is a canary: a guest for drills that only writes a counter to its disk.</summary>
    public bool IsCanary { get; init; }

    /// <summary>Its hardware besides memory, CPUs and disks.</summary>
    public GuestHardware Hardware { get; init; } = GuestHardware.None;

    /// <summary>Its driver and that driver's definition; null for the node's default driver.</summary>
    public DriverDefinition? Driver { get; init; }

    /// <summary>This resource's id, name and policies, with the guest that a driver has described.</summary>
    public ResourceDefinition WithGuest(ResourceDefinition described) => this with
    {
        MemoryMib = described.MemoryMib,
        Cpus = described.Cpus,
        Disks = described.Disks,
        Hardware = described.Hardware,
        Driver = described.Driver,
    };

    /// <summary>Whether both have the same memory, CPUs, disks and hardware record.</summary>
    public bool HasHardwareOf(ResourceDefinition other) =>
        (MemoryMib, Cpus, Hardware) == (other.MemoryMib, other.Cpus, other.Hardware)
        && Disks.SequenceEqual(other.Disks);

    /// <summary>Its disks and its firmware variables.</summary>
    public IEnumerable<DiskDefinition> AllDisks => Disks.Append(Hardware.Firmware?.Variables).OfType<DiskDefinition>();

    /// <summary>The storages that a node must reach to run it.</summary>
    public IEnumerable<string> Storages => AllDisks.Select(d => d.Storage).Distinct(StringComparer.Ordinal);
}
