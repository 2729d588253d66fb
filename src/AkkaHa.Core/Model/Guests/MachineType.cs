using System.Globalization;
using System.Text.RegularExpressions;

namespace AkkaHa.Core.Model.Guests;

/// <summary>
/// Pins guests to a versioned QEMU machine type. <c>pc</c> and <c>q35</c> mean different hardware after each QEMU
/// upgrade, which makes Windows search for drivers and prevents migration between the two versions.
/// </summary>
internal static partial class MachineType
{
    /// <summary>The type that a guest is pinned to.</summary>
    /// <param name="wanted">The type in its definition; null for the nodes' setting.</param>
    /// <param name="nodes">Each node's default versioned type; null if a node reports none.</param>
    /// <returns>A type that every node supports; <paramref name="wanted"/> if none is known.</returns>
    public static string? Pinned(string? wanted, IReadOnlyCollection<string?> nodes)
    {
        if (nodes.Count == 0 || nodes.Contains(null) || (wanted is not null && FamilyOf(wanted) is null))
            return wanted;
        if (wanted is null && nodes.Distinct(StringComparer.Ordinal).Take(2).Count() == 1)
            return nodes.First();
        var parsed = nodes.Select(Version).ToList();
        if (parsed.Contains(null) || (wanted is null && parsed.Select(v => v!.Value.Family).Distinct().Count() > 1))
            return wanted;
        var lowest = parsed.Select(v => v!.Value).MinBy(v => (v.Major, v.Minor));
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{(wanted is null ? lowest.Family : FamilyOf(wanted))}-{lowest.Major}.{lowest.Minor}");
    }

    /// <summary>The family that the alias <c>pc</c> or <c>q35</c> stands for; null for other names.</summary>
    public static string? FamilyOf(string alias) => alias switch { "pc" => "pc-i440fx", "q35" => "pc-q35", _ => null };

    public static bool IsQ35(string machine) => machine.Contains("q35", StringComparison.Ordinal);

    private static (string Family, int Major, int Minor)? Version(string? machine) =>
        machine is not null && Versioned().Match(machine) is { Success: true } match
            ? (match.Groups[1].Value,
                int.Parse(match.Groups[2].ValueSpan, CultureInfo.InvariantCulture),
                int.Parse(match.Groups[3].ValueSpan, CultureInfo.InvariantCulture))
            : null;

    [GeneratedRegex(@"\A(pc-i440fx|pc-q35)-(\d{1,4})\.(\d{1,4})\z", RegexOptions.CultureInvariant)]
    private static partial Regex Versioned();
}
