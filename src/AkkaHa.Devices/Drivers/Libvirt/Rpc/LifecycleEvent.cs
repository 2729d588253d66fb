using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Drivers.Libvirt.Rpc;

/// <summary>The events that the driver tells apart.</summary>
internal enum DomainChange
{
    Other,
    IoError,
    Started,
    StartedByMigration,
    PausedOrResumedManually,
    ShutDownByGuest,

    /// <summary>QEMU has received a signal.</summary>
    ShutDownByHost,

    StoppedAfterShutdown,
    StoppedByDestroyOrCrash,
    StoppedByMigration,
    StoppedBySave,
    StoppedByRevert,
    StoppedByFailure,
}

internal sealed record LifecycleEvent(Guid Domain, DomainChange Change)
{
    /// <summary>Decodes a message; null if it is no event that the driver has subscribed to.</summary>
    public static LifecycleEvent? Of(RpcMessage message)
    {
        var isIoError = message.IsOf(Procedure.IoErrorEvent);
        if (!isIoError && !message.IsOf(Procedure.LifecycleEvent))
            return null;
        var reader = new XdrReader(message.Body);
        var (_, domain) = (reader.Int(), reader.Domain());
        return new(domain.Uuid, isIoError ? DomainChange.IoError : ChangeOf(reader.Int(), reader.Int()));
    }

    // A virDomainEventType, and the detail type that belongs to it.
    private static DomainChange ChangeOf(int type, int detail) => (type, detail) switch
    {
        (2, 1) => DomainChange.StartedByMigration,
        (2, _) => DomainChange.Started,
        (3 or 4, 0) => DomainChange.PausedOrResumedManually,
        (5, 0) => DomainChange.StoppedAfterShutdown,
        (5, 1 or 2) => DomainChange.StoppedByDestroyOrCrash,
        (5, 3) => DomainChange.StoppedByMigration,
        (5, 4) => DomainChange.StoppedBySave,
        (5, 6) => DomainChange.StoppedByRevert,
        (5, _) => DomainChange.StoppedByFailure,
        (6, 2) => DomainChange.ShutDownByHost,
        (6, _) => DomainChange.ShutDownByGuest,
        _ => DomainChange.Other,
    };
}
