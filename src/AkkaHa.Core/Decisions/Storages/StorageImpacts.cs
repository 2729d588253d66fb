using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Core.Decisions.Storages;

/// <summary>What a failing storage probe means for one guest of that node.</summary>
internal enum StorageImpact
{
    /// <summary>Nothing suggests that the guest is affected.</summary>
    None,

    /// <summary>It may be affected, but would probably continue if the storage returned now.</summary>
    Tolerated,

    /// <summary>
    /// The host's kernel keeps its requests until the storage answers. A kill would not withdraw them, so the guest
    /// could start elsewhere only at the moment at which it continues anyway.
    /// </summary>
    Blocked,

    /// <summary>Its I/O fails, and a kill lets it start elsewhere.</summary>
    Lost,
}

/// <summary>Judges a guest by its own I/O. The daemon's probe only says that there is a reason to look.</summary>
internal static class StorageImpacts
{
    /// <param name="guest">The guest, for its policies.</param>
    /// <param name="disks">Its disks on the storages whose probes fail.</param>
    /// <param name="host">The report of its node.</param>
    public static StorageImpact Of(ResourceDefinition guest, IReadOnlyList<DiskDefinition> disks, NodeReport host)
    {
        var report = host.Of(guest.Id);
        var storages = disks.Select(disk => host.Storages[disk.Storage]).ToList();
        var failed = storages.FindAll(storage => storage.HasFailed);
        var areWritesFailing = report is { Writes: WriteFailure.Persistent };
        if (failed.Exists(storage => areWritesFailing || storage.Fault == StorageFault.Assumed))
            return StorageImpact.Lost;

        // A guest's connections say nothing about its files and devices.
        var hasNetworkDisk = disks.Any(disk => !disk.Path.StartsWith('/'));
        var contact = hasNetworkDisk && report is not null ? report.StorageContact : StorageContact.Unknown;
        var overdue = failed.FindAll(storage => !storage.IsTolerated);
        var blocking = disks.Where(disk => IsInKernel(disk, contact)).Select(disk => host.Storages[disk.Storage])
            .Where(storage => storage.Fault == StorageFault.Hang).ToList();
        if (blocking.Count > 0)
            return PrefersKill(guest) && blocking.Exists(overdue.Contains) ? StorageImpact.Lost : StorageImpact.Blocked;

        var hasError = report is { HasDiskError: true };
        // A guest whose driver counts no errors shares the fate of the mount or device that it uses.
        var countsErrors = report is { ShowsWriteErrors: true };
        var mayHideErrors = !countsErrors && contact == StorageContact.Unknown;
        if ((contact == StorageContact.CutOff && failed.Count > 0)
            || overdue.Exists(storage => hasError || (mayHideErrors && storage.Fault == StorageFault.IoError)))
            return StorageImpact.Lost;

        // The answers on its connection may be errors too.
        var mayGetErrors = !countsErrors && failed.Exists(storage => storage.Fault == StorageFault.IoError);
        var seemsUnaffected = (contact == StorageContact.Answered && !mayGetErrors)
            || (contact == StorageContact.Unknown && storages.TrueForAll(s => s.Fault == StorageFault.Refused));
        return seemsUnaffected && !hasError ? StorageImpact.None : StorageImpact.Tolerated;
    }

    // Ceph's kernel client serves disks that have the same names as those of QEMU's own client.
    private static bool IsInKernel(DiskDefinition disk, StorageContact contact) =>
        contact == StorageContact.Unknown || disk.Path.StartsWith('/');

    // Neither waits for the storage: one is not to restart at all, and the other has its node fenced if the kill hangs.
    private static bool PrefersKill(ResourceDefinition guest) =>
        guest is { OnStorageFailure: StorageFailurePolicy.Stop } or { OnStopFailure: StopFailurePolicy.Fence };
}
