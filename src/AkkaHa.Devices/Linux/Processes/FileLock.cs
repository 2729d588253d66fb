using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>
/// Exclusive open file description (OFD) locks on a whole file. They are released when the last descriptor is closed,
/// work across NFS, and conflict with QEMU's image locks.
/// </summary>
internal static unsafe class FileLock
{
    private const int OfdGetLock = 36;
    private const int OfdSetLock = 37;
    private const short WriteLock = 1;
    private const short Unlocked = 2;

    // struct flock on 64-bit Linux: type, whence, (padding), start, length, pid
    [StructLayout(LayoutKind.Sequential)]
    private struct Flock
    {
        public short Type;
        public short Whence;
        public long Start;
        public long Length;
        public int Pid;
    }

    /// <summary>Takes the lock from an offset on, without waiting; false if somebody else holds one.</summary>
    public static bool TryTake(SafeFileHandle file, long start = 0)
    {
        var wanted = new Flock { Type = WriteLock, Start = start };
        if (LibC.Fcntl((int)file.DangerousGetHandle(), OfdSetLock, &wanted) == 0)
            return true;
        var errno = Marshal.GetLastPInvokeError();
        return errno is LibC.EAgain or LibC.EAcces
            ? false
            : throw new Win32Exception(errno, $"The file cannot be locked: {LibC.Describe(errno)}");
    }

    /// <summary>Releases the lock for all descriptors of the open file description.</summary>
    public static void Release(SafeFileHandle file, long start = 0)
    {
        var none = new Flock { Type = Unlocked, Start = start };
        // If this fails, closing the last descriptor releases the lock.
        _ = LibC.Fcntl((int)file.DangerousGetHandle(), OfdSetLock, &none);
    }

    /// <summary>Whether somebody else holds a lock; takes none.</summary>
    public static bool IsTaken(SafeFileHandle file)
    {
        var asked = new Flock { Type = WriteLock };
        return LibC.Fcntl((int)file.DangerousGetHandle(), OfdGetLock, &asked) == 0 && asked.Type != Unlocked;
    }
}
