using System.Collections.Concurrent;
using System.Collections.Immutable;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;

namespace AkkaHa.Devices.Host.Unmanaged;

/// <summary>
/// The other paths of guests' disks on this node. The kernel reports an open file with all symlinks resolved, and that
/// path may be a hard link, a bind mount or a loop device. Finding aliases touches the storage, which may hang. It is
/// therefore done beforehand, and <see cref="GuestMatcher"/> only compares paths.
/// </summary>
internal sealed class DiskAliases(IHostDisks host)
{
    private readonly ConcurrentDictionary<string, ImmutableArray<string>> _aliases = new(StringComparer.Ordinal);

    public GuestTraits WithAliases(GuestTraits guest) =>
        guest with { Aliases = [.. guest.Disks.SelectMany(disk => _aliases.GetValueOrDefault(disk, []))] };

    /// <summary>Restores the previous daemon's aliases, which apply until the disks are scanned.</summary>
    public void Restore(IEnumerable<GuestTraits> guests)
    {
        foreach (var guest in guests.Where(guest => guest.Aliases.Count > 0 && guest.Disks.Count > 0))
            _aliases[guest.Disks[0]] = [.. guest.Aliases];
    }

    /// <summary>Scans disks for aliases. A disk that does not respond in time keeps its known aliases.</summary>
    /// <returns>Whether any alias has changed.</returns>
    public async Task<bool> ScanAsync(IEnumerable<VmDisk> disks, OpenFileTable files)
    {
        var isNew = false;
        foreach (var (disk, aliases) in await host.AliasesAsync(disks, files).ConfigureAwait(false))
        {
            isNew |= !aliases.SequenceEqual(_aliases.GetValueOrDefault(disk, []));
            if (aliases.IsEmpty)
                _aliases.TryRemove(disk, out _);
            else
                _aliases[disk] = aliases;
        }

        return isNew;
    }
}
