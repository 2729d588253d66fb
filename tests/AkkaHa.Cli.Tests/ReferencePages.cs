using System.CommandLine;
using System.Text;
using System.Text.RegularExpressions;
using AkkaHa.Cli.Commands;
using AkkaHa.Lab;

namespace AkkaHa.Cli.Tests;

/// <summary>Generates the reference pages from the commands and from <c>reference.conf</c>.</summary>
internal static partial class ReferencePages
{
    private const string Generated = "<!-- Generated: see testing.md, \"Generated files\". -->\n";

    // A shorter table is easier to read again than to look up.
    private const int MinRowsToRefer = 8;

    public static string Commands(Command root)
    {
        var page = new StringBuilder(Generated).Append("""
            # Command reference

            Exit codes: 0 for success, 1 for a failure, and 2 for invalid input that changed nothing.

            Commands that need the cluster connect to the local daemon, unless one of these options selects another:

            """);
        var common = root.Subcommands.Single(command => command.Name == "arm").Options.ToList();
        AddTable(page, Rows(common));
        List<(string Path, List<string> Rows)> earlier = [];
        foreach (var group in CommandGroups.Of(root))
        {
            page.Append($"\n## {group.Key}\n");
            foreach (var command in group)
                Add(command.Name == "lab" ? LabCommand.Create() : command, $"akkaha {command.Name}");
        }

        return page.ToString();

        void Add(Command command, string path)
        {
            page.Append($"\n### {path}\n\n{Escaped(command.Description)}\n");
            var own = command.Options.Where(o => o.Action is null && !common.Exists(c => c.Description == o.Description));
            AddParameters(path, Rows(command.Arguments.Concat<Symbol>(own)));
            foreach (var inner in command.Subcommands)
            {
                if (command.Name == "resource" && inner.Hidden)
                    page.Append($"\n`{path} {inner.Name}` is the same as `akkaha {inner.Name}`.\n");
                else if (!inner.Hidden)
                    Add(inner, $"{path} {inner.Name}");
            }
        }

        void AddParameters(string path, List<string> rows)
        {
            var contained = earlier.Where(other => other.Rows.Count >= MinRowsToRefer && other.Rows.All(rows.Contains))
                .OrderByDescending(other => other.Rows.Count).ToList();
            earlier.Add((path, rows));
            if (contained is [var (source, described), ..])
            {
                page.Append($"\nIt takes the parameters of [`{source}`](#{source.Replace(' ', '-')}).\n");
                rows = [.. rows.Except(described)];
            }

            AddTable(page, rows);
        }
    }

    public static string Settings(string reference)
    {
        var rows = SettingRows(reference).ToList();
        var sections = rows.Where(row => row.Path is [_] && row.Default is null).ToDictionary(row => row.Path[0]);
        var page = new StringBuilder(Generated).Append("# Settings reference\n\nAll keys are under `akkaha`.\n");
        foreach (var section in rows.Except(sections.Values).GroupBy(row => row.Path is [var top, _, ..] ? top : "General"))
        {
            page.Append($"\n## {section.Key}\n\n");
            if (sections.GetValueOrDefault(section.Key)?.Comment is { Length: > 0 } comment)
                page.Append($"{comment}\n\n");
            page.Append("| key | default | description |\n| --- | --- | --- |\n");
            foreach (var row in section.Where(row => row.Default is not null || row.Comment.Length > 0))
                page.Append($"| `{string.Join('.', row.Path)}` | {row.Default} | {row.Comment} |\n");
        }

        return page.ToString();
    }

    // A comment describes the key below it. A key without a default is itself the last line of its comment.
    private static IEnumerable<SettingRow> SettingRows(string reference)
    {
        List<string> path = [], comment = [];
        var lines = MultiLineList().Replace(reference, list => Regex.Replace(list.Value, @"\s+", " ")).Split('\n');
        foreach (var line in lines.SkipWhile(line => line != "akkaha {").Skip(1).Select(line => line.Trim()))
        {
            if (line.StartsWith('#'))
            {
                comment.Add((line.StartsWith("#  ", StringComparison.Ordinal) ? "<br>" : "") + Escaped(line[1..].Trim()));
                continue;
            }

            if (Setting().Match(line) is { Success: true, Groups: var parts })
            {
                var (key, value) = (parts["key"].Value, parts["value"].Value);
                yield return new([.. path, key], value == "{" ? null : $"`{value}`", string.Join(' ', comment));
                if (value == "{")
                    path.Add(key);
            }
            else if (comment.Count > 0)
            {
                var key = Setting().Match(comment[^1]).Groups["key"];
                var text = key.Success ? [.. comment.SkipLast(1), $"Example: {comment[^1]}"] : comment;
                yield return new([.. path, key.Success ? key.Value : "*"], "", string.Join(' ', text));
            }

            if (line == "}")
                path = [.. path.SkipLast(1)];
            comment.Clear();
        }
    }

    private static List<string> Rows(IEnumerable<Symbol> symbols) =>
    [
        .. from symbol in symbols
           where !symbol.Hidden
           let name = symbol is Argument ? symbol.Name.ToUpperInvariant() : symbol.Name
           select $"| `{Escaped(name)}` | {Escaped(symbol.Description)} |\n",
    ];

    private static void AddTable(StringBuilder page, List<string> rows)
    {
        if (rows.Count > 0)
            page.Append($"\n| parameter | description |\n| --- | --- |\n{string.Concat(rows)}");
    }

    private static string Escaped(string? text) => Regex.Replace(text ?? "", "[|<*]", @"\$0").ReplaceLineEndings(" ");

    [GeneratedRegex(@"= \[\n[^\]]*\]")]
    private static partial Regex MultiLineList();

    [GeneratedRegex(@"^(?<key>[a-z][\w.-]*) (= (?<value>.*)|(?<value>\{.*))$")]
    private static partial Regex Setting();

    /// <summary>A setting, or a section if it has no default.</summary>
    private sealed record SettingRow(string[] Path, string? Default, string Comment);
}
