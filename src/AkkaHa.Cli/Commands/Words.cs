using System.CommandLine;
using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Cli.Commands;

/// <summary>Reads the words that operators write; what cannot be read is told with what was expected.</summary>
internal static class Words
{
    public const string NoGroup = "none";

    private static readonly TimeSpan Longest = TimeSpan.FromDays(36_500);

    public static RequestedState Requested(string text) =>
        Enum.TryParse<RequestedState>(text, ignoreCase: true, out var requested) && !char.IsAsciiDigit(text[0])
            ? requested
            : throw new FormatException($"'{text}' is no requested state: expected started, stopped, disabled or ignored.");

    public static DiskDefinition Disk(string text) =>
        text.Split(':', 2) is [{ Length: > 0 } storage, { Length: > 0 } path]
            ? new DiskDefinition(storage, path) { Format = DiskDefinition.FormatOfName(path) }
            : throw new FormatException($"'{text}' is no disk: expected STORAGE:PATH.");

    /// <summary>A guest by its id or its name; a number alone is a VM's id.</summary>
    public static ResourceId Resource(string text)
    {
        var id = text.Trim().ToLowerInvariant();
        if (id.All(char.IsAsciiDigit))
            id = "vm:" + id;
        if (id.Split(':') is not ["vm" or "ct", _, ..])
            return GuestNames.Resolve(text.Trim());
        return ResourceId.TryParse(id, out var resource) ? resource : ResourceId.Parse(text);
    }

    public static NodeName Node(string text) => new(text.Trim());

    public static GroupName? Group(string text) => text == NoGroup ? null : new GroupName(text);

    public static bool OnOff(string text, string option) => text switch
    {
        "on" or "yes" or "1" => true,
        "off" or "no" or "0" => false,
        _ => throw new FormatException($"{option} is '{text}': expected on or off."),
    };

    public static int AtLeast(int min, int value, string option) =>
        value >= min ? value : throw new FormatException(FormattableString.Invariant($"{option} is {value}: expected {min} or more."));

    /// <summary>A duration with its unit: <c>500ms</c>, <c>30s</c>, <c>10m</c>, <c>2h</c>, <c>1d</c>.</summary>
    public static TimeSpan Duration(string text, string option) =>
        Length(text) ?? throw new FormatException($"{option} is '{text}': expected a duration with its unit, such as 30s, 10m or 2h.");

    /// <summary>The duration given with an option; null where it is not given.</summary>
    public static TimeSpan? Duration(ParseResult parsed, Option<string?> option) =>
        parsed.GetValue(option) is { } text ? Duration(text, option.Name) : null;

    /// <summary>What a text says as a duration; null for what is none.</summary>
    public static TimeSpan? Length(string text)
    {
        var unit = text.TrimStart("0123456789.".ToCharArray());
        TimeSpan? one = unit switch
        {
            "ms" => TimeSpan.FromMilliseconds(1),
            "s" => TimeSpan.FromSeconds(1),
            "m" => TimeSpan.FromMinutes(1),
            "h" => TimeSpan.FromHours(1),
            "d" => TimeSpan.FromDays(1),
            _ => null,
        };
        return one is { } length && double.TryParse(text[..^unit.Length], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number) && number <= Longest / length
            ? number * length
            : null;
    }

    /// <summary>A node of a group with its priority: <c>pve1=1</c>, or <c>pve1</c> for priority 1.</summary>
    public static KeyValuePair<NodeName, int> Member(string text)
    {
        var parts = text.Split('=', 2, StringSplitOptions.TrimEntries);
        var priority = 1;
        if (NodeName.IsValid(parts[0]) && (parts.Length == 1 || int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out priority)))
            return new(Node(parts[0]), priority);
        // There the highest is preferred, so nobody can tell what is meant.
        var proxmox = text.Contains(':', StringComparison.Ordinal) ? " NODE:PRIORITY is Proxmox's way, where the highest is preferred: 'akkaha groupadd NAME --nodes pve1:2,pve2:1' takes it." : "";
        throw new FormatException($"'{text}' is no node of a group: expected NODE or NODE=PRIORITY, such as pve1=1 pve2=2, where the lowest number is preferred.{proxmox}");
    }
}
