using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Unmanaged;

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
        from process in ProcessStat.ReadAll()
        where !process.IsDead
        let arguments = process.Arguments()
        where arguments is not null && !ProcessStat.IsNameAlone(arguments) && GuestMatcher.IsQemu(process.Id, arguments)
            && !MachineMark.IsOfAnother(process.Id) && ProcessStat.IsOfThisHost(process.Id)
        where !described.Contains(ProxmoxProcesses.UuidOf(arguments) ?? Guid.AllBitsSet)
        let guest = Read(arguments, GuestMatcher.WrittenBy(process.Id))
        where guest is not null && !described.Contains(guest.Definition.Uuid)
        select guest;

    /// <summary>Parses a command line; null if it is only libvirt's probe of QEMU's capabilities.</summary>
    internal static FoundGuest? Read(string[] arguments, IEnumerable<string> written)
    {
        if ((GuestMatcher.ValueOf(arguments, "-machine") ?? GuestMatcher.ValueOf(arguments, "-M"))?.Split(',')[0] == "none")
            return null;
        var name = GuestMatcher.NameOf(arguments);
        // Proxmox passes its VMID in an option of its own.
        var id = FoundGuest.IdOf(GuestMatcher.ValueOf(arguments, "-id") ?? name);
        var files = arguments.Zip(arguments.Skip(1))
            .Where(pair => _diskOptions.Contains(pair.First.Replace("--", "-", StringComparison.Ordinal)))
            .Select(pair => pair.Second).ToList();
        var disks = written.Distinct().Where(path => files.Any(file => file.Contains(path, StringComparison.Ordinal)))
            .Select(path => new DiskDefinition("", path));
        return new FoundGuest(
            name.Length > 0 ? name : id?.ToString() ?? "(no name)",
            new ResourceDefinition(
                id ?? ResourceId.Vm(1),
                Guid.TryParse(GuestMatcher.ValueOf(arguments, "-uuid"), out var uuid) ? uuid : Guid.Empty,
                name,
                Memory(GuestMatcher.ValueOf(arguments, "-m")),
                Cpus(GuestMatcher.ValueOf(arguments, "-smp")),
                [.. disks]))
        {
            HasId = id is not null,
            IsPartial = true,
        };
    }

    private static int Memory(string? text)
    {
        if (text is null || !Size().Match(text).Groups["number"].Success)
            return DefaultMemoryMib;
        var size = Size().Match(text);
        var number = long.Parse(size.Groups["number"].Value, CultureInfo.InvariantCulture);
        return (int)Math.Min(int.MaxValue, size.Groups["unit"].Value.ToUpperInvariant() switch
        {
            "G" => number * 1024,
            "T" => number * 1024 * 1024,
            "K" => number / 1024,
            _ => number,
        });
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

    [GeneratedRegex(@"(\A|\bcpus=)(?<number>[0-9]+)", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Count();
}
