using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Host;

/// <summary>A file of the run directory that a later daemon of the same boot must find. It has a copy in the <see cref="BootFolder"/>.</summary>
/// <param name="name">Its name in both.</param>
/// <param name="runDirectory">The run directory of the node's guests.</param>
/// <param name="copy">A folder of this boot that service managers do not empty, and the clock; null where no copy is kept.</param>
internal sealed class BootFile(string name, string runDirectory, (string Folder, TimeProvider Time)? copy)
{
    private volatile string _text = "";

    /// <summary>Where it is in the run directory.</summary>
    public string Path => System.IO.Path.Combine(runDirectory, name);

    /// <summary>Where the daemon before has left it, also if the run directory was emptied; null where it has left none.</summary>
    public string? Left =>
        ((string?[])[runDirectory, copy?.Folder]).OfType<string>().Select(folder => System.IO.Path.Combine(folder, name)).FirstOrDefault(file => new FileInfo(file) is { Exists: true, Length: > 0 });

    private CopyRounds<bool> Copies => LazyInitializer.EnsureInitialized(ref field, () => new("the copy of " + name, Copy, copy!.Value.Time));

    /// <summary>Replaces it as a whole. The copy follows when its disk answers.</summary>
    /// <exception cref="IOException">It cannot be written; it is left empty.</exception>
    public void Write(string text)
    {
        _text = text;
        if (copy is not null)
            _ = Copies.UpdateAsync();
        Directory.CreateDirectory(runDirectory);
        try
        {
            WholeFile.Write(Path, text);
        }
        catch (IOException)
        {
            // The old text would pass for the newest. An empty file needs no room, and tells its reader that it is behind.
            File.WriteAllBytes(Path, []);
            throw;
        }
    }

    private bool Copy()
    {
        try
        {
            WholeFile.Write(System.IO.Path.Combine(copy!.Value.Folder, name), _text);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next change tries it again.
            return false;
        }
    }
}
