using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Storage;
using AkkaHa.Node.Settings;

namespace AkkaHa.Cli.Commands.Doctor;

/// <summary>Reports how much each storage delays a failover, and the options that avoid the delay.</summary>
internal static class StorageFailoverCheck
{
    public static IEnumerable<Finding> Run(NodeSettings settings) => settings.Storages.Values
        .Where(storage => storage.IsOn(settings.Node) && storage.Definition.IsShared && !settings.Self.IsArbiter)
        .Select(storage => storage.Definition)
        .Select(storage => Of(storage, NfsMount.Of(storage.Path), LockingDriver(settings))
            ?? OfShare(storage, Mounts.EntryOf(storage.Path)?[2]))
        .OfType<Finding>();

    public static Finding? Of(StorageDefinition storage, NfsMount? mount, string? lockingDriver)
    {
        if (storage.Fences)
        {
            return new Finding(false, $"Storage '{storage.Name}': Ceph fences a lost node's guests whose writable "
                + "disks are all RBD images. Other guests need a fence device or a watchdog.");
        }

        if (mount is null)
            return null;
        var delay = LockDelay(storage, mount, lockingDriver) ?? DelegationDelay(storage, mount);
        var text = delay ?? "AkkaHa leaves no lock or delegation on the server that would delay a failover.";
        // Guests still fail over once the NFS lease expires, so only an unbounded wait fails the check.
        var isEndless = delay is not null && mount.Version == "3";
        return new Finding(isEndless, $"Storage '{storage.Name}' (NFS {mount.Version}): {text}")
        {
            IsOpen = delay is not null && !isEndless,
        };
    }

    /// <summary>How long a shared file system other than NFS waits for a dead client.</summary>
    public static Finding? OfShare(StorageDefinition storage, string? fileSystem) => fileSystem switch
    {
        "fuse.glusterfs" => Delay(storage, "GlusterFS", "about 45 s, or 20 s with the volume option group 'virt'"),
        "ceph" or "fuse.ceph-fuse" => Delay(storage, "CephFS", "about 60 s, the file system's session_timeout"),
        "cifs" or "smb3" => Delay(storage, "CIFS", "about 70 s on Samba"),
        _ => null,
    };

    private static string? LockingDriver(NodeSettings settings) =>
        settings.Drivers.FirstOrDefault(driver => driver.AlwaysLocksImages)?.Name;

    private static Finding Delay(StorageDefinition storage, string kind, string time) =>
        new(false, $"Storage '{storage.Name}' ({kind}): a dead node's locks delay a failover by {time}.")
        {
            IsOpen = true,
        };

    private static string? LockDelay(StorageDefinition storage, NfsMount mount, string? lockingDriver)
    {
        if (!mount.HasServerLocks || !(lockingDriver is not null || storage.ForcesImageLocks))
            return null;
        var remedy = lockingDriver is not null
            ? $"{lockingDriver} always locks images: mount {storage.Path} with vers=3,nolock on every node"
            : $"Remove akkaha.storage.{storage.Name}.image-locks";
        return mount.Version == "3"
            ? $"a dead node's image locks can block its guests until it has rebooted. {remedy}."
            : $"a dead node's image locks delay a failover by the server's lease, 90 to 105 s on Linux. {remedy}, "
                + "or lower lease-time under [nfsd] in the server's /etc/nfs.conf.";
    }

    private static string? DelegationDelay(StorageDefinition storage, NfsMount mount) => mount.Version is "4" or "4.0"
        ? "a dead node's delegations can delay a failover by the server's lease, 90 to 105 s on Linux. "
            + $"Mount {storage.Path} with vers=4.1 or later on every node."
        : null;
}
