using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>
/// A file in the run directory that a later daemon of the same boot must find. If <c>copy</c> is given, it has a copy
/// in the <see cref="BootDirectory"/>, which service managers do not empty.
/// </summary>
internal sealed class BootFile(string name, string runDirectory, (string Directory, TimeProvider Time)? copy)
{
    private volatile string _text = "";

    /// <summary>Its path in the run directory.</summary>
    public string Path => System.IO.Path.Combine(runDirectory, name);

    /// <summary>The path of the previous daemon's file, or else of its copy; null if it left neither.</summary>
    public string? InheritedPath =>
        ((string?[])[runDirectory, copy?.Directory]).OfType<string>()
            .Select(directory => System.IO.Path.Combine(directory, name))
            .FirstOrDefault(file => new FileInfo(file) is { Exists: true, Length: > 0 });

    private CopyRounds<bool> Copies =>
        LazyInitializer.EnsureInitialized(ref field, () => new("the copy of " + name, Copy, copy!.Value.Time));

    /// <summary>Replaces the file atomically. The copy is written in the background.</summary>
    /// <exception cref="IOException">It cannot be written; it is left empty.</exception>
    public void Write(string text)
    {
        _text = text;
        if (copy is not null)
            _ = Copies.UpdateAsync();
        Directory.CreateDirectory(runDirectory);
        try
        {
            AtomicFile.Write(Path, text);
        }
        catch (IOException)
        {
            // The old text would look current. An empty file needs no space, and shows readers that it is stale.
            File.WriteAllBytes(Path, []);
            throw;
        }
    }

    // After a failure, the next write retries.
    private bool Copy() =>
        BestEffort.Try(() => AtomicFile.Write(System.IO.Path.Combine(copy!.Value.Directory, name), _text));
}
