using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Storage.Ceph;

/// <summary>Reports whether Ceph can be told when this host is off, and the delay to expect if not.</summary>
internal static class CephReleaseCheck
{
    private const string OsdDelay = "about 30 s";
    private const string MountDelay = "about 60 s";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Null if the storage is not Ceph's, or waits for nothing on this host. It blocks.</summary>
    /// <param name="storage">The storage.</param>
    /// <param name="scanner">Finds this host's clients and daemons.</param>
    /// <param name="readsPower">Whether a fence device reads this host's power.</param>
    public static Finding? Of(StorageDefinition storage, CephScanner scanner, bool readsPower)
    {
        if (storage.CephLogin is not { } login)
            return null;
        var isMounted = storage.Type == StorageType.Cephfs;
        var hasClients = scanner.Clients(storage).Any();
        var sockets = scanner.Sockets().ToLookup(socket => socket.Type);
        if (!isMounted && !hasClients && !sockets.Contains("osd"))
            return null;
        var delay = isMounted ? MountDelay : OsdDelay;
        if (!storage.ReleasesLocks)
            return Delay(storage, delay, $"Remove akkaha.storage.{storage.Name}.release-locks.");
        if (!readsPower)
            return Delay(storage, delay, "A shorter wait needs a fence device that reads this host's power.");
        if (isMounted && !hasClients)
        {
            return Delay(storage, delay, "The mount's client is unknown. A kernel mount needs debugfs, and ceph-fuse "
                + $"needs its admin socket in {AdminSocket.DefaultDirectory}.");
        }

        List<CephRole> roles =
        [
            .. hasClients ? [CephRole.Client] : Array.Empty<CephRole>(),
            .. sockets.Contains("osd") ? [CephRole.Osd] : Array.Empty<CephRole>(),
            .. isMounted && sockets.Contains("mds") ? [CephRole.Mds] : Array.Empty<CephRole>(),
        ];
        try
        {
            using var ceph = CephConnection.Open(login with { Pool = "" }, Timeout);
            return OfMissing(storage, [.. roles.Where(role => !new CephMonitors(ceph).Allow(CommandFor(role)))]);
        }
        catch (IOException e)
        {
            return Delay(storage, delay, $"{e.Message}. Set user and keyring in akkaha.storage.{storage.Name}.");
        }
    }

    private static Finding OfMissing(StorageDefinition storage, List<CephRole> refused)
    {
        if (refused.Count == 0)
            return new(false, $"Storage '{storage.Name}': Ceph is told as soon as this host reads off.");
        var user = $"client.{storage.CephLogin!.User ?? "admin"}";
        var missing = string.Join(", ", refused.Select(role => CephMonitors.CapabilityFor(CommandFor(role))));
        var delay = storage.Type == StorageType.Cephfs && refused.Contains(CephRole.Client) ? MountDelay : OsdDelay;
        return Delay(storage, delay, $"{user} lacks the monitor capability '{missing}'. "
            + $"Add it with 'ceph auth caps', and keep those that 'ceph auth get {user}' shows.");
    }

    private static string CommandFor(CephRole role) => role switch
    {
        CephRole.Osd => CephMonitors.OsdDown,
        CephRole.Mds => CephMonitors.MdsFail,
        _ => CephMonitors.Blocklist,
    };

    private static Finding Delay(StorageDefinition storage, string delay, string remedy) =>
        new(false, $"Storage '{storage.Name}': if this host dies, Ceph delays writes by {delay}. {remedy}")
        {
            IsOpen = true,
        };
}
