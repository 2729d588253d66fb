using System.Text.RegularExpressions;

namespace AkkaHa.Core.Model.Guests;

/// <summary>Names a guest in messages: <c>vm:103 (web)</c>.</summary>
internal static class GuestTitles
{
    public static string Of(ResourceId id, string name) =>
        name.Length == 0 ? $"{id}" : $"{id} ({Printable.Line(name)})";

    public static string Of(ResourceDefinition guest) => Of(guest.Id, guest.Name);

    /// <summary>Adds the name to the first mention of the id, in a message from code that knows only the id.</summary>
    /// <remarks>An id in a command stays as it is, so that the command works as typed.</remarks>
    public static string In(string text, ResourceId id, string name)
    {
        var mention = Regex.Match(text, $@"(?<!\b(akkaha|qm|pct|ha-manager)( [a-z-]+)* )\b{id}\b");
        var title = Of(id, name);
        return mention.Success && !text.Contains(title, StringComparison.Ordinal)
            ? text[..mention.Index] + title + text[(mention.Index + mention.Length)..]
            : text;
    }
}
