using System.Text;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Storage;

/// <summary>Keeps each owner record in a file under <c>.akkaha</c>.</summary>
/// <remarks>
/// An update creates a draft, deletes all other drafts of the record, reads the record, and renames its draft over it.
/// Of two overlapping updates, one therefore either reads the other's result or loses its draft and starts again.
/// That takes no lock, which an NFS server would keep for a dead node. Other network file systems get a
/// <see cref="LockedRecordFile"/>.
/// </remarks>
internal sealed class FileRecordStore(StorageDefinition storage) : IRecordStore
{
    private const int Exists = 17;
    private const int StaleHandle = 116;

    private readonly string _drafts = Path.GetFullPath(Path.Combine(storage.Path, ".akkaha", "drafts"));

    private volatile bool _isLocked;

    public bool WaitsForDeadClients => _isLocked;

    public IDisposable? Enter() => ShareOwner.ForRecords(storage.Path);

    public string Describe(string name) => PathOf(name);

    public string? Read(string name)
    {
        try
        {
            if (LockedFile(name) is { } locked)
                return locked.Read();
            SharedFile.RevalidateName(PathOf(name));
            using var reader = new StreamReader(new FileStream(SharedFile.Open(PathOf(name)), FileAccess.Read));
            return reader.ReadToEnd();
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    public bool TryUpdate(string name, Func<string?, string?> update)
    {
        if (storage.MountProblem() is { } problem)
            throw new IOException(problem);
        if (!Directory.Exists(storage.Path))
            throw new IOException($"{storage.Path} does not exist; is the storage mounted?");
        try
        {
            if (LockedFile(name) is { } locked)
                return locked.TryUpdate(update);
            Replace(name, update);
        }
        catch (IOException e) when (e is FileNotFoundException or { HResult: StaleHandle or Exists })
        {
            return false;
        }
        catch (IOException e) when (e.HResult is LibC.ENoSpc or LibC.EDQuot && Read(name) is not null)
        {
            return TryOverwrite(name, update);
        }

        return true;
    }

    public IEnumerable<string> Names()
    {
        var records = Path.Combine(storage.Path, ".akkaha");
        return Directory.Exists(records)
            ? Directory.GetFiles(records, "*.owner").Select(path => Path.GetFileNameWithoutExtension(path))
            : [];
    }

    public void Delete(string name) => BestEffort.Delete(PathOf(name));

    // The mount decides, and not the configured type: 'setup' defines every share as a directory.
    private LockedRecordFile? LockedFile(string name)
    {
        var type = Mounts.TypeAt(storage.Path);
        _isLocked = type is "fuse.glusterfs" or "ceph" or "fuse.ceph-fuse" or "cifs" or "smb3";
        return _isLocked ? new LockedRecordFile(PathOf(name), isOnGluster: type == "fuse.glusterfs") : null;
    }

    private void Replace(string name, Func<string?, string?> update)
    {
        var draft = Path.Combine(_drafts, $"{name}.{Path.GetRandomFileName()}");
        Directory.CreateDirectory(_drafts);
        SharedFile.Open(draft, LibC.OWriteOnly | LibC.OCreate).Dispose();
        try
        {
            foreach (var other in Directory.GetFiles(_drafts, $"{name}.*").Where(other => other != draft))
                File.Delete(other);
            if (update(Read(name)) is not { } text)
                return;
            SharedFile.Write(draft, 0, Encoding.UTF8.GetBytes(text));
            File.Move(draft, PathOf(name), overwrite: true);
            AtomicFile.SyncDirectoryOf(PathOf(name));
        }
        finally
        {
            File.Delete(draft);
        }
    }

    // A full storage must not keep the guests of a dead node from their disks. Without a draft, it takes a lock.
    private bool TryOverwrite(string name, Func<string?, string?> update)
    {
        using var file = SharedFile.Open(PathOf(name), LibC.OReadWrite | LibC.OSync);
        if (!FileLock.TryTake(file))
            return false;
        var found = new byte[RandomAccess.GetLength(file)];
        var length = RandomAccess.Read(file, found, 0);
        if (update(Encoding.UTF8.GetString(found, 0, length)) is { } text)
            RandomAccess.Write(file, Encoding.UTF8.GetBytes(text.PadRight(length, '\n')), 0);
        return true;
    }

    private string PathOf(string name) => Path.Combine(storage.Path, ".akkaha", name + ".owner");
}
