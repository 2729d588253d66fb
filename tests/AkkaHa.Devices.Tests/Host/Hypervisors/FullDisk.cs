namespace AkkaHa.Devices.Tests.Host.Hypervisors;

/// <summary>Replaces a canary's disk by a sparse one on a file system without free space.</summary>
internal sealed class FullDisk(string disk) : IAsyncDisposable
{
    public static async Task<FullDisk> CreateAsync(string disk)
    {
        await Real.RunAsync("sh", "-ec", """
            mkdir "$0.fs"; mount -t tmpfs -o size=4m full "$0.fs"
            cp --sparse=always "$0" "$0.fs/disk"; mount --bind "$0.fs/disk" "$0"
            cat /dev/zero > "$0.fs/filler" || true
            """, disk);
        return new(disk);
    }

    public void MakeRoom() => File.Delete($"{disk}.fs/filler");

    public async ValueTask DisposeAsync() => await Real.RunAsync("umount", "-l", disk, $"{disk}.fs");
}
