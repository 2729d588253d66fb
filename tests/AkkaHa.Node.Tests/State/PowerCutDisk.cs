using AkkaHa.Devices.Processes;

namespace AkkaHa.Node.Tests.State;

/// <summary>An ext4 file system that can lose everything that was not synced, as in a power cut.</summary>
internal sealed class PowerCutDisk(string directory) : IAsyncDisposable
{
    // EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH. It must never reach the file system of the host.
    private const string Shutdown = """
        import fcntl, os, struct, sys
        assert os.path.ismount(sys.argv[1])
        fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY), 0x8004587D, struct.pack("I", 2))
        """;

    private string Image => directory + ".img";

    public static async Task<PowerCutDisk> MountAsync(string directory)
    {
        var disk = new PowerCutDisk(directory);
        await RunAsync("mkfs.ext4", "-q", disk.Image, "64M");
        await RunAsync("mount", "-o", "loop", disk.Image, directory);
        return disk;
    }

    public Task CutPowerAsync() => RunAsync("python3", "-c", Shutdown, directory);

    /// <summary>An fsync that overlaps the cut can falsely succeed. A real host would not live to see that.</summary>
    public bool HasPower()
    {
        try
        {
            File.OpenHandle(Path.Combine(directory, "probe"), FileMode.OpenOrCreate).Dispose();
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    public async Task RemountAsync()
    {
        await RunAsync("umount", directory);
        // Another mount namespace can keep the dead file system, and mount would reuse it for the same file.
        File.Copy(Image, Image + ".new");
        File.Move(Image + ".new", Image, overwrite: true);
        await RunAsync("mount", "-o", "loop", Image, directory);
    }

    public async ValueTask DisposeAsync()
    {
        await RunAsync("umount", "--lazy", directory);
        File.Delete(Image);
    }

    private static async Task RunAsync(string program, params string[] arguments)
    {
        var result = await new ToolRunner(TimeProvider.System).RunAsync(new(program, arguments, TimeSpan.FromMinutes(1)));
        Assert.True(result.Succeeded, $"{program}: {result}");
    }
}
