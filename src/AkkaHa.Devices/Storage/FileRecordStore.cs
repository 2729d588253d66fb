using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Storage;

/// <summary>Keeps each owner record in a file under <c>.akkaha</c>, and updates it under a file lock.</summary>
internal sealed class FileRecordStore(StorageDefinition storage) : IRecordStore
{
    public IDisposable? Enter() => ShareOwner.ForRecords(storage.Path);

    public string Describe(string name) => PathOf(name);

    public string? Read(string name)
    {
        try
        {
            return File.ReadAllText(PathOf(name));
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    public bool TryUpdate(string name, Func<string?, string?> update)
    {
        if (Mounts.Problem(storage) is { } problem)
            throw new IOException(problem);
        if (!Directory.Exists(storage.Path))
            throw new IOException($"{storage.Path} is not there; is the storage mounted?");
        var path = PathOf(name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        using var guard = LockFile.TryTake(path + ".lock");
        if (guard is null)
            return false;
        var found = Read(name);
        if (update(found) is not { } text)
            return true;
        try
        {
            DurableFile.Replace(path, text);
        }
        catch (IOException) when (found is not null)
        {
            // A full storage must not keep the guests of a dead node from their disks.
            DurableFile.Overwrite(path, text);
        }

        if (Read(name)?.TrimEnd('\n') != text.TrimEnd('\n'))
            throw new IOException("what is read back is not what was written");
        return true;
    }

    private string PathOf(string name) => Path.Combine(storage.Path, ".akkaha", name + ".owner");
}
