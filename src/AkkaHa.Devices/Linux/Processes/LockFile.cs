using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>A lock file that this process holds.</summary>
internal sealed class LockFile : IDisposable
{
    private LockFile(SafeFileHandle handle) => Handle = handle;

    public SafeFileHandle Handle { get; }

    /// <summary>Takes the lock without waiting, and creates the file if needed; null if the lock is held.</summary>
    public static LockFile? TryTake(string path)
    {
        var handle = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        LockFile? taken = null;
        try
        {
            return taken = FileLock.TryTake(handle) ? new LockFile(handle) : null;
        }
        finally
        {
            if (taken is null)
                handle.Dispose();
        }
    }

    /// <summary>
    /// Releases the lock. Closing the file is not enough: a child that another thread is spawning has a copy of every
    /// descriptor until its exec, and that copy would keep the lock.
    /// </summary>
    public void Dispose()
    {
        if (Handle.IsClosed)
            return;
        FileLock.Release(Handle);
        Handle.Dispose();
    }
}
