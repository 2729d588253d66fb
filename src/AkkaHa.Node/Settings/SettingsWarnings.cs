using System.Net;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Hocon.Syntax;

namespace AkkaHa.Node.Settings;

/// <summary>
/// Finds settings that are valid but probably unintended. A node logs them and runs; <c>akkaha node check</c> fails.
/// </summary>
internal static class SettingsWarnings
{
    // Sections with named entries. A repeated name is usually a different item that replaces the first by mistake.
    private static readonly string[][] _named = [["akkaha", "nodes"], ["akkaha", "storage"], ["akkaha", "fencing", "devices"]];

    public static IEnumerable<string> Of(Config file, NodeSettings settings) =>
        [.. MissingIncludes(file), .. Outside(file), .. DuplicateNames(file), .. Addresses(settings), .. Directories(settings)];

    private static IEnumerable<string> MissingIncludes(Config file) =>
        file.SourceInfo.MissingIncludes.Select(
            m => $"{m.Position}: the included file {m.File} does not exist; correct the name, or remove the line.");

    /// <summary>Sections that an extra closing brace has put outside <c>akkaha</c>.</summary>
    private static IEnumerable<string> Outside(Config file) => file.Value.Fields
        .Where(f => f.Value is HoconObject && SettingsFile.IsSection(f.Key)
            && !file.SourceInfo.References.Any(r => r.To[0] == f.Key))
        .Select(f =>
            $"{f.Value.Position}: {f.Key} is outside the akkaha section and is ignored; did you mean akkaha.{f.Key}?");

    /// <summary>Entries of one file that have the same name.</summary>
    public static IEnumerable<string> DuplicateNames(Config file) =>
        from repetition in file.SourceInfo.Repetitions
        from section in _named
        where repetition.Path.Count == section.Length + 2 && repetition.Path.Take(section.Length).SequenceEqual(section)
        select $"{repetition.Later.Position}: {PathExpression.Render(repetition.Path)} is {repetition.Later.Kind} "
            + $"here and {repetition.Earlier.Kind} in line {repetition.Earlier.Position.Line}: "
            + $"is the name {repetition.Path[^2]} used twice? The later value applies.";

    private static IEnumerable<string> Addresses(NodeSettings settings) => settings.Nodes.Values
        .Where(n => IPAddress.TryParse(n.Host, out var address)
            && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any)))
        .Select(n =>
            $"akkaha.nodes.{n.Name}.address is {n.Host}, so other nodes cannot reach {n.Name}; "
            + "use its network address.");

    private static IEnumerable<string> Directories(NodeSettings settings)
    {
        if (!Path.IsPathFullyQualified(settings.DataDirectory))
            yield return $"akkaha.data-directory is {settings.DataDirectory}, which depends on the daemon's working "
                + "directory; expected an absolute path.";
    }
}
