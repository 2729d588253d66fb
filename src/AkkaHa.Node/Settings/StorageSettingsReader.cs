using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Node.Settings;

/// <summary>Reads <c>akkaha.storage</c> and <c>akkaha.storage-probe</c>.</summary>
internal static class StorageSettingsReader
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    public static ImmutableSortedDictionary<string, StorageSettings> Storages(Section root, ImmutableSortedSet<NodeName> nodes)
    {
        var sections = root.Children("storage").ToDictionary(s => s.Key, s => s.Value, StringComparer.Ordinal);
        var storages = sections.ToImmutableSortedDictionary(
            s => s.Key, s => Configured(s.Key, s.Value), StringComparer.Ordinal);
        foreach (var (name, storage) in storages)
        {
            if (storage.Definition.RecordsIn is { } keeper
                && RecordsProblem(storage, storages.GetValueOrDefault(keeper), nodes) is { } problem)
                throw sections[name].Wrong(
                    "records-in",
                    $"is '{keeper}', {problem}; expected a shared storage with files (nfs, glusterfs, cifs, cephfs, dir) "
                    + $"or a Ceph pool that all nodes with '{name}' have");
        }

        return storages;

        StorageSettings Configured(string name, Section section) =>
            new(Storage(name, section), section.Has("nodes") ? Nodes(section, nodes) : []);
    }

    /// <summary>A platform's storage; null if only nodes without AkkaHa have it.</summary>
    public static StorageSettings? Followed(string name, Section section, ImmutableSortedSet<NodeName> nodes)
    {
        var named = section.Has("nodes") ? section.Texts("nodes") : [];
        ImmutableSortedSet<NodeName> own = [.. nodes.Where(node => named.Contains(node.Value))];
        return own.IsEmpty && !named.IsEmpty ? null : new(Storage(name, section), own) { IsFollowed = true };
    }

    private static string? RecordsProblem(StorageSettings storage, StorageSettings? keeper, ImmutableSortedSet<NodeName> nodes) =>
        storage.Definition.HasFiles ? "but this storage keeps its own owner records"
        : keeper is null ? "which is not a configured storage"
        : !keeper.Definition.KeepsRecords ? "which is not shared file storage"
        : nodes.Any(n => storage.IsOn(n) && !keeper.IsOn(n)) ? "which is not available on all of this storage's nodes"
        : null;

    public static string? HeartbeatDisk(Section fencing) => fencing.Text("heartbeat-disk") switch
    {
        "none" => null,
        var path when path.StartsWith("/dev/", StringComparison.Ordinal) => path,
        var other => throw fencing.Wrong(
            "heartbeat-disk", $"is '{other}'; expected none, or a device below /dev that is the same on every node"),
    };

    public static ProbeSettings Probing(Section section)
    {
        TimeSpan Of(string key) => section.Duration(key, TimeSpan.FromMilliseconds(50), Hour);
        return new ProbeSettings
        {
            Interval = Of("interval"),
            Deadline = Of("deadline"),
            Rise = section.Number("rise", 1, 1000),
            Fall = section.Number("fall", 1, 1000),
            FailAfter = Of("fail-after"),
            ReturnGrace = Of("return-grace"),
            WarnPercent = section.Number("warn-percent", 1, 100),
        };
    }

    private static StorageDefinition Storage(string name, Section section)
    {
        // A disk is written as STORAGE:PATH on the command line.
        if (name.Contains(':', StringComparison.Ordinal))
            throw section.Wrong("type", $"belongs to the storage '{name}', whose name has a ':'; expected a name without one");
        var type = Enum.Parse<StorageType>(
            section.Choice("type", [.. Enum.GetNames<StorageType>().Select(t => t.ToLowerInvariant())]), ignoreCase: true);
        var ceph = type == StorageType.Rbd ? StorageLoginReader.Ceph(section) : null;
        var iscsi = type == StorageType.Iscsi ? StorageLoginReader.Iscsi(section) : null;
        var path = iscsi?.Url
            ?? (ceph is null || section.Has("path") ? section.Text("path") : $"/dev/rbd/{ceph.PoolSpec}");
        if (iscsi is null && !Path.IsPathFullyQualified(path))
            throw section.Wrong("path", $"is '{path}'; expected an absolute path, the same on every node");
        try
        {
            var definition = StorageDefinition.Create(name, type, path, section.Has("shared") ? section.Flag("shared") : null);
            definition = definition with { Ceph = ceph, Iscsi = iscsi };
            if (ceph is not null)
                definition = definition with { Fences = !section.Has("fence") || section.Flag("fence") };
            if (definition.HasFiles && section.Has("image-locks"))
                definition = definition with { ForcesImageLocks = section.Choice("image-locks", ["auto", "always"]) == "always" };
            if (type == StorageType.Cephfs)
                definition = definition with { CephfsLogin = StorageLoginReader.CephLogin(section, pool: "") };
            if ((definition.HasFiles || type == StorageType.Rbd) && section.Has("release-locks"))
                definition = definition with { ReleasesLocks = section.Flag("release-locks") };
            if (section.Has("mount-point"))
                definition = definition with { MountPoint = section.Text("mount-point") };
            if (section.Has("records-in"))
                definition = definition with { RecordsIn = section.Text("records-in") };
            return definition;
        }
        catch (ArgumentException e)
        {
            throw section.Wrong(
                "shared",
                $"conflicts with the type: {e.Message.Split(" (Parameter", StringSplitOptions.None)[0].TrimEnd('.')}");
        }
    }

    private static ImmutableSortedSet<NodeName> Nodes(Section section, ImmutableSortedSet<NodeName> known)
    {
        var names = section.Texts("nodes");
        var unknown = names.FirstOrDefault(n => !NodeName.IsValid(n) || !known.Contains(new NodeName(n)));
        return unknown is null
            ? [.. names.Select(n => new NodeName(n))]
            : throw section.Wrong(
                "nodes", $"names {unknown}, which is not in akkaha.nodes ({string.Join(", ", known)})");
    }
}
