using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Tests.Linux.Host;

[Trait("Tier", "System")]
[Requires("root", "mount")]
public sealed class MountTableTests
{
    [Fact]
    public async Task A_mount_a_remount_and_an_unmount_show_at_once()
    {
        using var folder = new TempFolder();
        Assert.False(Mounts.IsPoint(folder.Path));

        await Real.RunAsync("mount", "-t", "tmpfs", "none", folder.Path);
        try
        {
            Assert.Equal("tmpfs", Mounts.TypeAt(folder.Path));
            await Real.RunAsync("mount", "-o", "remount,ro", folder.Path);
            Assert.True(Mounts.EntryOf(folder.Path)!.IsReadOnly);
        }
        finally
        {
            await Real.RunAsync("umount", folder.Path);
        }

        Assert.False(Mounts.IsPoint(folder.Path));
    }
}
