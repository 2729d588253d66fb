using System.Runtime.InteropServices;
using AkkaHa.Devices.Linux.Processes;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Storage.Heartbeats;

/// <summary>A heartbeat area in a file under <c>.akkaha</c> on a shared file system.</summary>
internal sealed class FileHeartbeatArea(StorageDefinition storage, TimeProvider time) : IHeartbeatArea
{
    private static readonly TimeSpan HungRead = TimeSpan.FromSeconds(5);

    private readonly DeviceThread _thread = new($"heartbeat {storage.Name}");
    private SafeFileHandle? _held;
    private SafeFileHandle? _reading;
    private long _readSince;

    public string Storage => storage.Name;

    public Task<byte[]?> ReadAsync(Guid cluster) => RunAsync(() => File.Exists(PathOf(cluster)) ? Read(cluster) : null);

    public Task CreateAsync(Guid cluster, byte[] header) => RunAsync(() =>
    {
        if (storage.MountProblem() is { } problem)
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

    // A process that exits with an open NFS file waits for the server, and no signal ends that wait. The next daemon
    // could then not start, and only a daemon can end a hold, which blocks the server. A thread's wait can be killed.
    public void OnStall()
    {
        Detach(Interlocked.Exchange(ref _held, null));
        // A detached read fails, so one that is only slow is left alone.
        if (time.GetElapsedTime(Volatile.Read(ref _readSince)) > HungRead)
            Detach(Interlocked.Exchange(ref _reading, null));
    }

    // Disposing closes no descriptor that a call still uses. Its number stays taken, by one that refuses all I/O.
    private void Detach(SafeFileHandle? file) => _ = file is null ? Task.CompletedTask : RunAsync(() =>
    {
        using var inert = new SafeFileHandle(LibC.Open("/", LibC.OPath | LibC.OCloseOnExec, 0), ownsHandle: true);
        using (file)
            return !file.IsClosed && LibC.Duplicate(inert, file, LibC.OCloseOnExec) >= 0;
    });

    private byte[] Read(Guid cluster)
    {
        using var file = Open(cluster, LibC.OReadOnly);
        Volatile.Write(ref _readSince, time.GetTimestamp());
        Volatile.Write(ref _reading, file);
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
    private SafeFileHandle Open(Guid cluster, int access)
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
