using System.Collections.Immutable;

namespace AkkaHa.Core.Model;

/// <summary>What an operator wants of a resource.</summary>
public enum RequestedState
{
    /// <summary>It shall run somewhere.</summary>
    Started,

    /// <summary>It shall not run.</summary>
    Stopped,

    /// <summary>HA leaves it alone until told otherwise, running or not.</summary>
    Disabled,

    /// <summary>The same, meant to be short: status keeps reminding, and a time may end it.</summary>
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

/// <summary>What a stop that failed leads to.</summary>
public enum StopFailurePolicy
{
    /// <summary>The resource is in error until an operator has ended its guest by hand.</summary>
    Error,

    /// <summary>The node is fenced, once its healthy guests have moved away.</summary>
    Fence,
}

/// <summary>What becomes of a running guest whose node has lost one of its storages.</summary>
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
/// <param name="Storage">The storage it lies on, by its configured name.</param>
/// <param name="Path">Its file or device, the same path on every node that has the storage.</param>
public sealed record DiskDefinition(string Storage, string Path)
{
    /// <summary>The layout of the image.</summary>
    public DiskFormat Format { get; init; }

    /// <summary>The layout that the name of an image stands for, where nobody says another one.</summary>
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

    /// <summary>What else QEMU is told of it, in its own words: <c>serial=DATA01,readonly=on</c> (<see cref="DeviceOptions"/>).</summary>
    public string Options { get; init; } = "";

    /// <summary>Whether what the guest writes is forgotten when it ends. Until then it is kept on the guest's node.</summary>
    public bool IsTemporary => DeviceOptions.Value(Options, "snapshot") == "on";
}

/// <summary>What a resource is: all that a node needs to know to run it, and the rules for moving it.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Uuid">The guest's UUID: how a node's report names what runs there.</param>
/// <param name="Name">What people call it; may be empty.</param>
/// <param name="MemoryMib">Memory in MiB.</param>
/// <param name="Cpus">Virtual processors.</param>
/// <param name="Disks">Its disks; each must lie on shared storage.</param>
public sealed record ResourceDefinition(
    ResourceId Id, Guid Uuid, string Name, int MemoryMib, int Cpus, ImmutableList<DiskDefinition> Disks)
{
    /// <summary>How often a failed start is tried again on the same node before another one is chosen.</summary>
    public int MaxRestart { get; init; } = 1;

    /// <summary>How often another node is tried after that before the resource is in error.</summary>
    public int MaxRelocate { get; init; } = 1;

    /// <summary>The group whose nodes it prefers or is restricted to; null where it may run on every node alike.</summary>
    public GroupName? Group { get; init; }

    /// <summary>Whether it moves back to a better node of its group by itself; null where the group decides.</summary>
    public bool? Failback { get; init; }

    /// <summary>Resources of a lower order are started first; null where it waits for no order.</summary>
    public int? BootOrder { get; init; }

    /// <summary>How long its start waits once it could be started.</summary>
    public TimeSpan StartDelay { get; init; }

    /// <summary>The resources that must be ready before it is started.</summary>
    public ImmutableSortedSet<ResourceId> After { get; init; } = [];

    /// <summary>How long it waits for each of them at most.</summary>
    public TimeSpan ReadinessTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The recovery time that it is promised; null where none is.</summary>
    public TimeSpan? Rto { get; init; }

    /// <summary>How long a start may take; null for a limit that grows with the guest's memory.</summary>
    public TimeSpan? StartTimeout { get; init; }

    /// <summary>How long the guest may take to shut down before it is killed; null for the node's setting.</summary>
    public TimeSpan? StopTimeout { get; init; }

    /// <summary>What a stop that failed leads to.</summary>
    public StopFailurePolicy OnStopFailure { get; init; }

    /// <summary>What becomes of it where its node has lost one of its storages.</summary>
    public StorageFailurePolicy OnStorageFailure { get; init; }

    /// <summary>What follows a clean shutdown that AkkaHa did not order.</summary>
    public GuestShutdownPolicy OnShutdown { get; init; }

    /// <summary>How its guest is looked after while it runs; null where nobody asks it.</summary>
    public HealthCheck? Health { get; init; }

    /// <summary>Whether it is a canary: a guest that does nothing but count on its disk, and is there for drills to be done with.</summary>
    public bool IsCanary { get; init; }

    /// <summary>What it has beside memory, processors and disks.</summary>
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

    /// <summary>All that it writes: its disks, and the variables of its firmware.</summary>
    public IEnumerable<DiskDefinition> AllDisks => Disks.Append(Hardware.Firmware?.Variables).OfType<DiskDefinition>();

    /// <summary>The storages that a node must reach to run it.</summary>
    public IEnumerable<string> Storages => AllDisks.Select(d => d.Storage).Distinct(StringComparer.Ordinal);
}
