using System.Text.Json;
using System.Text.Json.Serialization;

namespace AkkaHa.Client;

/// <summary>Serializes enumeration values as strings, such as <c>guestAgent</c>.</summary>
/// <typeparam name="T">The enumeration.</typeparam>
public sealed class WordConverter<T>() : JsonStringEnumConverter<T>(JsonNamingPolicy.CamelCase, allowIntegerValues: false)
    where T : struct, Enum;

/// <summary>The requested state of a resource.</summary>
[JsonConverter(typeof(WordConverter<RequestedState>))]
public enum RequestedState
{
    /// <summary>The resource is kept running.</summary>
    Started,

    /// <summary>The resource is shut down and kept off.</summary>
    Stopped,

    /// <summary>The resource is left alone, running or not, until another state is requested.</summary>
    Disabled,

    /// <summary>Like disabled, but temporary: status shows a reminder, and a time limit can be set.</summary>
    Ignored,
}

/// <summary>The fault that a drill injects. Every kind ends automatically.</summary>
[JsonConverter(typeof(WordConverter<DrillKind>))]
public enum DrillKind
{
    /// <summary>A node is drained as for maintenance.</summary>
    Maintenance,

    /// <summary>Guests are live-migrated off their node and back.</summary>
    Migrate,

    /// <summary>The active CRM hands over to another.</summary>
    Crm,

    /// <summary>A node's fence devices switch it off, and on again.</summary>
    [JsonStringEnumMemberName("power-off")]
    PowerOff,

    /// <summary>A node is cut off from all others.</summary>
    Partition,

    /// <summary>A node's daemon is suspended; its guests keep running.</summary>
    [JsonStringEnumMemberName("service-stop")]
    ServiceStop,

    /// <summary>A node loses access to its shared storages.</summary>
    Storage,
}

/// <summary>The format of a disk image.</summary>
[JsonConverter(typeof(WordConverter<DiskFormat>))]
public enum DiskFormat
{
    /// <summary>Plain bytes.</summary>
    Raw,

    /// <summary>QEMU's copy-on-write format.</summary>
    Qcow2,

    /// <summary>VMware's format.</summary>
    Vmdk,
}

/// <summary>The bus that attaches a disk to a guest.</summary>
[JsonConverter(typeof(WordConverter<DiskBus>))]
public enum DiskBus
{
    /// <summary>IDE, which every guest supports.</summary>
    Ide,

    /// <summary>Paravirtualised.</summary>
    Virtio,

    /// <summary>SCSI on the guest's SCSI controller.</summary>
    Scsi,

    /// <summary>SATA on a controller of its own.</summary>
    Sata,
}

/// <summary>How a guest's writes reach the storage.</summary>
[JsonConverter(typeof(WordConverter<DiskCache>))]
public enum DiskCache
{
    /// <summary>No host cache; the guest's flushes reach the storage.</summary>
    None,

    /// <summary>No host cache, and every write is on the storage before it is acknowledged.</summary>
    DirectSync,
}

/// <summary>The action after a failed stop.</summary>
[JsonConverter(typeof(WordConverter<StopFailurePolicy>))]
public enum StopFailurePolicy
{
    /// <summary>The resource stays in the error state until its guest is stopped manually.</summary>
    Error,

    /// <summary>The node is fenced, once its healthy guests have moved away.</summary>
    Fence,
}

/// <summary>The action when a node loses a storage of a running guest.</summary>
[JsonConverter(typeof(WordConverter<StorageFailurePolicy>))]
public enum StorageFailurePolicy
{
    /// <summary>It is killed there and started on a node that reaches the storage, if there is one.</summary>
    Relocate,

    /// <summary>It is killed, and an operator decides when to restart it.</summary>
    Stop,

    /// <summary>It is left alone.</summary>
    Nothing,
}

/// <summary>The action after a clean shutdown that AkkaHa did not order. A crash always causes a restart.</summary>
[JsonConverter(typeof(WordConverter<GuestShutdownPolicy>))]
public enum GuestShutdownPolicy
{
    /// <summary>The guest is started again.</summary>
    Restart,

    /// <summary>The guest's requested state becomes stopped.</summary>
    Stop,
}

/// <summary>The kind of health check.</summary>
[JsonConverter(typeof(WordConverter<HealthKind>))]
public enum HealthKind
{
    /// <summary>The QEMU guest agent is pinged.</summary>
    GuestAgent,

    /// <summary>A TCP connection is opened to HOST:PORT.</summary>
    Tcp,

    /// <summary>A URL is fetched; a status code below 400 passes.</summary>
    Http,

    /// <summary>A command from the node's configuration is run; exit code 0 passes.</summary>
    Command,
}

/// <summary>The kind of affinity rule.</summary>
[JsonConverter(typeof(WordConverter<AffinityKind>))]
public enum AffinityKind
{
    /// <summary>Its resources run on one node.</summary>
    Together,

    /// <summary>No two of its resources run on one node.</summary>
    Apart,
}

/// <summary>The kind of planned node outage.</summary>
[JsonConverter(typeof(WordConverter<LeaveKind>))]
public enum LeaveKind
{
    /// <summary>The node reboots and returns automatically.</summary>
    Reboot,

    /// <summary>It stays off.</summary>
    Shutdown,
}

/// <summary>How guests are handled during a planned reboot or shutdown of their node.</summary>
[JsonConverter(typeof(WordConverter<ShutdownPolicy>))]
public enum ShutdownPolicy
{
    /// <summary>Guests are held on their node for a reboot and fail over for a shutdown.</summary>
    Conditional,

    /// <summary>Guests are stopped and stay on the node.</summary>
    Freeze,

    /// <summary>Guests are stopped and restarted on other nodes.</summary>
    Failover,

    /// <summary>Guests are moved off the node before it goes down, and return when it is back.</summary>
    Migrate,
}
