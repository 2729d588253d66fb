using System.Collections.Immutable;
using System.Text.RegularExpressions;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Storage;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// The disks on the shared storage: half are files and half are NBD exports. Each has several names, which this class
/// resolves independently of the product.
/// </summary>
internal static partial class SharedDisks
{
    private static readonly string[] Files = ["/shared/{0}", "/shared//./{0}", "/links/{0}", "file:/shared/{0}"];

    private static readonly string[] Exports =
    [
        "nbd://store/{0}",
        "nbd://store:10809/{0}",
        "nbd+tcp://STORE/{0}",
        "nbd:store:10809:exportname={0}",
        """json:{{"driver":"raw","file":{{"driver":"nbd","host":"store","export":"{0}"}}}}""",
    ];

    /// <summary>The usual name of a disk.</summary>
    public static string Name(string disk) => string.Format(null, NamesOf(disk)[0], disk);

    /// <summary>Its name as a file of the shared storage.</summary>
    public static string File(string disk) => string.Format(null, Files[0], disk);

    public static string AnyName(Chance chance, string disk) => string.Format(null, chance.Of(NamesOf(disk)), disk);

    /// <summary>The disk that a name refers to.</summary>
    public static string Resolve(string name) => Disk().Match(name) is { Success: true } disk ? disk.Value : name;

    /// <summary>Whether the guest's process connects to the disk itself, instead of opening a file.</summary>
    public static bool IsExport(string name) => name.Contains("nbd", StringComparison.Ordinal);

    private static string[] NamesOf(string disk) => (disk[^1] - '0') % 2 == 0 ? Files : Exports;

    [GeneratedRegex("(vm|ct)-[0-9]+")]
    private static partial Regex Disk();
}

/// <summary>Resolves the paths of shared disks to their identities, as a machine would.</summary>
internal sealed class SimulatedDiskSight(Machine machine, Coroutines process) : IDiskSight
{
    public Task<DiskSights> LookAsync(
        IReadOnlyCollection<DiskUse> disks, IReadOnlyCollection<DiskUse>? added = null) => process.Run(async () =>
    {
        await process.Delay(machine.Chance.Span(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(20)));
        return new DiskSights(disks.Select(use => use.Identity.Path).OfType<string>().Distinct()
            .ToImmutableDictionary(
                path => path, path => ImmutableArray.Create(new DiskIdentity($"file {SharedDisks.Resolve(path)}", []))));
    });
}
