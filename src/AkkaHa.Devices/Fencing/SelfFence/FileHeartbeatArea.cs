using System.Runtime.InteropServices;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.SelfFence;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Fencing.SelfFence;

/// <summary>A heartbeat area in a file under <c>.akkaha</c> on a shared file system.</summary>
internal sealed class FileHeartbeatArea(StorageDefinition storage, TimeProvider time) : IHeartbeatArea
{
    private readonly DeviceThread _thread = new($"heartbeat {storage.Name}");
    private IDisposable? _held;

    public string Storage => storage.Name;

    public Task<byte[]?> ReadAsync(Guid cluster) => RunAsync(() => File.Exists(PathOf(cluster)) ? Read(cluster) : null);

    public Task CreateAsync(Guid cluster, byte[] header) => RunAsync(() =>
    {
        if (Mounts.Problem(storage) is { } problem)
            throw new IOException(problem);
        // The storage probe creates the directory. The rename keeps an area without a header from ever appearing.
        var draft = $"{PathOf(cluster)}.{Path.GetRandomFileName()}";
        try
        {
            SharedFile.Write(draft, LibC.OCreate, header);
            File.Move(draft, PathOf(cluster), overwrite: false);
        }
        finally
        {
            File.Delete(draft);
        }

        return true;
    });

    public Task WriteAsync(Guid cluster, long offset, byte[] block) => RunAsync(() =>
    {
        var file = Open(cluster, LibC.OReadWrite);
        // An NFS server delegates no file that several clients hold open for writing. The delegation of a dead node
        // would block all others until its NFS lease expires.
        Interlocked.Exchange(ref _held, file)?.Dispose();
        using var buffer = new AlignedBuffer(block.Length);
        block.CopyTo(buffer.Bytes);
        RandomAccess.Write(file, buffer.Bytes, offset);
        return true;
    });

    public void Close() => _ = RunAsync(() =>
    {
        Interlocked.Exchange(ref _held, null)?.Dispose();
        return true;
    });

    private byte[] Read(Guid cluster)
    {
        using var file = Open(cluster, LibC.OReadOnly);
        // The file's length may come from a cache, so only a short read shows its end.
        for (var size = 16 * HeartbeatFormat.BlockSize; size <= HeartbeatFormat.MaxSize; size *= 4)
        {
            using var buffer = new AlignedBuffer(size);
            var count = RandomAccess.Read(file, buffer.Bytes, 0);
            if (count < size)
            {
                return count >= RandomAccess.GetLength(file)
                    ? buffer.Bytes[..count].ToArray()
                    : throw new IOException($"{PathOf(cluster)} was read only in part");
            }
        }

        throw new IOException($"{PathOf(cluster)} is too large for a heartbeat area");
    }

    // Opened for each call: a descriptor would keep reading a file that was deleted or replaced.
    private Microsoft.Win32.SafeHandles.SafeFileHandle Open(Guid cluster, int access)
    {
        var descriptor = LibC.Open(PathOf(cluster), access | LibC.ODirect | LibC.OSync | LibC.OCloseOnExec, 0);
        return descriptor >= 0 ? new(descriptor, ownsHandle: true) : throw new IOException(
            $"{PathOf(cluster)} cannot be opened for direct I/O: {LibC.Describe(Marshal.GetLastPInvokeError())}");
    }

    private string PathOf(Guid cluster) => Path.Combine(storage.Path, ".akkaha", $"heartbeat-{cluster}");

    private Task<T> RunAsync<T>(Func<T> call) => _thread.RunAsync(
        () =>
        {
            using var owner = ShareOwner.ForRecords(storage.Path);
            return call();
        },
        Timeout.InfiniteTimeSpan,
        time);
}
