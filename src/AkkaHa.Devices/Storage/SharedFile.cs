using System.Runtime.InteropServices;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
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
        // Since NFS 4.1, Linux declines a delegation when it opens a file for direct I/O. Other file systems must not
        // get the flag: GlusterFS passes it to its servers, which go on refusing unaligned I/O after it is cleared.
        if (Mounts.TypeAt(path) is not ("nfs" or "nfs4"))
            return OpenAsAsked(path, flags);
        var file = OpenDirect(path, flags);
        if (LibC.Fcntl((int)file.DangerousGetHandle(), SetStatusFlags, null) == 0)
            return file;
        using (file)
            throw Failure(path);
    }

    /// <summary>Opens it for aligned I/O that bypasses the page cache.</summary>
    /// <exception cref="IOException">It cannot be opened; the errno is the exception's HResult.</exception>
    public static SafeFileHandle OpenDirect(string path, int flags) => OpenAsAsked(path, flags | LibC.ODirect);

    /// <summary>
    /// Makes an NFS client notice that the file was replaced, by opening its directory. Otherwise the cached name leads
    /// to the old file for as long as the server keeps that.
    /// </summary>
    /// <exception cref="IOException">The directory cannot be opened.</exception>
    public static void RevalidateName(string path) => OpenAsAsked(Path.GetDirectoryName(path)!, LibC.OReadOnly).Dispose();

    /// <summary>Durably writes the start of a file.</summary>
    public static void Write(string path, int flags, ReadOnlySpan<byte> bytes)
    {
        using var file = Open(path, flags | LibC.OWriteOnly | LibC.OSync);
        RandomAccess.Write(file, bytes, 0);
    }

    private static SafeFileHandle OpenAsAsked(string path, int flags) =>
        LibC.Open(path, flags | LibC.OCloseOnExec, ReadWriteForAll) is >= 0 and var descriptor
            ? new SafeFileHandle(descriptor, ownsHandle: true)
            : throw Failure(path);

    private static IOException Failure(string path)
    {
        var errno = Marshal.GetLastPInvokeError();
        var message = $"{path} cannot be opened: {LibC.Describe(errno)}";
        return errno == LibC.ENoEnt ? new FileNotFoundException(message, path) : new IOException(message, errno);
    }
}
