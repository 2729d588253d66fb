using AkkaHa.TestSupport;

namespace AkkaHa.Cli.Tests;

/// <summary>A private directory whose path is short enough for Unix sockets.</summary>
internal sealed class Scratch : IDisposable
{
    public string Folder { get; } = Directory.CreateTempSubdirectory("aha").FullName;

    public string File(string name, string text)
    {
        var path = Path.Combine(Folder, name);
        System.IO.File.WriteAllText(path, text);
        return path;
    }

    public void Dispose() => Directories.DeleteInUse(Folder);
}
