using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Processes;

/// <summary>A file that is there to be locked, while this process holds its lock.</summary>
internal sealed class LockFile : IDisposable
{
    private LockFile(SafeFileHandle handle) => Handle = handle;

    /// <summary>The open file.</summary>
    public SafeFileHandle Handle { get; }

    /// <summary>Takes the lock without waiting, and makes the file if it is missing; null if somebody else holds it.</summary>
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
    /// Gives the lock up. Closing the file is not enough: a child that another thread is starting has a copy of every descriptor until it runs its program, and the lock
    /// would last as long as that copy.
    /// </summary>
    public void Dispose()
    {
        if (Handle.IsClosed)
            return;
        FileLock.Release(Handle);
        Handle.Dispose();
    }
}
