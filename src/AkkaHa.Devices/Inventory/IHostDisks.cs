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

    bool DropUnsentWrites(IReadOnlyList<GuestTraits> guests);

    bool HasQueuedWrites(GuestTraits guest);

    bool AreWritesOver(IReadOnlyList<GuestTraits> guests);
}
