using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Storage;

/// <summary>
/// Remembers across boots that this node has seen its marker in a shared directory. If the marker and all files are
/// gone later, the directory is an empty mount point.
/// </summary>
internal sealed class ShareMemory
{
    private readonly string _file;
    private readonly string _path;

    public ShareMemory(string dataDirectory, StorageDefinition storage)
    {
        (_file, _path) = (Path.Combine(dataDirectory, $"share-{Uri.EscapeDataString(storage.Name)}"), storage.Path);
        // A damaged note must not make an empty mount point pass for the storage.
        WasSeen = BestEffort.Read(() => File.Exists(_file) && (CheckedFile.ReadText(_file) ?? _path) == _path);
    }

    public bool WasSeen { get; private set; }

    public void Remember()
    {
        // Not awaited: a hung data disk must not fail the storage's probe.
        if (!WasSeen)
            _ = HintFile.WriteAsync(_file, _path);
        WasSeen = true;
    }
}
