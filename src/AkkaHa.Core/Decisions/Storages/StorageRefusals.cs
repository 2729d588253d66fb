using AkkaHa.Core.Model;
using AkkaHa.Core.State;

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

        // Without any storage, only the inspection of the disks can tell which of them are local.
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
    /// Refuses a new disk that would bind the guest to one host. What a platform has already done is always recorded.
    /// </summary>
    public static string? OfBinding(ResourceDefinition definition, ResourceRecord? before, DiskSights inspected)
    {
        if (inspected.Bindings.IsEmpty || before is { Removed: false, Definition.Driver.IsFollowed: true })
            return null;
        var known = before is { Removed: false } ? DiskUse.WrittenFiles(before.Definition) : [];
        return DiskUse.WrittenFiles(definition).Select(disk => disk.Path).Except(known.Select(disk => disk.Path))
            .Where(inspected.Bindings.ContainsKey)
            .Select(path => $"{definition.Id} could not fail over. {inspected.Bindings[path]}").FirstOrDefault();
    }

    /// <summary>Why a running guest cannot be adopted; null if other nodes can reach all its disks.</summary>
    public static string? OfRunning(
        IEnumerable<(string Path, string? Storage, bool IsShared)> disks, IReadOnlyCollection<string> storages) => (
        from disk in disks
        where !disk.IsShared
        select disk.Storage is null
            ? $"Its disk {disk.Path} is not on a storage configured on this node "
                + $"({string.Join(", ", storages.DefaultIfEmpty("it has none"))}). Move the disk to one. If all nodes "
                + "already share it, run 'akkaha config edit' and add its storage to akkaha.storage."
            : $"Its disk {disk.Path} is on storage {disk.Storage}, which is not shared. "
                + "Move the disk to a shared storage first.").FirstOrDefault();
}
