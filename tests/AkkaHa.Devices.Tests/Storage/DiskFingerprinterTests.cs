using System.Security.Cryptography;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Fingerprints;

namespace AkkaHa.Devices.Tests.Storage;

public sealed class DiskFingerprinterTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly List<StorageDefinition> _storages = [];
    private DiskFingerprinter _fingerprinter;

    public DiskFingerprinterTests()
    {
        foreach (var name in new[] { "vms", "isos" })
            _storages.Add(new(name, StorageType.Dir, Directory.CreateDirectory(_folder[name]).FullName, true));
        _fingerprinter = NewDaemon();
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait("Tier", "Quick")]
    public async Task A_file_on_the_guests_storage_needs_no_fingerprint_unless_a_link_leads_away()
    {
        Assert.Null(await ReadAsync(Disk("vms/disk")));
        await File.WriteAllTextAsync(_folder["vms/disk"], "");
        await File.WriteAllTextAsync(_folder["local"], "");
        File.CreateSymbolicLink(_folder["vms/link"], _folder["local"]);

        Assert.Equal(GuestDisks.None, await ReadAsync(Disk("vms/disk")));
        Assert.Equal(FingerprintKind.Diverted, (await OnlyAsync(Disk("vms/link"))).Kind);
    }

    [Fact]
    [Requires("qemu-img")]
    public async Task A_backing_file_is_its_place_on_another_storage_or_else_its_content()
    {
        var (top, middle, bottom) = (_folder["vms/top"], _folder["isos/middle"], _folder["base"]);
        await File.WriteAllBytesAsync(bottom, new byte[4096]);
        await Real.RunAsync("qemu-img", "create", "-f", "qcow2", "-F", "raw", "-b", "../base", middle);
        await Real.RunAsync("qemu-img", "create", "-f", "qcow2", "-F", "qcow2", "-b", middle, top);

        var found = await ReadAsync(Disk("vms/top") with { Format = DiskFormat.Qcow2 });

        DiskFingerprint[] expected =
        [
            new(middle, FingerprintKind.Place, "middle", "isos"),
            new(bottom, FingerprintKind.BackingFile, Convert.ToHexStringLower(SHA256.HashData(new byte[4096]))),
        ];
        Assert.Equal(expected, found!.All);
    }

    [Fact]
    public async Task A_large_image_is_hashed_once_in_the_background_and_again_after_a_change_of_one_byte()
    {
        var (image, bytes) = (Disk("large.iso") with { Options = "readonly=on" }, new byte[20 << 20]);
        await File.WriteAllBytesAsync(image.Path, bytes);
        Assert.Equal(FingerprintKind.Pending, (await OnlyAsync(image)).Kind);
        var first = await Real.EventuallyAsync(() => OnlyAsync(image), disk => disk.IdentifiesData, "the hash");
        await Real.EventuallyAsync(
            () => Directory.GetFiles(_folder.Path, "hash-*"),
            files => files is [var file] && !Path.HasExtension(file),
            "the stored hash");

        _fingerprinter = NewDaemon();
        Assert.Equal(first, await OnlyAsync(image));

        bytes[12_345_678] = 1;
        await File.WriteAllBytesAsync(image.Path, bytes);
        var second = await Real.EventuallyAsync(() => OnlyAsync(image), disk => disk.IdentifiesData, "the new hash");
        Assert.False(first.Matches(second));
    }

    [Fact]
    [Requires("root", "mount")]
    public async Task A_mount_below_a_storage_is_not_taken_for_that_storage()
    {
        Directory.CreateDirectory(_folder["vms/shop"]);
        await File.WriteAllTextAsync(_folder["isos/disk"], "");
        await Real.RunAsync("mount", "--bind", _folder["isos"], _folder["vms/shop"]);
        try
        {
            Assert.Equal(FingerprintKind.Diverted, (await OnlyAsync(Disk("vms/shop/disk"))).Kind);
        }
        finally
        {
            await Real.RunAsync("umount", _folder["vms/shop"]);
        }
    }

    [Fact]
    [Trait("Tier", "Quick")]
    public async Task A_lun_that_the_host_lacks_is_missing_and_not_unknown()
    {
        _storages.Add(new("san", StorageType.Iscsi, "/dev/disk/by-id", true));

        var found = await OnlyAsync(new DiskDefinition("san", "/dev/disk/by-id/wwn-0x0"));

        Assert.Equal(FingerprintKind.MissingDevice, found.Kind);
    }

    private DiskFingerprinter NewDaemon() => new(_storages, null, _folder.Path, Real.Tools, Real.Time);

    private DiskDefinition Disk(string name) => new("vms", _folder[name]);

    private async Task<DiskFingerprint> OnlyAsync(DiskDefinition disk) => Assert.Single((await ReadAsync(disk))!.All);

    private async Task<GuestDisks?> ReadAsync(DiskDefinition disk)
    {
        var guest = new ResourceDefinition(ResourceId.Vm(1), Guid.Empty, "shop", 16, 1, [disk]);
        var record = new ResourceRecord(guest, RequestedState.Started, ActualState.Started);
        return (await _fingerprinter.ReadAsync([record]))[guest.Id];
    }
}
