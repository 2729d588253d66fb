using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Tests.Storage;

namespace AkkaHa.Devices.Tests.Inventory;

public sealed class AbortedFileSystemsTests
{
    [Theory]
    [Trait("Tier", "Quick")]
    [InlineData("/ rw", "rw", "ro", true)]
    [InlineData("/ rw", "ro", "ro", true)]
    [InlineData("/data rw", "rw", "rw,emergency_ro", true)]
    [InlineData("/data rw", "ro", "ro", false)]
    [InlineData("/ ro", "rw", "ro", false)]
    [InlineData("/ rw", "rw", "rw,errors=remount-ro", false)]
    public void Only_a_volume_that_has_become_read_only_unasked_counts(
        string mount, string before, string after, bool isAborted)
    {
        var volumes = new AbortedFileSystems();
        bool Check(string options) =>
            volumes.AnyAmong([MountEntry.Parse($"9 1 7:0 / {mount} - ext4 /dev/loop0 {options}")]);

        Check(before);

        Assert.Equal(isAborted, Check(after));
    }

    [Fact]
    [Requires("root", "/dev/loop-control", "mkfs.ext4", "/dev/fuse", "/usr/include/fuse3", "gcc")]
    public async Task Ext4_in_an_image_whose_share_has_died_is_found()
    {
        using var folder = new TempFolder();
        await using var share = await HangingFolder.StartAsync(folder);
        var (image, point) = (share.Path + "/image", Directory.CreateDirectory(folder["mounted"]).FullName);
        await Real.RunAsync("mkfs.ext4", "-q", folder["hanging/image"], "16M");
        var device = (await Real.RunAsync("losetup", "--find", "--show", image)).Output.Trim();
        var write = $"touch {point}/file; sync -f {point}";
        var volumes = new AbortedFileSystems();
        bool Check() => volumes.AnyAmong(Mounts.Of("self").Where(mount => mount.Mount.Point == point));
        try
        {
            await Real.RunAsync("mount", device, point);
            await Real.RunAsync("sh", "-ec", write);
            Assert.False(Check());

            await share.KillServerAsync();
            await Real.RunAsync("sh", "-c", $"{write}; {write}; true");

            Assert.True(Check());
        }
        finally
        {
            await Real.RunAsync("sh", "-c", $"umount {point}; losetup -d {device}");
        }
    }
}
