using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using AkkaHa.Cli.Commands;
using AkkaHa.Lab;
using AkkaHa.TestSupport;

namespace AkkaHa.Cli.Tests;

/// <summary>Command lines for earlier versions keep their meaning and their exit code.</summary>
public sealed class ReleasedCommandsTests : IDisposable
{
    private static readonly RootCommand _root = CommandLine.Root((_, _) => Task.FromResult(0));

    private readonly Scratch _scratch = new();

    public static TheoryData<string> Lines => [.. File.ReadLines(Path.Combine(AppContext.BaseDirectory, "released", "48c1a5b-commands.txt")).Where(line => !line.StartsWith('#'))];

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [MemberData(nameof(Lines))]
    public void A_command_line_of_48c1a5b_parses_as_before(string line)
    {
        var words = line.Split(' ');
        var parsed = _root.Parse(ProxmoxSyntax.Translate(words));

        Assert.Empty(parsed.Errors);
        Assert.StartsWith(PathOf(parsed.CommandResult), line, StringComparison.Ordinal);
        Assert.Empty(parsed.CommandResult.Command.Subcommands);
        foreach (var (option, value) in words.Zip(words.Skip(1).Append("--"), (word, next) => (Word: word, Next: next)).Where(pair => pair.Word.StartsWith("--", StringComparison.Ordinal)))
        {
            var read = Assert.IsType<OptionResult>(parsed.GetResult(option));
            Assert.Equal(option, read.Option.Name);
            if (value.StartsWith("--", StringComparison.Ordinal))
                Assert.Empty(read.Tokens);
            else
                Assert.Contains(value, read.Tokens.Select(token => token.Value));
        }
    }

    [Fact]
    public async Task Every_released_command_and_option_exists()
    {
        var released = File.ReadLines(Path.Combine(AppContext.BaseDirectory, "released", "commands.txt"));
        // The simulation cannot be loaded into this process.
        var help = await Akkaha.Run(_scratch.Folder, "simulate", "--help");
        var simulate = Regex.Matches(help.Output, @"^  (--[a-z-]+)", RegexOptions.Multiline);

        string[] current =
        [
            .. Spellings(_root),
            .. Spellings(new Command("akkaha") { LabCommand.Create() }),
            .. simulate.Select(option => $"simulate {option.Groups[1]}"),
        ];

        Assert.Empty(released.Except(current));
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Commands_that_need_no_cluster_exit_as_before()
    {
        var node = $$"""
            akkaha {
              node = pve1
              data-directory = {{_scratch.Folder}}/data
              api.socket = {{_scratch.Folder}}/api.sock
              nodes { pve1 { address = "127.0.0.1:{{Ports.Free()}}" } }
            }
            """;
        _scratch.File("node.conf", node);
        _scratch.File("wrong.conf", node.Replace("node = pve1", "node = pve9", StringComparison.Ordinal));
        File.Copy(Path.Combine(AppContext.BaseDirectory, "released", "48c1a5b.db"), Path.Combine(_scratch.Folder, "a.db"));
        (int ExitCode, string Line)[] lines =
        [
            (2, "node check --config wrong.conf"),
            (2, "node run --config wrong.conf"),
            (2, "status --node nowhere"),
            (2, "add vm:100 --config node.conf"),
            (2, "add vm:x --disk nfs:/a.raw --config node.conf"),
            (2, "set vm:100 --config node.conf"),
            (2, "maintenance pve1 --config node.conf"),
            (0, "certificate authority --folder ca --name cluster --days 10"),
            (1, "certificate authority --folder ca"),
            (0, "certificate issue pve1 --folder ca --out pve1.p12 --host pve1 --host 10.0.0.1 --days 10"),
            (1, "certificate issue pve1 --folder ca --out pve1.p12"),
            (0, "state verify a.db"),
            (2, "state verify"),
            (2, "state restore a.db --config node.conf"),
            (0, "state restore a.db --config node.conf --all-newer-are-lost"),
            (0, "state backup b.db --config node.conf"),
            (0, "state verify --config node.conf"),
        ];
        foreach (var (exitCode, line) in lines)
        {
            var result = await Akkaha.Run(_scratch.Folder, line.Split(' '));
            Assert.True(exitCode == result.ExitCode, $"akkaha {line} ended with {result.ExitCode}: {result.Output}{result.Error}");
        }
    }

    private static IEnumerable<string> Spellings(Command command) =>
        command.Options.SelectMany(option => option.Aliases.Append(option.Name)).Concat(
            from child in command.Subcommands
            from name in child.Aliases.Append(child.Name)
            from rest in Spellings(child).Append("")
            select $"{name} {rest}".TrimEnd());

    private static string PathOf(CommandResult result) =>
        result.Parent is CommandResult { Command: not RootCommand } parent ? $"{PathOf(parent)} {result.Command.Name}" : result.Command.Name;
}
