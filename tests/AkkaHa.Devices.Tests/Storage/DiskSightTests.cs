using System.Buffers.Binary;
using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Tests.Storage;

[Requires("root", "/dev/fuse", "/usr/include/fuse3", "gcc", "qemu-img")]
public sealed class DiskSightTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly string _disk;

    public DiskSightTests() => _disk = _folder.Write("vm-100.raw", "a disk");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_link_to_a_disk_is_that_disk()
    {
        File.CreateSymbolicLink(_folder["link"], "vm-100.raw");
        Directory.CreateDirectory(_folder["images"]);
        Directory.CreateSymbolicLink(_folder["images/up"], _folder.Path);
        await Real.RunAsync("ln", _disk, _folder["hard"]);

        Assert.True(await AreOne(_disk, _folder["link"]));
        Assert.True(await AreOne(_disk, _folder["images/up/vm-100.raw"]));
        Assert.True(await AreOne(_disk, _folder["hard"]));
        Assert.True(await AreOne(_disk, Path.GetRelativePath(Environment.CurrentDirectory, _disk)));
    }

    [Fact]
    public async Task A_file_is_one_disk_through_two_mounts_of_its_share()
    {
        Directory.CreateDirectory(_folder["share/sub"]);
        File.Copy(_disk, _folder["share/sub/db.raw"]);
        File.Copy(_disk, _folder["share/db.raw"]);
        await using var whole = await FuseProgram.StartAsync(_folder, "hangfs", _folder["whole"], _folder["share"], "db.raw");
        await using var part = await FuseProgram.StartAsync(_folder, "hangfs", _folder["part"], _folder["share/sub"], "db.raw");

        Assert.True(await AreOne(_folder["whole/sub/db.raw"], _folder["part/db.raw"]));
        Assert.False(await AreOne(_folder["whole/db.raw"], _folder["part/db.raw"]));
    }

    [Fact]
    public async Task An_export_is_one_disk_under_all_names_of_its_server()
    {
        Assert.True(await AreOne("nbd://localhost/db", "nbd://127.0.0.1/db"));
        Assert.False(await AreOne("nbd://localhost/db", "nbd://127.0.0.2/db"));
        Assert.False(await AreOne("nbd://localhost/db", "nbd://localhost/web"));
    }

    [Fact]
    public async Task An_export_is_one_disk_through_a_link_to_its_socket_also_while_the_server_is_down()
    {
        Directory.CreateDirectory(_folder["run"]);
        Directory.CreateSymbolicLink(_folder["var-run"], "run");
        var export = $"nbd+unix:///db?socket={_folder["run/nbd/s"]}";

        Assert.True(await AreOne(export, $"nbd:unix:{_folder["var-run/nbd/s"]}:exportname=db"));
        Assert.False(await AreOne(export, $"nbd+unix:///web?socket={_folder["var-run/nbd/s"]}"));
        Assert.False(await AreOne(export, $"nbd+unix:///db?socket={_folder["var-run/other/s"]}"));
    }

    [Fact]
    public void A_device_is_not_identified_by_links_that_clones_or_neighbours_also_claim()
    {
        string[] links =
        [
            "/dev/disk/by-uuid/0f3c", "/dev/disk/by-label/data", "/dev/disk/by-partlabel/primary", "/dev/disk/by-id/nvme-Linux_4711",
            "/dev/disk/by-path/ip-10.0.0.9:3260-iscsi-iqn.2026-01.lab:t-lun-1", "/dev/rbd/pool/image", "/dev/mapper/vg-lv",
        ];

        Assert.Equal(
            ["iscsi:iqn.2026-01.lab:t/1", "rbd:pool//image", "/dev/vg/lv"],
            DiskResolver.OwnNames(links).Select(name => name.Key));
    }

    [Fact]
    public async Task Two_files_are_two_disks_though_they_lie_on_one_device()
    {
        Assert.False(await AreOne(_disk, _folder.Write("vm-101.raw", "a disk")));
        Assert.False(await AreOne(_folder["none"], _folder["nothing"]));
    }

    [Fact]
    public async Task A_backing_file_cannot_be_written()
    {
        var (one, other) = (Overlay("one.qcow2", "vm-100.raw"), Overlay("other.qcow2", "one.qcow2"));

        Assert.True(await AreOne(_disk, one));
        Assert.True(await AreOne(_disk, other));
        Assert.True(await AreOne(one, other));
        Assert.False(await AreOne(Overlay("a.qcow2", "vm-100.raw"), Overlay("b.qcow2", _disk)));
    }

    [Theory]
    [InlineData("web.vmdk", "web-flat.vmdk", "-f", "vmdk", "-o", "subformat=monolithicFlat")]
    [InlineData("web.vmdk", "web-s001.vmdk", "-f", "vmdk", "-o", "subformat=twoGbMaxExtentSparse")]
    [InlineData("web.qcow2", "data.raw", "-f", "qcow2", "-o", "data_file={folder}/data.raw")]
    [InlineData("web.vmdk", "base.vmdk", "-f", "vmdk", "-F", "vmdk", "-b", "base.vmdk")]
    public async Task The_data_file_of_an_image_cannot_be_written(string image, string file, params string[] options)
    {
        await Real.RunAsync("qemu-img", "create", "-f", "vmdk", _folder["base.vmdk"], "1M");
        await Real.RunAsync("qemu-img", ["create", .. options.Select(option => option.Replace("{folder}", _folder.Path, StringComparison.Ordinal)), _folder[image], "1M"]);

        Assert.True(await AreOne(_folder[image], _folder[file]));
        Assert.False(await AreOne(_folder[image], _disk));
    }

    [Fact]
    public async Task Images_with_equally_named_extents_in_different_directories_are_different_disks()
    {
        foreach (var guest in new[] { "a", "b" })
        {
            Directory.CreateDirectory(_folder[guest]);
            await Real.RunAsync("qemu-img", "create", "-f", "vmdk", "-o", "subformat=monolithicFlat", _folder[guest + "/disk.vmdk"], "1M");
        }

        Assert.False(await AreOne(_folder["a/disk.vmdk"], _folder["b/disk.vmdk"]));
    }

    [Fact]
    public async Task Inspecting_a_damaged_image_never_throws()
    {
        await Real.RunAsync("qemu-img", "create", "-f", "qcow2", "-o", "data_file=" + _folder["data.raw"], _folder["web.qcow2"], "1M");
        var head = File.ReadAllBytes(_folder["web.qcow2"])[..512];
        var found = 0;
        for (var at = 0; at < head.Length; at++)
        {
            foreach (var damage in new byte[] { 0, 1, 0x7f, 0x80, 0xff })
                found += ImageFiles.Parse([.. head[..at], damage, .. head[(at + 1)..]]).Data.Count + ImageFiles.Parse(head.AsSpan(0, at)).Data.Count;
        }

        Assert.True(found > 0);
    }

    [Fact]
    [Requires("/dev/loop0", "/sys/dev/block/7:0")]
    public async Task A_device_is_known_by_its_numbers()
    {
        File.CreateSymbolicLink(_folder["disk"], "/dev/loop0");

        Assert.True(await AreOne("/dev/loop0", _folder["disk"]));
    }

    [Fact]
    public async Task A_storage_that_hangs_hides_its_disks_and_costs_bounded_time()
    {
        await using var hanging = await HangingFolder.StartAsync(_folder);
        File.WriteAllText(Path.Combine(hanging.Path, "disk"), "a disk");
        hanging.Hang(true);

        var seen = await new DiskSight(TimeSpan.FromSeconds(1), Real.Time).LookAsync([Use(_disk), Use(Path.Combine(hanging.Path, "disk"))]);

        Assert.Equal([_disk], seen.Real.Keys);
    }

    [Fact]
    public async Task Disks_are_identified_while_many_other_scans_are_in_progress()
    {
        await using var hanging = await HangingFolder.StartAsync(_folder);
        var slowDisk = Path.Combine(hanging.Path, "disk");
        File.WriteAllText(slowDisk, "a disk");
        hanging.Hang(true);
        var sight = new DiskSight(Real.Patience, Real.Time);
        var others = Enumerable.Range(0, 16).Select(_ => sight.LookAsync([Use(slowDisk)])).ToList();

        var seen = await sight.LookAsync([Use(_disk)]);
        hanging.Hang(false);

        Assert.Equal([_disk], seen.Real.Keys);
        Assert.All(await Task.WhenAll(others), other => Assert.Equal([slowDisk], other.Real.Keys));
    }

    private string Overlay(string name, string backing)
    {
        var image = new byte[512];
        BinaryPrimitives.WriteUInt32BigEndian(image, 0x514649fb);
        BinaryPrimitives.WriteInt32BigEndian(image.AsSpan(4), 3);
        BinaryPrimitives.WriteInt64BigEndian(image.AsSpan(8), 256);
        BinaryPrimitives.WriteInt32BigEndian(image.AsSpan(16), backing.Length);
        Encoding.UTF8.GetBytes(backing).CopyTo(image, 256);
        File.WriteAllBytes(_folder[name], image);
        return _folder[name];
    }

    private static async Task<bool> AreOne(string one, string other)
    {
        var (first, second) = (Use(one), Use(other));
        var seen = await new DiskSight(Real.Patience, Real.Time).LookAsync([first, second]);
        return seen.Behind(first).Any(a => seen.Behind(second).Any(a.ClashesWith));
    }

    private static DiskUse Use(string path) =>
        Assert.Single(DiskUse.Of(new DiskDefinition("lab", path) { Format = path.EndsWith(".qcow2", StringComparison.Ordinal) ? DiskFormat.Qcow2 : path.EndsWith(".vmdk", StringComparison.Ordinal) ? DiskFormat.Vmdk : DiskFormat.Raw }));
}
