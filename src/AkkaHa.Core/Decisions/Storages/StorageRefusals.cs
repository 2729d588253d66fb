using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Storages;

/// <summary>Refuses HA for a guest whose disks are on unknown or unshared storages.</summary>
internal static class StorageRefusals
{
    /// <summary>The refusal with its remedy, if any. A storage that is merely down is no reason.</summary>
    public static string? Of(ResourceDefinition definition, Observations seen)
    {
        var known = new SortedDictionary<string, bool>(StringComparer.Ordinal);
        foreach (var report in seen.Reports.Values)
        {
            foreach (var (name, status) in report.Storages)
                known[name] = known.GetValueOrDefault(name, true) && status.IsShared;
        }

        // If no node monitors a storage, there is nothing to check against.
        if (known.Count == 0)
            return null;
        var shared = known.Where(s => s.Value).Select(s => s.Key).ToList();
        foreach (var disk in definition.Disks)
        {
            if (!known.TryGetValue(disk.Storage, out var isShared))
                return $"{definition.Id}: no node has a storage {disk.Storage}; expected one of {string.Join(", ", known.Keys)}.";
            if (!isShared)
            {
                return $"{definition.Id}: its disk {disk.Path} is on storage {disk.Storage}, which is not shared, "
                    + "so no other node could start it. "
                    + (shared.Count > 0
                        ? $"Move the disk to a shared storage ({string.Join(", ", shared)})"
                        : "Move the disk to a shared storage and add that storage to akkaha.storage")
                    + $", or, if every node sees the same content there, set akkaha.storage.{disk.Storage}.shared = on where its type allows it.";
            }
        }

        return null;
    }

    /// <summary>
    /// Why a running guest cannot be adopted; null if other nodes can reach all its disks. A node with no configured
    /// storages treats every disk as shared.
    /// </summary>
    public static string? OfRunning(
        IEnumerable<(string Path, string? Storage, bool IsShared)> disks, IReadOnlyCollection<string> storages) =>
        storages.Count == 0 ? null : (
        from disk in disks
        where !disk.IsShared
        select disk.Storage is null
            ? $"Its disk {disk.Path} is not on a storage configured on this node ({string.Join(", ", storages)}). "
                + "Add its storage to akkaha.storage, or move the disk."
            : $"Its disk {disk.Path} is on storage {disk.Storage}, which is not shared. "
                + "Move the disk to a shared storage first.").FirstOrDefault();
}
