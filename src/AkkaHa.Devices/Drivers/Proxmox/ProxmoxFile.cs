using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>A value with options in a Proxmox file: <c>nfs:100/vm-100-disk-0.qcow2,cache=none,size=8G</c>.</summary>
/// <param name="Main">The unnamed part; empty if there is none.</param>
/// <param name="Options">The named parts.</param>
internal sealed record ProxmoxValue(string Main, ImmutableSortedDictionary<string, string> Options)
{
    public static ProxmoxValue Parse(string text)
    {
        var parts = text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var options = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var part in parts)
        {
            if (part.Split('=', 2) is [var name, var value])
                options[name] = value;
        }

        var main = parts.FirstOrDefault(part => !part.Contains('=', StringComparison.Ordinal)) ?? "";
        return new ProxmoxValue(main, options.ToImmutable());
    }

    /// <summary>The volume of a drive or a mount point.</summary>
    public string Volume => Option("file") ?? Option("volume") ?? Main;

    public bool IsCd => Option("media") == "cdrom";

    public bool IsIso => IsCd && Volume.Contains(":iso/", StringComparison.Ordinal);

    public string? Option(string name) => Options.GetValueOrDefault(name);

    /// <summary>Whether an option is on, in any spelling that Proxmox accepts.</summary>
    public bool Has(string name) => ProxmoxFile.IsOn(Option(name));
}

/// <summary>A section of a file such as <c>storage.cfg</c>: <c>TYPE: NAME</c>, then indented properties.</summary>
internal sealed record ProxmoxSection(string Type, string Name, ImmutableSortedDictionary<string, string> Properties)
{
    public string? Property(string name) => Properties.GetValueOrDefault(name);

    public IEnumerable<string> List(string name) => ProxmoxFile.List(Property(name) ?? "");
}

/// <summary>Parses Proxmox's configuration files for guests, storages and HA.</summary>
internal static partial class ProxmoxFile
{
    private const string Pending = "[PENDING]";

    /// <summary>
    /// The guest's settings at its next start: the first part of the file with the pending changes applied. Any other
    /// <c>[section]</c> is a snapshot. An <c>lxc.*</c> key can be repeated, and has one line for each value.
    /// </summary>
    public static ImmutableSortedDictionary<string, string> Guest(IEnumerable<string> lines)
    {
        var keys = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        var isPending = false;
        var isSkipped = false;
        foreach (var line in lines)
        {
            if (line.StartsWith('['))
            {
                isPending = line.Trim().Equals(Pending, StringComparison.OrdinalIgnoreCase);
                isSkipped = !isPending;
            }
            else if (!isSkipped && LxcKey().Match(line) is { Success: true } raw)
            {
                var (key, value) = (raw.Groups[1].Value, raw.Groups[2].Value.Trim());
                keys[key] = keys.TryGetValue(key, out var earlier) ? $"{earlier}\n{value}" : value;
            }
            else if (!isSkipped && Key().Match(line) is { Success: true } match)
            {
                var (key, value) = (match.Groups[1].Value, match.Groups[2].Value.Trim());
                if (isPending && key == "delete")
                    keys.RemoveRange(List(value).Select(name => name.TrimStart('!')));
                else
                    keys[key == "cdrom" ? "ide2" : key] = value;
            }
        }

        return keys.ToImmutable();
    }

    public static ImmutableSortedDictionary<string, ProxmoxStorage> Storages(IEnumerable<string> lines) =>
        Sections(lines).GroupBy(s => s.Name, StringComparer.Ordinal)
            .ToImmutableSortedDictionary(
                s => s.Key, s => new ProxmoxStorage(s.Key, s.Last().Type, s.Last().Properties), StringComparer.Ordinal);

    public static ImmutableList<ProxmoxSection> Sections(IEnumerable<string> lines)
    {
        var sections = ImmutableList.CreateBuilder<ProxmoxSection>();
        foreach (var line in lines)
        {
            if (line.Trim().Length == 0 || line.TrimStart().StartsWith('#'))
                continue;
            if (!char.IsWhiteSpace(line[0]) && line.Split(':', 2) is [var type, var title])
            {
                sections.Add(new ProxmoxSection(
                    type.Trim().ToLowerInvariant(), title.Trim(),
                    ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal)));
            }
            else if (sections.Count > 0)
            {
                var words = line.Split(
                    (char[]?)null, 2, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
                sections[^1] = sections[^1] with
                {
                    Properties = sections[^1].Properties.SetItem(words[0], words.Length > 1 ? words[1] : "1"),
                };
            }
        }

        return sections.ToImmutable();
    }

    public static string[] List(string text) =>
        text.Split([',', ';', ' ', '\t'], StringSplitOptions.RemoveEmptyEntries);

    public static bool HasTag(IReadOnlyDictionary<string, string> guest, string tag) =>
        List(guest.GetValueOrDefault("tags", "")).Contains(tag, StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether Proxmox reads the text as true.</summary>
    public static bool IsOn(string? text) => text?.ToLowerInvariant() is "1" or "on" or "yes" or "true";

    [GeneratedRegex(@"\A([a-z][a-z0-9_\-]*?\d*):\s*(\S.*)\z", RegexOptions.CultureInvariant)]
    private static partial Regex Key();

    [GeneratedRegex(@"\A(lxc\.[a-z0-9_.\-]+)(?::|\s*=)\s*(\S.*)\z", RegexOptions.CultureInvariant)]
    private static partial Regex LxcKey();
}
