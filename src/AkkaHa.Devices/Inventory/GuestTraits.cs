using System.Collections.ObjectModel;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Inventory;

/// <summary>A guest's fingerprint: what identifies an instance of it, whoever started it under any name.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Uuid">Its identity.</param>
/// <param name="Disks">The files and devices that it writes, as its definition names them.</param>
internal sealed record GuestTraits(ResourceId Id, Guid Uuid, IReadOnlyList<string> Disks)
{
    /// <summary>All its disks, including read-only ones.</summary>
    public IReadOnlyList<string> AllDisks { get => field ?? Disks; init; }

    /// <summary>The name of its driver; null for the node's default driver.</summary>
    public string? Driver { get; init; }

    /// <summary>Other paths of the disks that it writes on this node.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>
    /// The processes on this node that were once matched to it. They stay matched whatever they write later, because a
    /// live snapshot switches to another file.
    /// </summary>
    public IReadOnlyList<KnownProcess> Processes { get; init; } = [];

    /// <summary>
    /// Those of its processes that are not run by HA, libvirt or the guest's command. Whatever started one may restart
    /// it after a kill.
    /// </summary>
    public IReadOnlyList<KnownProcess> MayRespawn { get; init; } = [];

    /// <summary>
    /// Its files on mounted shares that this node has written. A file stays listed until the share responds after the
    /// writer has exited.
    /// </summary>
    public IReadOnlyList<string> WrittenOnShares { get; init; } = [];

    /// <summary>The address of the server to which each of those files was written, if known.</summary>
    internal IReadOnlyDictionary<string, string?> ShareServers { get; init; } = ReadOnlyDictionary<string, string?>.Empty;

    /// <summary>
    /// The TCP ports that its last instance on this node connected to after closing one of <see cref="Disks"/>. That
    /// disk may have been moved there.
    /// </summary>
    internal IReadOnlyList<int> MovedToPorts { get; init; } = [];

    /// <summary>
    /// Whether it was removed from HA. Only the processes that it had at that time still match: its UUID and disks are
    /// free for other guests.
    /// </summary>
    internal bool IsRemoved { get; init; }

    /// <summary>Every path by which a process on this node may have opened one of its writable disks.</summary>
    internal IEnumerable<string> Paths() => Disks.Select(OpenFile.Resolved).Concat(Aliases);

    /// <summary>Derives the fingerprint from a definition.</summary>
    public static GuestTraits Of(VmDefinition definition)
    {
        string[] others =
        [
            .. new[] { definition.Firmware?.Variables }.OfType<string>(),
            .. DiskUse.WrittenNames(definition.ExtraArguments),
            .. definition.Driver?.Platform?.BlockDevices.Split('\n', StringSplitOptions.RemoveEmptyEntries) ?? [],
        ];
        return new(
            definition.Id, definition.Uuid, [.. definition.Disks.Where(disk => disk.IsWritten).Select(PathOf), .. others])
        {
            AllDisks = [.. definition.Disks.Select(PathOf), .. others],
            Driver = definition.Driver?.Name,
        };
    }

    // QEMU treats file:/path as /path, and the kernel reports only the latter for an open file.
    private static string PathOf(VmDisk disk) =>
        disk.Path.Split(':', 2) is ["file" or "host_device", ['/', ..] path] ? "/" + path.TrimStart('/') : disk.Path;
}

/// <summary>Identifies a process even after its PID is reused.</summary>
/// <param name="Id">Its PID.</param>
/// <param name="StartTicks">When it started.</param>
internal readonly record struct KnownProcess(int Id, long StartTicks)
{
    /// <summary>The process that has this PID now; null if there is none.</summary>
    internal static KnownProcess? Of(int id) =>
        ProcessStat.Read(id) is { } process ? new KnownProcess(id, process.StartTicks) : null;

    internal bool Exists() => Of(Id) == this;
}

/// <summary>Finds instances of guests that it did not start, by their fingerprints.</summary>
internal interface ICopyFinder
{
    /// <summary>Registers the fingerprints of all resources, replacing the previous ones.</summary>
    void Know(IEnumerable<GuestTraits> guests);

    /// <summary>Registers fingerprints from a list that may be outdated, and keeps those that it lacks.</summary>
    /// <returns>Whether any registered guest is missing from the list.</returns>
    bool KnowAlso(IReadOnlyList<GuestTraits> guests) => false;

    /// <summary>Whether any fingerprint is registered.</summary>
    bool KnowsGuests => false;

    /// <summary>Kills a process that was listed as the <see cref="RunningGuest.SecondCopy"/> of a guest.</summary>
    void EndSecondCopy(int processId)
    {
    }
}
