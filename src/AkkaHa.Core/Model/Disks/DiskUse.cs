using System.Runtime.CompilerServices;

namespace AkkaHa.Core.Model;

/// <summary>A disk as a guest has it.</summary>
/// <param name="Disk">By the name that it was given.</param>
/// <param name="Identity">What that is.</param>
public sealed record DiskUse(DiskDefinition Disk, DiskIdentity Identity)
{
    // Each new definition is compared with those of all resources.
    private static readonly ConditionalWeakTable<ResourceDefinition, DiskUse[]> _known = [];

    /// <summary>All disks of a guest: those that are defined, the variables of its firmware, and what its further arguments name.</summary>
    public static IReadOnlyList<DiskUse> Of(ResourceDefinition definition) => _known.GetValue(definition, Find);

    /// <summary>The disks behind one name.</summary>
    public static IEnumerable<DiskUse> Of(DiskDefinition disk) => DiskNames.Read(disk.Storage, disk.Path).Select(identity => new DiskUse(disk, identity));

    /// <summary>The disks that a QEMU with this command line writes. It begins with the name of the program.</summary>
    public static IEnumerable<DiskIdentity> WrittenBy(IReadOnlyList<string> commandLine) => BlockOptions.Written([.. commandLine.Skip(1)]).Select(use => use.Identity);

    /// <summary>The disks that these arguments make QEMU write, by names that a definition could give them.</summary>
    public static IEnumerable<string> WrittenNames(IReadOnlyList<string> arguments) => BlockOptions.Written(arguments).Select(use => use.Identity.Path ?? use.Disk.Path).Distinct();

    /// <summary>The disks that a guest is started with, without those of its further arguments that it only reads.</summary>
    public static IReadOnlyList<DiskDefinition> Written(ResourceDefinition definition) =>
        [.. definition.AllDisks, .. WrittenNames(definition.Hardware.ExtraArguments).Select(name => new DiskDefinition("", name))];

    /// <summary>The disks of a guest, with what a node sees behind them.</summary>
    public static IEnumerable<DiskUse> Of(ResourceDefinition definition, DiskSights seen)
    {
        foreach (var use in Of(definition))
        {
            yield return use;
            // A node tells all names of a disk, and one of them is the name that it was asked by.
            foreach (var real in seen.Behind(use).Where(real => real.Key != use.Identity.Key))
                yield return use with { Identity = real };
        }
    }

    private static DiskUse[] Find(ResourceDefinition definition) =>
        [.. definition.AllDisks.Concat(BlockOptions.Drives(definition.Hardware.ExtraArguments)).SelectMany(Of)];
}
