using System.Collections.ObjectModel;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.ByHand;

/// <summary>By what a copy of a guest is recognized, whoever started it and under whatever name.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Uuid">Its identity.</param>
/// <param name="Disks">The files and devices that it writes, as its definition names them.</param>
public sealed record GuestTraits(ResourceId Id, Guid Uuid, IReadOnlyList<string> Disks)
{
    /// <summary>All its disks, also those that it only reads.</summary>
    public IReadOnlyList<string> AllDisks { get => field ?? Disks; init; }

    /// <summary>The name of its driver; null for the node's default driver.</summary>
    public string? Driver { get; init; }

    /// <summary>Other paths of the disks that it writes on this node.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>The processes on this node that were once recognized as it. They stay so, whatever they write by now: after a live snapshot that is another file.</summary>
    public IReadOnlyList<KnownProcess> Processes { get; init; } = [];

    /// <summary>Those of them that neither HA, nor libvirt, nor the guest's command runs. Whatever has started one may start it again when it is killed.</summary>
    public IReadOnlyList<KnownProcess> MayRespawn { get; init; } = [];

    /// <summary>Its files on mounted shares that were written on this node, until the share has answered after the writer's end.</summary>
    public IReadOnlyList<string> WrittenOnShares { get; init; } = [];

    /// <summary>For each of those files the address of the server that it was written to, where that is known.</summary>
    internal IReadOnlyDictionary<string, string?> ShareServers { get; init; } = ReadOnlyDictionary<string, string?>.Empty;

    /// <summary>The TCP ports that its last copy on this node has called after it had closed one of <see cref="Disks"/>: that disk may have been moved there.</summary>
    internal IReadOnlyList<int> MovedToPorts { get; init; } = [];

    /// <summary>Whether it is HA's no more. Only the processes that it had then are copies of it: its UUID and its disks are free for others.</summary>
    internal bool IsRemoved { get; init; }

    /// <summary>Every path by which a process of this node may have a disk open that the guest writes.</summary>
    internal IEnumerable<string> Paths() => Disks.Select(TraitBook.Resolved).Concat(Aliases);

    /// <summary>What its definition tells.</summary>
    public static GuestTraits Of(VmDefinition definition)
    {
        string[] others = [.. new[] { definition.Firmware?.Variables }.OfType<string>(), .. DiskUse.WrittenNames(definition.ExtraArguments)];
        return new(definition.Id, definition.Uuid, [.. definition.Disks.Where(disk => disk.IsWritten).Select(PathOf), .. others])
        {
            AllDisks = [.. definition.Disks.Select(PathOf), .. others],
            Driver = definition.Driver?.Name,
        };
    }

    // QEMU takes file:/path for /path, and the kernel tells only the latter of an open file.
    private static string PathOf(VmDisk disk) => disk.Path.Split(':', 2) is ["file" or "host_device", ['/', ..] path] ? "/" + path.TrimStart('/') : disk.Path;
}

/// <summary>One process, also when its number is used again.</summary>
/// <param name="Id">Its number.</param>
/// <param name="StartTicks">When it began.</param>
public readonly record struct KnownProcess(int Id, long StartTicks)
{
    /// <summary>The process that has a number now; null if none has.</summary>
    internal static KnownProcess? Of(int id) => ProcessStat.Read(id) is { } process ? new KnownProcess(id, process.StartTicks) : null;
}

/// <summary>Finds copies of guests that it did not start, once it knows how guests are recognized.</summary>
public interface ICopyFinder
{
    /// <summary>Tells what all resources are recognized by; replaces what was told before.</summary>
    void Know(IEnumerable<GuestTraits> guests);

    /// <summary>Tells of resources from a list that may be old, so none is forgotten for it.</summary>
    /// <returns>Whether others are known that it lacks.</returns>
    bool KnowAlso(IReadOnlyList<GuestTraits> guests) => false;

    /// <summary>Whether it was told of any.</summary>
    bool KnowsGuests => false;

    /// <summary>Kills a process that was listed as the <see cref="RunningGuest.SecondCopy"/> of a guest.</summary>
    void EndSecondCopy(int processId)
    {
    }
}
