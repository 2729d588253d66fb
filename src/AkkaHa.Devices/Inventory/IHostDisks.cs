using System.Collections.Immutable;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Inventory;

/// <summary>What the kernel knows of guests' disks: a <see cref="HostDisks"/>, or its simulation.</summary>
internal interface IHostDisks
{
    IReadOnlyList<NetworkMount> Shares();

    bool IsImage(string disk);

    /// <summary>The other paths of each disk. One that does not respond in time is left out.</summary>
    Task<IEnumerable<KeyValuePair<string, ImmutableArray<string>>>> AliasesAsync(
        IEnumerable<VmDisk> disks, OpenFileTable files);

    Task<Dictionary<string, DiskOverlay>> OverlaysAsync(IEnumerable<string> disks, Predicate<string> isKnown);

    /// <summary>
    /// How long a process has had no answer for one of its network disks: the maximum if it is not connected, and null
    /// if it has no such disk or cannot be inspected.
    /// </summary>
    TimeSpan? StorageSilence(int pid);

    bool DropUnsentWrites(IReadOnlyList<GuestTraits> guests);

    bool HasQueuedWrites(GuestTraits guest);

    bool AreWritesOver(IReadOnlyList<GuestTraits> guests);
}
