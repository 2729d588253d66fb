using System.Collections.Concurrent;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt.Operations;

/// <summary>
/// Marks the guests whose last run ended with a save on this host. Only their saved memory is known to match their
/// disks. A lost mark refuses a restore, and never permits one.
/// </summary>
internal sealed class SavedMemory
{
    private const string Suffix = ".saved";

    private readonly LibvirtSettings _settings;
    private readonly ConcurrentDictionary<Guid, string> _marks = new();

    public SavedMemory(LibvirtSettings settings)
    {
        _settings = settings;
        var marks = new[] { settings.StateDirectory, settings.RunDirectory }.Where(Directory.Exists)
            .SelectMany(directory => Directory.GetFiles(directory, "*" + Suffix));
        foreach (var mark in marks)
        {
            if (Guid.TryParse(Path.GetFileNameWithoutExtension(mark), out var uuid))
                _marks[uuid] = mark;
        }
    }

    public IEnumerable<Guid> Guests => _marks.Keys;

    public bool IsCurrent(Guid uuid) => _marks.ContainsKey(uuid);

    /// <param name="uuid">The guest.</param>
    /// <param name="isFollowed">
    /// Whether its definition shows that it has been on another node. Otherwise the mark must end with this boot.
    /// </param>
    public void Note(Guid uuid, bool isFollowed)
    {
        var directory = isFollowed ? _settings.StateDirectory : _settings.RunDirectory;
        var mark = Path.Combine(directory, uuid + Suffix);
        if (_marks.TryAdd(uuid, mark))
            Try(() => AtomicFile.Write(mark, [], FileStyle.GuestState));
    }

    public void Forget(Guid uuid)
    {
        if (_marks.TryRemove(uuid, out var mark))
            Try(() => File.Delete(mark));
    }

    // If it fails, this daemon still knows. The next one also asks libvirt before it lets a guest wait.
    private static void Try(Action change) => BestEffort.Try(change);
}
