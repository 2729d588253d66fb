using System.Runtime.CompilerServices;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Core.Model;

/// <summary>A guest's disk as it is defined, with its identity.</summary>
internal sealed record DiskUse(DiskDefinition Disk, DiskIdentity Identity)
{
    // Cached, because each new definition is compared with all others.
    private static readonly ConditionalWeakTable<ResourceDefinition, DiskUse[]> _cache = [];

    /// <summary>A guest's defined disks, firmware variables and disks in its extra arguments.</summary>
    public static IReadOnlyList<DiskUse> Of(ResourceDefinition definition) => _cache.GetValue(definition, Find);

    /// <summary>The disks that one name stands for.</summary>
    public static IEnumerable<DiskUse> Of(DiskDefinition disk) =>
        DiskNames.Read(disk.Storage, disk.Path).Select(identity => new DiskUse(disk, identity));

    /// <summary>The disks that a QEMU process writes. The command line includes the program name.</summary>
    public static IEnumerable<DiskIdentity> WrittenBy(IReadOnlyList<string> commandLine) =>
        BlockOptions.Written([.. commandLine.Skip(1)]).Select(use => use.Identity);

    /// <summary>The disks that these arguments make QEMU write, named as in a definition.</summary>
    public static IEnumerable<string> WrittenNames(IReadOnlyList<string> arguments) =>
        BlockOptions.Written(arguments).Select(use => use.Identity.Path ?? use.Disk.Path).Distinct();

    /// <summary>A guest's disks, without the read-only ones in its extra arguments.</summary>
    public static IReadOnlyList<DiskDefinition> Written(ResourceDefinition definition) =>
        [.. definition.AllDisks, .. WrittenNames(definition.Hardware.ExtraArguments).Select(name => new DiskDefinition("", name))];

    /// <summary>The files and devices in which a guest's writes are kept, each by its plain path.</summary>
    internal static IEnumerable<DiskDefinition> WrittenFiles(ResourceDefinition definition) =>
        from disk in Written(definition)
        where !disk.IsTemporary && DeviceOptions.Value(disk.Options, "readonly") != "on"
        from use in Of(disk)
        where use.Identity is { Path: not null, IsBelow: false }
        select disk with { Path = use.Identity.Path! };

    /// <summary>A guest's disks, and the identities that they resolve to on a node.</summary>
    public static IEnumerable<DiskUse> Of(ResourceDefinition definition, DiskSights seen)
    {
        foreach (var use in Of(definition))
        {
            yield return use;
            // A node reports all names of a disk, including the one that it was asked about.
            foreach (var real in seen.Behind(use))
            {
                if (real.Key != use.Identity.Key)
                    yield return use with { Identity = real };
            }
        }
    }

    private static DiskUse[] Find(ResourceDefinition definition) =>
        [.. definition.AllDisks.Concat(BlockOptions.Drives(definition.Hardware.ExtraArguments)).SelectMany(Of)];
}
