using System.CommandLine;
using System.CommandLine.Parsing;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using AkkaHa.Cli.Commands;
using AkkaHa.Lab;

namespace AkkaHa.Cli.Tests;

public sealed partial class DocumentationTests
{
    private static readonly string _repository = Repository();
    private static readonly Command _commands = CommandLine.Root((_, _) => Task.FromResult(0));

    public static TheoryData<string> Pages =>
    [
        "README.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md", "src/README.md",
        .. Directory.GetFiles(Path.Combine(_repository, "docs"), "*.md").Select(page => $"docs/{Path.GetFileName(page)}"),
    ];

    [Theory]
    [MemberData(nameof(Pages))]
    public void Every_link_leads_to_a_file_and_a_heading(string page)
    {
        var path = Path.Combine(_repository, page);

        var broken = Link().Matches(File.ReadAllText(path))
            .Where(link => !Exists(path, link.Groups["file"].Value, link.Groups["anchor"].Value));

        Assert.True(!broken.Any(), string.Join('\n', broken));
    }

    [Theory]
    [MemberData(nameof(Pages))]
    public void Every_command_in_a_code_block_parses(string page)
    {
        var text = File.ReadAllText(Path.Combine(_repository, page)).Replace("\\\n", "", StringComparison.Ordinal);

        var errors =
            from block in ShellBlock().Matches(text)
            from command in Invocation().Matches(block.Value)
            from error in Errors(command.Groups["arguments"].Value)
            select $"{command}: {error.Message}";

        Assert.True(!errors.Any(), string.Join('\n', errors));
    }

    [Fact]
    public void The_command_reference_is_current() => AssertGenerated("commands.md", ReferencePages.Commands(_commands));

    [Fact]
    public void The_settings_reference_is_current() => AssertGenerated(
        "settings.md",
        ReferencePages.Settings(File.ReadAllText(Path.Combine(_repository, "src/AkkaHa.Node/reference.conf"))));

    [Fact]
    public void The_problem_reference_is_current() => AssertGenerated("problems.md", ProblemReference.Page());

    [Fact]
    public void The_event_reference_is_current() => AssertGenerated("events.md", EventReference.Page());

    [Fact]
    public void Every_remedy_in_the_source_parses()
    {
        var remedies = Directory.EnumerateFiles(Path.Combine(_repository, "src"), "*.cs", SearchOption.AllDirectories)
            .SelectMany(file => Remedy().Matches(File.ReadAllText(file)))
            .Select(match => Placeholder().Replace(match.Groups["arguments"].Value, "100")).ToList();

        Assert.Contains("cluster shutdown --cancel", remedies);
        Assert.Empty(remedies.SelectMany(Errors, (remedy, error) => $"{remedy}: {error.Message}"));
    }

    [Fact]
    public void Every_command_is_in_a_task_group() =>
        Assert.Equal(
            _commands.Subcommands.Where(command => !command.Hidden).Select(command => command.Name).Order(),
            CommandGroups.Of(_commands).SelectMany(group => group).Select(command => command.Name).Order());

    private static void AssertGenerated(string page, string text)
    {
        var path = Path.Combine(_repository, "docs", page);
        if (Environment.GetEnvironmentVariable("AKKAHA_DESCRIBE") == "1")
            File.WriteAllText(path, text);
        Assert.True(File.ReadAllText(path) == text, $"docs/{page} is outdated. Run this test with AKKAHA_DESCRIBE=1.");
    }

    private static IReadOnlyList<ParseError> Errors(string arguments) =>
        CommandLineParser.SplitCommandLine(arguments.Replace('\'', '"')).ToArray() switch
        {
            // The simulation cannot be loaded into this process.
            ["simulate", ..] => [],
            ["lab", .. var rest] => LabCommand.Create().Parse(rest).Errors,
            var words => _commands.Parse(ProxmoxSyntax.Translate(words)).Errors,
        };

    private static bool Exists(string page, string file, string anchor)
    {
        var target = file.Length == 0 ? page : Path.Combine(Path.GetDirectoryName(page)!, file);
        return Path.Exists(target) && (anchor.Length == 0 || Anchors(target).Contains(anchor));
    }

    private static IEnumerable<string> Anchors(string page) =>
        from line in File.ReadLines(page)
        where line.StartsWith('#')
        select Punctuation().Replace(line, "").Trim().Replace(' ', '-').ToLowerInvariant();

    private static string Repository([CallerFilePath] string source = "") =>
        Path.GetFullPath(Path.Combine(source, "..", "..", ".."));

    [GeneratedRegex(@"\]\((?!https?:)(?<file>[^)#]*)(#(?<anchor>[^)]*))?\)")]
    private static partial Regex Link();

    [GeneratedRegex("```(sh|console)\n.*?```", RegexOptions.Singleline)]
    private static partial Regex ShellBlock();

    [GeneratedRegex(@"^ *([$#] )?akkaha (?<arguments>[^#|<>;&\n]+)", RegexOptions.Multiline)]
    private static partial Regex Invocation();

    // The first argument of a constructor, up to the first expression that has a string of its own.
    [GeneratedRegex(@"new(?: Remedy)?\(\s*\$?""akkaha (?<arguments>([^""{]|\{[^""}]*\})*)")]
    private static partial Regex Remedy();

    [GeneratedRegex(@"\{[^}]*\}")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex Punctuation();
}
