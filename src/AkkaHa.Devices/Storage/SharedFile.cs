using System.Runtime.InteropServices;
using AkkaHa.Devices.Processes;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Storage;

/// <summary>
/// Opens a file on a share without a lock or an NFS delegation. If this host died with either, the server would keep
/// other nodes from the file for a lease time or longer. .NET's own methods lock each file that they open.
/// </summary>
internal static unsafe class SharedFile
{
    private const int SetStatusFlags = 4;
    private const int ReadWriteForAll = 0b110_110_110;

    /// <summary>Opens it for cached I/O, with the flags of <c>open(2)</c>.</summary>
    /// <exception cref="IOException">It cannot be opened; the errno is the exception's HResult.</exception>
    public static SafeFileHandle Open(string path, int flags = LibC.OReadOnly)
    {
        // Since NFS 4.1, Linux declines a delegation when it opens a file for direct I/O.
        var descriptor = LibC.Open(path, flags | LibC.OCloseOnExec | LibC.ODirect, ReadWriteForAll);
        if (descriptor < 0 && Marshal.GetLastPInvokeError() == LibC.EInval)
            descriptor = LibC.Open(path, flags | LibC.OCloseOnExec, ReadWriteForAll);
        if (descriptor >= 0 && LibC.Fcntl(descriptor, SetStatusFlags, null) == 0)
            return new SafeFileHandle(descriptor, ownsHandle: true);
        var errno = Marshal.GetLastPInvokeError();
        if (descriptor >= 0)
            LibC.Close(descriptor);
        var message = $"{path} cannot be opened: {LibC.Describe(errno)}";
        throw errno == LibC.ENoEnt ? new FileNotFoundException(message, path) : new IOException(message, errno);
    }

    /// <summary>Durably writes the start of a file.</summary>
    public static void Write(string path, int flags, ReadOnlySpan<byte> bytes)
    {
        using var file = Open(path, flags | LibC.OWriteOnly | LibC.OSync);
        RandomAccess.Write(file, bytes, 0);
    }
}
