using System.Runtime.InteropServices;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>Finds a file system that is full, read-only or broken. It may hang with the disk.</summary>
internal static class WriteProbe
{
    private const int EIo = 5;
    private const int ERoFs = 30;
    private const int OwnerOnly = 0b110_000_000;
    private const int ReadOnlyFlag = 1;
    private const long AmpleBytes = 16 << 20;
    private const long AmpleFiles = 16;

    // O_TMPFILE includes O_DIRECTORY, which differs between architectures.
    private static int Unnamed =>
        0x400000 | (RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? 0x4000 : 0x10000);

    /// <summary>Why a write there fails; null if it does not, or if the directory is missing or not ours.</summary>
    /// <remarks>
    /// It writes only in doubt: even an empty file costs a commit of the file system's journal, and the disk may be an
    /// SD card.
    /// </remarks>
    public static string? Failure(string directory) =>
        HasRoom(directory) && IsSound(directory) ? null : FailureOfWrite(directory);

    private static unsafe bool HasRoom(string directory)
    {
        var numbers = stackalloc long[32];
        if (LibC.StatVfs(directory, numbers) != 0)
            return false;
        var (freeBytes, files, freeFiles, flags) = (numbers[1] * numbers[4], numbers[5], numbers[7], numbers[9]);
        // Btrfs has no limit on files, and reports none.
        return (flags & ReadOnlyFlag) == 0 && freeBytes >= AmpleBytes && (files == 0 || freeFiles >= AmpleFiles);
    }

    // After an error, XFS and recent versions of ext4 refuse writes and syncs, but do not show as read-only.
    private static bool IsSound(string directory) => BestEffort.Try(() => AtomicFile.SyncDirectory(directory));

    // The file has no name, so nobody who watches the directory notices it.
    private static unsafe string? FailureOfWrite(string directory)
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
