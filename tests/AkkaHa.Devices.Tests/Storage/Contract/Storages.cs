using Xunit.Abstractions;

namespace AkkaHa.Devices.Tests.Storage.Contract;

[Requires("root", "ip", "qemu-io", "mkfs.ext4", "/dev/loop-control")]
public sealed class DirectoryContract(StorageLab lab, ITestOutputHelper output) : StorageContract("dir", lab, output);

/// <summary>It is filled on its bricks, because a full sharded volume cannot even delete a file.</summary>
public abstract class GlusterFsContract(string kind, StorageLab lab, ITestOutputHelper output)
    : StorageContract(kind, lab, output)
{
    protected override bool WaitsForDeadClient => true;

    protected override async Task FillAsync()
    {
        await Lab.OnServerAsync("for brick in brick?; do dd if=/dev/zero of=$brick/filler bs=4k || true; done");
        // The bricks notice it after a few seconds, and then refuse even an empty file.
        await Real.EventuallyAsync(
            () => Lab.AskAsync(1, "shell mktemp /mnt/vm/empty.XXXXXX"),
            answer => answer.Contains("No space left", StringComparison.Ordinal),
            "the full volume");
    }

    protected override Task FreeAsync() => Lab.OnServerAsync("rm brick?/filler");
}

[Collection(SlowFirstOrderer.Slow + nameof(GlusterContract))]
[Requires("root", "ip", "qemu-io", "glusterd", "/dev/fuse", "/dev/loop-control")]
public sealed class GlusterContract(StorageLab lab, ITestOutputHelper output)
    : GlusterFsContract("gluster", lab, output);

[Trait("Tier", "Long")]
[Requires("root", "ip", "qemu-io", "glusterd", "/dev/fuse", "/dev/loop-control")]
public sealed class GlusterVirtContract(StorageLab lab, ITestOutputHelper output)
    : GlusterFsContract("gluster-virt", lab, output);

/// <summary>It is full when it has reached its quota.</summary>
public abstract class CephFsContract(string kind, StorageLab lab, ITestOutputHelper output)
    : StorageContract(kind, lab, output)
{
    protected override async Task FillAsync()
    {
        await Do(1, "shell setfattr -n ceph.quota.max_bytes -v 8192 /mnt/vm");
        foreach (var host in (int[])[1, 2])
        {
            await Real.EventuallyAsync(
                () => Lab.AskAsync(host, $"shell dd if=/dev/zero of=/mnt/vm/filler{host} bs=1 count=1 status=none"),
                answer => answer.Contains("quota exceeded", StringComparison.Ordinal),
                "the quota");
        }
    }

    protected override async Task FreeAsync()
    {
        await Do(1, "shell setfattr -n ceph.quota.max_bytes -v 0 /mnt/vm");
        await base.FreeAsync();
    }
}

[Collection(SlowFirstOrderer.Slow + nameof(CephFuseContract))]
[Requires("root", "ip", "qemu-io", "ceph-mon", "ceph-osd", "ceph-mds", "ceph-fuse", "setfattr", "/dev/fuse")]
public sealed class CephFuseContract(StorageLab lab, ITestOutputHelper output) : CephFsContract("cephfs", lab, output)
{
    protected override async Task CutPowerAsync(int host)
    {
        var client = await Lab.AskAsync(host, "ceph-clients");
        Assert.Matches($@"^10\.91\.0\.{host}:0/[0-9]+$", client);
        await base.CutPowerAsync(host);
        await Do(1, $"blocklist {client}");
    }
}

[Trait("Tier", "Long")]
[Requires("root", "ip", "qemu-io", "ceph-mon", "ceph-osd", "ceph-mds", "setfattr", "linux.uml", "modprobe")]
public sealed class CephKernelContract(StorageLab lab, ITestOutputHelper output)
    : CephFsContract("cephfs-kernel", lab, output)
{
    // User-mode Linux has no debugfs, so the mount's client is unknown and cannot be blocklisted.
    protected override bool WaitsForDeadClient => true;
}

[Trait("Tier", "Long")]
[Requires("root", "ip", "qemu-io", "rpc.nfsd", "linux.uml", "modprobe")]
public sealed class Nfs3Contract(StorageLab lab, ITestOutputHelper output) : StorageContract("nfs3", lab, output);

[Trait("Tier", "Long")]
[Requires("root", "ip", "qemu-io", "rpc.nfsd", "linux.uml", "modprobe")]
public sealed class Nfs4Contract(StorageLab lab, ITestOutputHelper output) : StorageContract("nfs4", lab, output);

[Trait("Tier", "Long")]
[Requires("root", "ip", "qemu-io", "smbd", "mount.cifs", "linux.uml", "modprobe", "/dev/loop-control")]
public sealed class CifsContract(StorageLab lab, ITestOutputHelper output) : StorageContract("cifs", lab, output)
{
    protected override bool WaitsForDeadClient => true;
}

[Trait("Tier", "Long")]
[Requires("root", "ip", "qemu-io", "ceph-mon", "ceph-osd", "rbd")]
public sealed class RbdContract(StorageLab lab, ITestOutputHelper output) : StorageContract("rbd", lab, output)
{
    // Without a manager, pools have no statistics and quotas no effect. The OSD judges its own fill level.
    protected override Task FillAsync() => Lab.OnServerAsync("""
        printf 'osd set-%s-ratio 0.00000001\n' nearfull backfillfull full | ceph
        until ceph osd dump | grep -q '^pool.*,full'; do sleep 0.5; done
        """);

    protected override Task FreeAsync() => Lab.OnServerAsync(
        "ceph osd set-full-ratio 0.95; while ceph osd dump | grep -q '^pool.*,full'; do sleep 0.5; done");
}

/// <summary>QEMU is the initiator. Records and heartbeat are in a directory.</summary>
[Trait("Tier", "Long")]
[Requires("root", "ip", "qemu-io", "tgtd", "/dev/loop-control")]
public sealed class IscsiContract(StorageLab lab, ITestOutputHelper output) : StorageContract("iscsi", lab, output);

/// <summary>A volume group without lvmlockd, on the kernel's iSCSI initiator. Its records are on NFS.</summary>
[Trait("Tier", "Long")]
[Requires("root", "ip", "qemu-io", "tgtd", "iscsistart", "lvchange", "rpc.nfsd", "linux.uml", "modprobe")]
public sealed class LvmContract(StorageLab lab, ITestOutputHelper output) : StorageContract("lvm", lab, output);

/// <summary>The same, with the heartbeat on a LUN.</summary>
[Trait("Tier", "Long")]
[Requires("root", "ip", "qemu-io", "tgtd", "iscsistart", "lvchange", "rpc.nfsd", "linux.uml", "modprobe")]
public sealed class LunContract(StorageLab lab, ITestOutputHelper output) : StorageContract("lun", lab, output);
