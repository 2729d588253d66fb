using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Node;
using AkkaHa.Node.Checks;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands.Doctor;

/// <summary>Reports how much each storage delays a failover, and the options that avoid the delay.</summary>
internal static class StorageFailoverCheck
{
    public static IEnumerable<Finding> Run(NodeSettings settings)
    {
        var devices = new DeviceFactory(SystemClock.Instance, new ToolRunner(SystemClock.Instance));
        var locks = NfsLockCheck.Of(settings, devices.FenceLevels(settings));
        var readsPower = !locks.Unreadable.Contains(settings.Node);
        return settings.OwnStorages.Where(storage => storage.IsShared)
            .SelectMany(storage => Findings(storage with { IsNodePowerRead = readsPower })).OfType<Finding>();

        Finding?[] Findings(StorageDefinition storage) => storage.CephLogin is not null
            ? [OfCeph(storage, settings.Drivers), CephReleaseCheck.Of(storage, new CephScanner(), readsPower)]
            : [Of(storage, NfsMount.Of(storage.Path), locks)
                ?? OfShare(storage, Mounts.EntryOf(storage.Path)?.Mount.Type)];
    }

    /// <summary>Which of the node's guests Ceph can fence; null for a storage that fences none.</summary>
    public static Finding? OfCeph(StorageDefinition storage, IEnumerable<DriverType> drivers)
    {
        if (!storage.Fences)
            return null;
        var names = drivers.ToLookup(driver => driver.HasKnownCephClients, driver => driver.Name);
        var text = names[true].Any()
            ? $"Ceph fences a lost node's {string.Join(" and ", names[true])} guests whose writable disks are all "
                + "RBD images that QEMU opens itself. Other guests, such as containers, need"
            : $"Ceph does not fence {string.Join(" or ", names[false])} guests. They need";
        return new Finding(false, $"Storage '{storage.Name}': {text} a fence device or a watchdog.");
    }

    public static Finding? Of(StorageDefinition storage, NfsMount? mount, NfsLockCheck locks)
    {
        if (mount is null)
            return null;
        if (locks.ProblemOf(storage, mount) is { } problem)
            return ProblemCheck.ToFinding(problem);
        var text = locks.HasLocks(storage, mount) || ImageLocks.AreReleasable(storage, mount)
            ? "AkkaHa releases a node's image locks once it reads off. A power-off drill shows whether the server complies."
            : "AkkaHa leaves no lock or delegation on the server that would delay a failover.";
        return new Finding(false, $"{NfsLockCheck.Title(storage, mount)}: {text}");
    }

    /// <summary>How long a shared file system other than NFS waits for a dead client.</summary>
    public static Finding? OfShare(StorageDefinition storage, string? fileSystem) => fileSystem switch
    {
        "fuse.glusterfs" => Delay(storage, "GlusterFS", "about 45 s, or 20 s with the volume option group 'virt'"),
        "ceph" or "fuse.ceph-fuse" => Delay(storage, "CephFS", "about 60 s, unless its type is cephfs"),
        "cifs" or "smb3" => Delay(storage, "CIFS", "about 70 s on Samba"),
        _ => null,
    };

    private static Finding Delay(StorageDefinition storage, string kind, string time) =>
        new(false, $"Storage '{storage.Name}' ({kind}): a dead node's locks delay a failover by {time}.")
        {
            IsOpen = true,
        };
}
