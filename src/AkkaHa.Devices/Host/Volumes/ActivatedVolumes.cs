using System.Collections.Concurrent;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Host.Volumes;

/// <summary>
/// The volumes that AkkaHa has activated in this boot. Without a directory, the list is kept only in memory.
/// </summary>
internal sealed class ActivatedVolumes(string? directory)
{
    private readonly ConcurrentDictionary<string, bool> _known = new(StringComparer.Ordinal);

    public bool Contains(string volume) => _known.ContainsKey(volume) || File.Exists(FileOf(volume));

    public void Add(string volume)
    {
        _known[volume] = true;
        TryToChange(volume, file =>
        {
            Directory.CreateDirectory(directory!);
            File.WriteAllBytes(file, []);
        });
    }

    public void Remove(string volume)
    {
        _known.TryRemove(volume, out _);
        TryToChange(volume, File.Delete);
    }

    private string? FileOf(string volume) =>
        directory is null ? null : Path.Combine(directory, Uri.EscapeDataString(volume));

    private void TryToChange(string volume, Action<string> change)
    {
        // At worst, the next daemon leaves the volume active.
        if (FileOf(volume) is { } file)
            BestEffort.Try(() => change(file));
    }
}
