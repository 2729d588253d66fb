using System.Runtime.InteropServices;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Inventory;

/// <summary>An open file to which the path of a guest's disk or backing file no longer leads.</summary>
internal sealed record ReplacedImage(string Path, OpenFile File);

/// <summary>Compares the files that one process has open with its guest's paths. It may hang with a storage.</summary>
/// <remarks>
/// Files are compared by inode alone: a share that was mounted again has another device number. The kernel's mark
/// "(deleted)" is not enough either, since it misses a rename, and stays on a name that was gone only briefly.
/// </remarks>
internal sealed class OpenImages(HostProcess process)
{
    private readonly List<Image> _open =
    [
        .. from file in OpenFile.Of(process.Id, IsFile)
           where !process.CommandLine.IsMemoryFile(file.Path)
           let numbers = FileNumbers.Of(file.Link)
           where numbers is { Device: null }
           select new Image(file, numbers.Value),
    ];

    private sealed record Image(OpenFile File, FileNumbers Numbers)
    {
        public bool IsWritten => File.Access == FileAccess.ReadWrite;

        public string Path => OpenFile.WithoutDeletedSuffix(File.Path);

        public bool IsMarkedDeleted => Path != File.Path;

        // Behind a stale handle nothing can be saved, and only a restart helps the guest.
        public bool IsAlive => FileNumbers.OwnerOf(File.Link) is not null;
    }

    public static bool IsFile(string path) => DiskPath.IsFile(path) && OpenFile.MayBeDisk(path);

    /// <summary>The inode of a disk that it writes; null if it does not write the file at that path.</summary>
    public ulong? InodeOf(string disk) => OpenAt(disk).FirstOrDefault(image => image.IsWritten)?.Numbers.Inode;

    /// <summary>The file that it writes instead of a disk that it does not write; null if there is none.</summary>
    /// <param name="disk">The disk's path.</param>
    /// <param name="seen">The inode that it was last seen to write as that disk; null if there was none.</param>
    /// <param name="known">The paths of all that it is meant to write.</param>
    public ReplacedImage? InsteadOf(string disk, ulong? seen, IEnumerable<string> known)
    {
        // A snapshot has made it a backing file, and the definition follows a moment later.
        if (OpenAt(disk).Any())
            return null;
        var wasOpened = process.CommandLine.WrittenPaths.Contains(disk);
        var named = known.Concat(process.CommandLine.WrittenPaths).Where(IsFile).Concat(DataFiles())
            .Select(path => NumbersAt(path)?.Inode).ToHashSet();
        return (
            from image in _open
            where image.IsWritten && !named.Contains(image.Numbers.Inode)
            let hasItsName = OpenFile.MayBeOpenedAs(image.File.Path, disk)
            // After a block copy or commit it writes another file on purpose.
            where seen is null ? hasItsName || wasOpened : image.Numbers.Inode == seen
            where LeadsElsewhere(disk, image) && image.IsAlive
            orderby hasItsName descending, image.IsMarkedDeleted
            select new ReplacedImage(disk, image.File)).FirstOrDefault();
    }

    /// <summary>A backing file or an external data file that was deleted or replaced; null if there is none.</summary>
    /// <remarks>Other deleted files are routine, such as an ISO or the firmware after an update.</remarks>
    public ReplacedImage? BelowDisks()
    {
        var deleted = _open.FindAll(image => image.IsMarkedDeleted && LeadsElsewhere(image.Path, image));
        if (deleted.Count == 0)
            return null;
        var referred = _open.Select(image => ImageFiles.Of(image.File.Link))
            .SelectMany(files => files.Data.Append(files.Backing)).Select(Path.GetFileName).ToHashSet();
        return deleted.Where(image => referred.Contains(Path.GetFileName(image.Path)) && image.IsAlive)
            .Select(image => new ReplacedImage(image.Path, image.File)).FirstOrDefault();
    }

    private IEnumerable<Image> OpenAt(string path) =>
        NumbersAt(path) is { } named ? _open.Where(image => image.Numbers.Inode == named.Inode) : [];

    private IEnumerable<string> DataFiles() =>
        from image in _open
        where image.IsWritten
        from name in ImageFiles.Of(image.File.Link).Data
        select Path.GetFullPath(name, Path.GetDirectoryName(image.Path)!);

    private bool LeadsElsewhere(string path, Image image)
    {
        if (NumbersAt(path) is { } named)
            return named.Device is null && named.Inode != image.Numbers.Inode;
        if (Marshal.GetLastPInvokeError() != LibC.ENoEnt)
            return false;

        // The path is also missing while its share is not mounted, and the file is then intact.
        return image.IsMarkedDeleted || DirectoryOf(path)?.FileSystem == image.Numbers.FileSystem;
    }

    private FileNumbers? DirectoryOf(string path) =>
        Path.GetDirectoryName(path) is { } parent ? NumbersAt(parent) ?? DirectoryOf(parent) : null;

    private FileNumbers? NumbersAt(string path) => FileNumbers.Of(QemuDisks.AsOpenedBy(process.Id, path));
}
