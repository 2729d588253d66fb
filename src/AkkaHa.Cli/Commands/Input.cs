using System.CommandLine;
using System.Globalization;
using AkkaHa.Cli.Commands.Guests;
using AkkaHa.Core.Model;
using AkkaHa.Node.GuestProperties;

namespace AkkaHa.Cli.Commands;

/// <summary>Parses argument and option values. Each error says what was expected.</summary>
internal static class Input
{
    public static RequestedState Requested(string text) =>
        Enum.TryParse<RequestedState>(text, ignoreCase: true, out var requested) && !char.IsAsciiDigit(text[0])
            ? requested
            : throw new FormatException($"Invalid state '{text}': expected started, stopped, disabled or ignored.");

    public static DiskDefinition Disk(string text) =>
        text.Split(':', 2) is [{ Length: > 0 } storage, { Length: > 0 } path]
            ? new DiskDefinition(storage, path) { Format = DiskDefinition.FormatOfName(path) }
            : throw new FormatException($"Invalid disk '{text}': expected STORAGE:PATH.");

    /// <summary>A guest by its id or its name. A bare number is a VM's id.</summary>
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

    public static TimeSpan? Duration(ParseResult parsed, Option<string?> option) =>
        parsed.GetValue(option) is { } text ? Duration(text, option.Name) : null;

    /// <summary>A node of a group with its priority: <c>pve1=1</c>, or <c>pve1</c> for priority 1.</summary>
    public static KeyValuePair<NodeName, int> Member(string text)
    {
        var parts = text.Split('=', 2, StringSplitOptions.TrimEntries);
        var priority = 1;
        var isValid = NodeName.IsValid(parts[0]) && (parts.Length == 1
            || int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out priority));
        if (isValid)
            return new(Node(parts[0]), priority);
        // NODE:PRIORITY is refused as ambiguous: Proxmox prefers the highest number, and AkkaHa the lowest.
        var proxmox = text.Contains(':', StringComparison.Ordinal)
            ? " For Proxmox's NODE:PRIORITY syntax, where the highest is preferred, "
                + "use 'akkaha groupadd NAME --nodes pve1:2,pve2:1'."
            : "";
        throw new FormatException(
            $"Invalid group member '{text}': expected NODE or NODE=PRIORITY, such as pve1=1 pve2=2, "
            + $"where the lowest number is preferred.{proxmox}");
    }

    public static bool OnOff(string text, string option) => OptionValues.OnOff(text, option);

    public static int AtLeast(int min, int value, string option) => OptionValues.AtLeast(min, value, option);

    public static TimeSpan Duration(string text, string option) => OptionValues.Duration(text, option);

    public static TimeSpan? Length(string text) => OptionValues.DurationOrNull(text);
}
