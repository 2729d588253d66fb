using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Ceph;

namespace AkkaHa.Devices.Tests.Host.Guard;

/// <summary>A host boots without quorum and without its daemon, and libvirt starts a router on the share.</summary>
public sealed class UnmanagedStartTests : IDisposable
{
    private const long ListIndex = 50;

    private static readonly Guid _router = Guid.Parse("99999999-2222-3333-4444-555555555555");
    private static readonly Epoch _epoch = new(2, new("pve2"), 1);
    private static readonly ResourceId _id = ResourceId.Vm(100);

    private readonly TempFolder _folder = new();
    private readonly GuardFiles _files;
    private readonly StorageDefinition _share;
    private readonly string _disk;
    private GuardReply _reply = new([], IsSettled: false) { AsOf = new(_epoch, ListIndex) };

    public UnmanagedStartTests()
    {
        _files = new GuardFiles(_folder.Path, _folder["run"]);
        _share = new("share", StorageType.Dir, _folder["share"], IsShared: true);
        Directory.CreateDirectory(_folder["share/images"]);
        Directory.CreateDirectory(_folder["qemu"]);
        _disk = _folder.Write("share/images/router.raw", "");
        _folder.Write("qemu/router.xml", Xml(_disk));
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_domain_that_was_unmanaged_starts()
    {
        Reboot(_share);

        Assert.Null(await Start(_disk));
    }

    [Fact]
    public async Task A_domain_that_was_not_defined_before_the_boot_waits()
    {
        File.Delete(_folder["qemu/router.xml"]);
        Reboot(_share);

        Assert.Contains("its disks may be shared", await Start(_disk), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_ignored_guest_waits()
    {
        _reply = _reply with { Unlisted = [_router], UnlistedIds = [_id] };
        Reboot(_share);

        Assert.NotNull(await Start(_disk));
    }

    [Theory]
    [InlineData(true, "share/images/router.raw")]
    [InlineData(true, "link")]
    [InlineData(false, "share/images/router.raw")]
    public async Task A_domain_that_the_cluster_has_run_meanwhile_waits(bool wasStorage, string path)
    {
        File.CreateSymbolicLink(_folder["link"], _disk);
        Reboot(wasStorage ? [_share] : []);
        Assert.Null(await Start(_folder[path]));

        await RunInCluster(ListIndex + 1);

        Assert.Contains("vm:100 has run with its disk", await Start(_folder[path]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_older_record_counts_only_while_its_guest_is_in_the_cluster(bool isIgnored)
    {
        await RunInCluster(ListIndex - 1);
        _reply = _reply with { UnlistedIds = isIgnored ? [_id] : [] };
        Reboot(_share);

        Assert.Equal(isIgnored, await Start(_disk) is not null);
    }

    [Fact]
    public async Task A_damaged_record_makes_it_wait()
    {
        await RunInCluster(ListIndex - 1);
        foreach (var record in Directory.GetFiles(_folder["share/.akkaha"], "disk-*"))
            File.WriteAllText(record, "damaged");
        Reboot(_share);

        Assert.Contains("cannot be read", await Start(_disk), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_disk_that_is_not_mounted_yet_makes_it_wait()
    {
        Reboot(_share);

        Assert.Contains("is missing", await Start(_folder["share/other.raw"]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData("share", true)]
    public async Task A_volume_needs_a_storage_that_keeps_its_records(string? recordsIn, bool starts)
    {
        Reboot(_share, new("san", StorageType.Lvm, "/dev/akkaha-no-group", IsShared: true) { RecordsIn = recordsIn });

        Assert.Equal(starts, await Start("/dev/akkaha-no-group/router") is null);
    }

    [Fact]
    public void The_hook_can_reach_a_pool_without_the_settings()
    {
        var pool = new StorageDefinition("pool", StorageType.Rbd, "", IsShared: true)
        {
            Ceph = new CephAccess("vms") { Namespace = "site", User = "ha", Keyring = "/etc/ceph/ha.keyring" },
        };
        Reboot(_share, pool);

        Assert.Equal([_share, pool], new UnmanagedFile(_files).Read()!.Value.Storages);
    }

    private static string Xml(string disk) =>
        $"<domain><name>router</name><uuid>{_router}</uuid><devices><disk><source file='{disk}'/></disk></devices>"
        + "</domain>";

    private void Reboot(params StorageDefinition[] storages)
    {
        var hook = new LibvirtHook(_files, "", Real.Tools, _folder["hook"]) { Definitions = _folder["qemu"] };
        _files.WriteList(_reply.List!);
        _files.WriteSharedDirectories([_share.Path]);
        new UnmanagedFile(_files).Write(KnownUnmanaged.Of(_reply, hook.DefinedGuests()), [.. storages]);
        Directory.Delete(_files.RunDirectory, recursive: true);
    }

    private async Task RunInCluster(long index)
    {
        var record = new OwnershipRecord(new(_epoch, index), new(new("pve2"), new("boot")), Real.Time.GetUtcNow());
        var outcome = await new OwnershipFile(_share, Real.Patience, Real.Time)
            .TakeDiskAsync(_id, new(_disk), record, _ => false);
        Assert.Equal(OwnershipVerdict.Taken, outcome.Verdict);
    }

    private Task<string?> Start(string disk) =>
        new LibvirtPrepare(_files, Real.Time, _folder.Path, _folder.Path).CheckAsync(Xml(disk), Environment.ProcessId);
}
