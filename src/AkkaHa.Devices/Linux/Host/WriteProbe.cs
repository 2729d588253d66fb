using System.Runtime.InteropServices;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>Finds a file system that is full, read-only or broken. It may hang with the disk.</summary>
internal static class WriteProbe
{
    private const int EIo = 5;
    private const int ERoFs = 30;
    private const int OwnerOnly = 0b110_000_000;

    // O_TMPFILE includes O_DIRECTORY, which differs between architectures.
    private static int Unnamed =>
        0x400000 | (RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? 0x4000 : 0x10000);

    /// <summary>
    /// Why no file can be written there; null if one can, or if the directory is missing or not this user's. The file
    /// has no name, so nobody who watches the directory notices it.
    /// </summary>
    public static unsafe string? Failure(string directory)
    {
        var data = (byte)0;
        var file = LibC.Open(directory, Unnamed | LibC.OWriteOnly | LibC.OCloseOnExec, OwnerOnly);
        var errno = file >= 0 && LibC.Write(file, &data, 1) == 1 ? 0 : Marshal.GetLastPInvokeError();
        if (file >= 0)
            _ = LibC.Close(file);
        return errno is EIo or ERoFs or LibC.ENoSpc or LibC.EDQuot
            ? $"{directory} cannot be written: {LibC.Describe(errno)}"
            : null;
    }
}
