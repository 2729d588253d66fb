using System.Collections.Immutable;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Host.Guard;

/// <summary>The starts at boot that the guard has refused for lack of the list. The daemon repeats them.</summary>
/// <param name="runDirectory">The node's run directory.</param>
internal sealed class DelayedStarts(string runDirectory)
{
    private const string Suffix = ".delayed";

    private readonly string _directory = new PendingStarts(runDirectory).DirectoryPath;

    /// <summary>The guests' UUIDs and names, in the order of their refusals.</summary>
    public ImmutableList<(Guid Uuid, string Name)> List() => Directory.Exists(_directory)
        ? [.. from file in Directory.GetFiles(_directory, "*" + Suffix)
              orderby File.GetLastWriteTimeUtc(file)
              select (Guid.Parse(Path.GetFileNameWithoutExtension(file)), File.ReadAllText(file))]
        : [];

    public void Add(Guid guest, string name)
    {
        Directory.CreateDirectory(_directory);
        AtomicFile.Write(FileOf(guest), name);
    }

    public void Remove(Guid guest) => File.Delete(FileOf(guest));

    private string FileOf(Guid guest) => Path.Combine(_directory, guest + Suffix);
}
