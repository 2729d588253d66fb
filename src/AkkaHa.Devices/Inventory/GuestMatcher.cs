using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Inventory;

/// <summary>
/// Matches QEMU processes to resources by their fingerprints. It touches no file on a storage, because a hung storage
/// would block the caller.
/// </summary>
/// <remarks>
/// Detection is best effort. It misses a network disk that is hot-plugged or named in a -readconfig file, an NBD
/// socket spelled differently, and a disk reached through a second server name or mount; the UUID or name must match
/// then. Equal paths count as one disk, even in a container that has another file there.
/// </remarks>
internal sealed class GuestMatcher
{
    private readonly Dictionary<Guid, GuestTraits> _byUuid = [];
    private readonly Dictionary<ResourceId, GuestTraits> _byId = [];
    private readonly Dictionary<KnownProcess, GuestTraits> _byProcess = [];
    private readonly Dictionary<KnownProcess, GuestTraits> _removed = [];

    public GuestMatcher(IEnumerable<GuestTraits> guests)
    {
        foreach (var guest in guests)
        {
            foreach (var process in guest.Processes)
                (guest.IsRemoved ? _removed : _byProcess)[process] = guest;
            if (guest.IsRemoved)
                continue;
            _byId[guest.Id] = guest;
            _byUuid[guest.Uuid] = guest;
        }
    }

    public static GuestMatcher Empty { get; } = new([]);

    public bool IsEmpty => _byId.Count == 0 && _removed.Count == 0;

    /// <summary>
    /// The guest that a process runs, matched by UUID, an earlier match, name, or a disk that it was started with. Null
    /// if none matches or the process is not QEMU.
    /// </summary>
    public GuestTraits? Of(HostProcess process) =>
        Match(process) is { } guest && !Platforms.IsLeftToDriver(guest, process.CommandLine) ? guest : null;

    /// <summary>Whether HA manages a resource.</summary>
    public bool Has(ResourceId? id) => id is { } known && _byId.ContainsKey(known);

    private GuestTraits? Match(HostProcess process)
    {
        var (pid, commandLine) = (process.Id, process.CommandLine);
        // A killed process no longer shows its program, but may still write.
        if (IsEmpty || commandLine.IsMissing || !(process.IsQemu || WasRecognized(pid)) || process.IsOfAnotherMachine)
            return null;
        if (commandLine.Uuid is { } uuid && _byUuid.TryGetValue(uuid, out var twin))
            return twin;
        if (EarlierMatch(_byProcess, pid) is { } same)
            return same;
        // A backing file, which many guests read, identifies none of them.
        var written = process.WrittenFiles().Select(file => file.Path).ToHashSet(StringComparer.Ordinal);
        var name = commandLine.IsNameAlone ? PidFileIn(written) : commandLine.GuestName;
        // Other clusters and labs have a vm-101 too. A different UUID makes it another guest, unless it writes the same
        // disk.
        var matchesByName = commandLine.Uuid is null && process.IsOfThisHost;
        if (matchesByName && ResourceId.TryParse(name.Replace('-', ':'), out var id)
            && _byId.TryGetValue(id, out var named))
            return named;
        // After a migration, the command line also has any disk that was attached for a repair. The guest's own disks
        // come first.
        int Rank(GuestTraits guest) =>
            name == VmDefinition.NameOf(guest.Id) ? -1 : commandLine.PositionOf(guest.Disks.Concat(guest.Aliases));
        return _byId.Values.Where(process.Disks.BootedWith(written)).MinBy(Rank) ?? EarlierMatch(_removed, pid);
    }

    private static GuestTraits? EarlierMatch(Dictionary<KnownProcess, GuestTraits> matches, int pid) =>
        matches.Count > 0 && KnownProcess.Of(pid) is { } process ? matches.GetValueOrDefault(process) : null;

    public bool WasRecognized(int pid) =>
        _byProcess.Keys.Concat(_removed.Keys).Any(process => process.Id == pid && process.Exists());

    // A guest that HA started keeps its pidfile open, and the file is named after the guest.
    private static string PidFileIn(IEnumerable<string> written) => Path.GetFileNameWithoutExtension(
        written.FirstOrDefault(file => file.EndsWith(".pid", StringComparison.Ordinal))) ?? "";
}
