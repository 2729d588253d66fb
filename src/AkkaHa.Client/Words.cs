using System.Text.Json;
using System.Text.Json.Serialization;

namespace AkkaHa.Client;

/// <summary>Writes the values of an enumeration as words: <c>guestAgent</c>.</summary>
/// <typeparam name="T">The enumeration.</typeparam>
public sealed class WordConverter<T>() : JsonStringEnumConverter<T>(JsonNamingPolicy.CamelCase, allowIntegerValues: false)
    where T : struct, Enum;

/// <summary>What is wanted of a resource.</summary>
[JsonConverter(typeof(WordConverter<RequestedState>))]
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

/// <summary>What a drill breaks on purpose. Each kind ends by itself.</summary>
[JsonConverter(typeof(WordConverter<DrillKind>))]
public enum DrillKind
{
    /// <summary>A node is emptied as for a maintenance.</summary>
    Maintenance,

    /// <summary>Guests move away from their node live, and back.</summary>
    Migrate,

    /// <summary>The acting CRM gives its place to another one.</summary>
    Crm,

    /// <summary>A node's fence devices switch it off, and on again.</summary>
    [JsonStringEnumMemberName("power-off")]
    PowerOff,

    /// <summary>A node is cut off from all others.</summary>
    Partition,

    /// <summary>A node's daemon stands still; its guests run on.</summary>
    [JsonStringEnumMemberName("service-stop")]
    ServiceStop,

    /// <summary>A node does not reach its shared storages any more.</summary>
    Storage,
}

/// <summary>The layout of a disk image.</summary>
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

/// <summary>How the guest sees a disk.</summary>
[JsonConverter(typeof(WordConverter<DiskBus>))]
public enum DiskBus
{
    /// <summary>IDE: any guest knows it.</summary>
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

/// <summary>What a stop that failed leads to.</summary>
[JsonConverter(typeof(WordConverter<StopFailurePolicy>))]
public enum StopFailurePolicy
{
    /// <summary>The resource is in error until somebody has ended its guest by hand.</summary>
    Error,

    /// <summary>The node is fenced, once its healthy guests have moved away.</summary>
    Fence,
}

/// <summary>What becomes of a running guest whose node has lost one of its storages.</summary>
[JsonConverter(typeof(WordConverter<StorageFailurePolicy>))]
public enum StorageFailurePolicy
{
    /// <summary>It is killed there and started on a node that reaches the storage, if there is one.</summary>
    Relocate,

    /// <summary>It is killed, and somebody decides when it is started again.</summary>
    Stop,

    /// <summary>It is left alone.</summary>
    Nothing,
}

/// <summary>What follows a clean shutdown that AkkaHa did not order. A crash is always followed by a restart.</summary>
[JsonConverter(typeof(WordConverter<GuestShutdownPolicy>))]
public enum GuestShutdownPolicy
{
    /// <summary>The guest is started again.</summary>
    Restart,

    /// <summary>The guest's requested state becomes stopped.</summary>
    Stop,
}

/// <summary>How a guest is asked whether it is well.</summary>
[JsonConverter(typeof(WordConverter<HealthKind>))]
public enum HealthKind
{
    /// <summary>The QEMU guest agent is pinged.</summary>
    GuestAgent,

    /// <summary>A TCP connection is opened to HOST:PORT.</summary>
    Tcp,

    /// <summary>A URL is fetched; an answer below 400 is a good one.</summary>
    Http,

    /// <summary>A command that the node's configuration names is run; exit code 0 is a good answer.</summary>
    Command,
}

/// <summary>What an affinity rule asks for.</summary>
[JsonConverter(typeof(WordConverter<AffinityKind>))]
public enum AffinityKind
{
    /// <summary>Its resources run on one node.</summary>
    Together,

    /// <summary>No two of its resources run on one node.</summary>
    Apart,
}

/// <summary>How a node goes away on purpose.</summary>
[JsonConverter(typeof(WordConverter<LeaveKind>))]
public enum LeaveKind
{
    /// <summary>It comes back by itself.</summary>
    Reboot,

    /// <summary>It stays off.</summary>
    Shutdown,
}

/// <summary>What becomes of a node's guests when it goes away on purpose.</summary>
[JsonConverter(typeof(WordConverter<ShutdownPolicy>))]
public enum ShutdownPolicy
{
    /// <summary>A reboot freezes them, a shutdown has them fail over: the default.</summary>
    Conditional,

    /// <summary>They are stopped and stay with the node.</summary>
    Freeze,

    /// <summary>They are stopped and start elsewhere.</summary>
    Failover,

    /// <summary>They are moved away before the node goes, and return when it is back.</summary>
    Migrate,
}
