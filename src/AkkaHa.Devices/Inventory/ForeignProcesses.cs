using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Inventory;

/// <summary>
/// Describes guests outside HA from the command lines of their QEMU processes. A command line never holds everything
/// that a later start needs.
/// </summary>
internal static partial class ForeignProcesses
{
    private const int DefaultMemoryMib = 128;

    private static readonly string[] _diskOptions = ["-drive", "-blockdev", "-hda", "-hdb", "-hdc", "-hdd"];

    /// <summary>Finds the guests whose UUIDs belong to no resource and that no driver has described.</summary>
    public static IEnumerable<FoundGuest> Find(IReadOnlySet<Guid> described) =>
        from process in Qemus(described)
        let guest = Read(process.CommandLine, process.WrittenFiles().Select(file => file.Path))
        where guest is not null
        select guest;

    /// <summary>The QEMUs of this host that run a guest with none of these UUIDs.</summary>
    public static IEnumerable<HostProcess> Qemus(IReadOnlySet<Guid> except) =>
        from process in HostInventory.Processes()
        let commandLine = process.CommandLine
        where commandLine.IsComplete && process.IsQemu && !Platforms.IsProbe(commandLine)
        where !except.Contains(Platforms.DerivedUuidOf(commandLine) ?? Guid.AllBitsSet)
            && !except.Contains(commandLine.Uuid ?? Guid.Empty)
        where !process.IsOfAnotherMachine && process.IsOfThisHost
        select process;

    /// <summary>What the guest of a command line takes of its host.</summary>
    public static ForeignGuest LoadOf(CommandLine commandLine)
    {
        // With memory hotplug, -m is only the part that is not on a DIMM.
        var backends = QemuOptions.Of(commandLine.Arguments).Where(option => option.Name == "object")
            .Select(option => Backend().Match(option.Value)).Where(backend => backend.Success)
            .Sum(backend => Mib(backend, bytesByDefault: true));
        var memory = (int)Math.Min(int.MaxValue, Math.Max(backends, Memory(commandLine.ValueOf("-m"))));
        var uuid = Platforms.DerivedUuidOf(commandLine) ?? commandLine.Uuid ?? Guid.Empty;
        return new(uuid, memory, Cpus(commandLine.ValueOf("-smp"))) { Claims = QemuClaims.Of(commandLine.Arguments) };
    }

    /// <summary>Describes the guest of a command line; null if it runs none.</summary>
    internal static FoundGuest? Read(CommandLine commandLine, IEnumerable<string> written)
    {
        if (Platforms.IsProbe(commandLine))
            return null;
        var name = commandLine.GuestName;
        var id = FoundGuest.IdOf(Platforms.NumberOf(commandLine) ?? name);
        var files = commandLine.Arguments.Zip(commandLine.Arguments.Skip(1))
            .Where(pair => _diskOptions.Contains(pair.First.Replace("--", "-", StringComparison.Ordinal)))
            .Select(pair => pair.Second).ToList();
        var disks = written.Distinct().Where(path => files.Any(file => CommandLine.IsIn(file, path)))
            .Select(path => new DiskDefinition("", path));
        return new FoundGuest(
            name.Length > 0 ? name : id?.ToString() ?? "(no name)",
            new ResourceDefinition(
                id ?? ResourceId.Vm(1),
                commandLine.Uuid ?? Guid.Empty,
                name,
                Memory(commandLine.ValueOf("-m")),
                Cpus(commandLine.ValueOf("-smp")),
                [.. disks]))
        {
            HasId = id is not null,
            IsPartial = true,
        };
    }

    private static int Memory(string? text) => text is not null && Size().Match(text) is { Success: true } size
        ? (int)Math.Min(int.MaxValue, Mib(size, bytesByDefault: false))
        : DefaultMemoryMib;

    private static long Mib(Match size, bool bytesByDefault)
    {
        var number = long.Parse(size.Groups["number"].Value, CultureInfo.InvariantCulture);
        return size.Groups["unit"].Value.ToUpperInvariant() switch
        {
            "G" => number * 1024,
            "T" => Math.Min(number, int.MaxValue) * 1024 * 1024,
            "K" => number / 1024,
            "" when bytesByDefault => number / 1024 / 1024,
            _ => number,
        };
    }

    private static int Cpus(string? text) =>
        text is not null && Count().Match(text) is { Success: true } count
        && int.TryParse(count.Groups["number"].Value, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && number > 0
            ? number
            : 1;

    [GeneratedRegex(
        @"\A(size=)?(?<number>[0-9]{1,15})(?<unit>[KkMmGgTt]?)",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Size();

    [GeneratedRegex(
        """memory-backend-.*[,"]size"?[=:](?<number>[0-9]{1,15})(?<unit>[KkMmGgTt]?)""",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Backend();

    [GeneratedRegex(@"(\A|\bcpus=)(?<number>[0-9]+)", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Count();
}
