using System.Runtime.InteropServices;
using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Storage;

/// <summary>
/// The I/O of a storage probe. It may hang with the storage, so call it only through <see cref="PathProbe"/>.
/// </summary>
internal static class PathAccess
{
    public const string Exists = "exists";
    public const string ReadDevices = "devices";
    public const string WriteRecord = "record";

    /// <summary>
    /// The marker argument of <see cref="WriteRecord"/>, for a shared directory that names no mount point.
    /// </summary>
    public const string MarkerIsNew = "new", MarkerWasSeen = "seen";

    private const int BlockSize = 4096;
    private const int DontNeed = 4;

    // These concern a whole mount, and not only the probe's file: EIO, ENODEV, EROFS, ECONNABORTED, ENOTCONN,
    // ESHUTDOWN, ETIMEDOUT, EHOSTDOWN, EHOSTUNREACH, ESTALE and EREMOTEIO.
    private static readonly int[] MountErrors = [5, 19, 30, 103, 107, 108, 110, 112, 113, 116, 121];

    /// <exception cref="IOException">This process has no file descriptor left. The storage may be fine.</exception>
    public static ProbeResult Run(IReadOnlyList<string> request)
    {
        try
        {
            return request switch
            {
                [Exists, var path] => Result(FileNumbers.OwnerOf(path) is null ? $"{path} does not exist" : null),
                [ReadDevices, var path] => Result(DeviceProblem(path), StorageFault.IoError),
                [WriteRecord, var path, var node, var text, var marker, var storage] =>
                    WriteAndRead(path, node, text, marker, storage),
                _ => throw new ArgumentException(
                    $"'{string.Join(' ', request)}' is no storage probe.", nameof(request)),
            };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException && !FileShortage.IsCauseOf(e))
        {
            var isDenied = e is UnauthorizedAccessException or { HResult: LibC.EAcces } && request[0] == WriteRecord;
            var advice = isDenied
                ? ". If the export squashes root, create .akkaha in it on the server, and run: chown -R nobody .akkaha"
                : "";
            var fault = MountErrors.Contains(e.HResult) ? StorageFault.IoError : StorageFault.Refused;
            return Result(e.Message.TrimEnd('.') + advice, fault);
        }
    }

    private static ProbeResult Result(string? problem, StorageFault fault = StorageFault.Refused) =>
        problem is null ? new(true, TimeSpan.Zero) : ProbeResult.Failure(fault, problem);

    // A block storage has no place for a record outside a guest's disk. A missing LUN says nothing about the others.
    private static string? DeviceProblem(string path)
    {
        var devices = Directory.Exists(path)
            ? Directory.GetFileSystemEntries(path).Order(StringComparer.Ordinal)
                .Where(entry => FileNumbers.Of(entry)?.Device is not null)
            : [path];
        using var block = new AlignedBuffer(BlockSize);
        string? problem = null;
        foreach (var device in devices)
        {
            try
            {
                using var file = SharedFile.OpenDirect(device, LibC.OReadOnly);
                RandomAccess.Read(file, block.Bytes, 0);
                return null;
            }
            catch (IOException e) when (!FileShortage.IsCauseOf(e))
            {
                problem = e.Message.Contains(device, StringComparison.Ordinal) ? e.Message : $"{device}: {e.Message}";
            }
        }

        return problem;
    }

    private static ProbeResult WriteAndRead(string path, string node, string text, string marker, string storage)
    {
        using var owner = ShareOwner.ForRecords(path);
        var (directory, mark) = (Path.Combine(path, ".akkaha"), Path.Combine(path, ".akkaha", "mounted"));
        if (marker == MarkerWasSeen && !Path.Exists(mark) && !HasFiles(path))
            return Result(
                $"it has become empty, so its share is not mounted. Mount it, or if it is new: mkdir -p {mark}");
        Directory.CreateDirectory(directory);
        if (marker.Length > 0)
            TryCreate(mark);

        var file = Path.Combine(directory, $"probe-{node}");
        var record = Encoding.ASCII.GetBytes(text.PadRight(BlockSize, '.'));

        // Another storage in this directory may have written in between. A file of its own is only the second choice,
        // since a full share could not create it.
        var isIntact = IsReadBack(file, record) || IsReadBack($"{file}.{Uri.EscapeDataString(storage)}", record);
        return isIntact ? WithSpace(path) : Result($"the data read back from {file} differs from the data written");
    }

    private static bool IsReadBack(string file, byte[] record)
    {
        try
        {
            return IsReadBack(flags => SharedFile.OpenDirect(file, flags), record);
        }
        catch (IOException e) when (e.HResult == LibC.EInval)
        {
            // Some file systems do not support direct I/O.
            return IsReadBack(flags => SharedFile.Open(file, flags), record);
        }
    }

    private static bool IsReadBack(Func<int, SafeFileHandle> open, byte[] record)
    {
        using var block = new AlignedBuffer(BlockSize);
        record.CopyTo(block.Bytes);
        using (var file = open(LibC.OWriteOnly | LibC.OCreate))
        {
            RandomAccess.Write(file, block.Bytes, 0);
            var descriptor = (int)file.DangerousGetHandle();
            if (LibC.Fsync(descriptor) != 0 && Marshal.GetLastPInvokeError() is var errno)
                throw new IOException($"the record cannot be flushed: {LibC.Describe(errno)}", errno);
            _ = LibC.Fadvise(descriptor, 0, 0, DontNeed);
        }

        block.Bytes.Clear();
        using var written = open(LibC.OReadOnly);
        return RandomAccess.Read(written, block.Bytes, 0) == BlockSize && block.Bytes.SequenceEqual(record);
    }

    private static bool HasFiles(string path) => new DirectoryInfo(path) is { Exists: true } directory
        && directory.EnumerateFileSystemInfos("*", new EnumerationOptions { AttributesToSkip = 0 })
            .Any(entry => entry.Name != ".akkaha"
                && (entry is not DirectoryInfo { LinkTarget: null } || HasFiles(entry.FullName)));

    private static void TryCreate(string directory)
    {
        // A full share still serves its guests.
        BestEffort.Try(() => Directory.CreateDirectory(directory));
    }

    private static unsafe ProbeResult WithSpace(string path)
    {
        var numbers = stackalloc long[32];
        if (LibC.StatVfs(path, numbers) != 0)
            return Result($"its size cannot be read: {LibC.Describe(Marshal.GetLastPInvokeError())}");
        var (size, blocks, free) = (numbers[1], numbers[2], numbers[3]);
        return Result(null) with { TotalBytes = size * blocks, UsedBytes = size * (blocks - free) };
    }
}
