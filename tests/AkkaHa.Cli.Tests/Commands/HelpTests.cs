using System.CommandLine;
using AkkaHa.Cli.Commands;

namespace AkkaHa.Cli.Tests.Commands;

/// <summary>The help texts alone lead to the right command.</summary>
public sealed class HelpTests
{
    private static readonly RootCommand _root = CommandLine.Root((_, _) => Task.FromResult(0));

    public static TheoryData<string> Lines => [.. Examples.All.Select(example => example.Line).Concat(HelpProcedures.Commands).Distinct()];

    [Theory]
    [InlineData("", "web page")]
    [InlineData("", "akkaha node replace")]
    [InlineData("", "akkaha explain vm:100")]
    [InlineData("", "akkaha maintenance pve1 --enable")]
    [InlineData("", "akkaha state backup")]
    [InlineData("", "akkaha events --since 22:00")]
    [InlineData("api", "https://NODE:4480/")]
    [InlineData("api", "akkaha api user anna --role viewer")]
    [InlineData("node", "akkaha node replace")]
    [InlineData("quorum", "akkaha node replace")]
    [InlineData("voter", "akkaha node replace")]
    [InlineData("fence", "akkaha fence test")]
    [InlineData("", "akkaha prefer vm:100 pve2")]
    [InlineData("group add", "akkaha set vm:100 --group")]
    [InlineData("affinity add", "akkaha affinity add web apart vm:100 vm:101")]
    [InlineData("state restore", "akkaha voter add pve2")]
    [InlineData("state restore", "restore nothing")]
    [InlineData("node replace", "1. akkaha maintenance pve3 --enable --wait")]
    [InlineData("node replace", "akkaha setup --join pve1")]
    [InlineData("group", "lowest is preferred")]
    [InlineData("api", "--file")]
    public void Help_mentions_the_expected_text(string command, string what) =>
        Assert.Contains(what, Help(command), StringComparison.Ordinal);

    [Theory]
    [MemberData(nameof(Lines))]
    public void Commands_shown_in_help_parse(string line) =>
        Assert.Empty(_root.Parse(ProxmoxSyntax.Translate(line.Split(' ')[1..])).Errors);

    [Fact]
    public void Commands_shown_in_help_fit_80_columns()
    {
        foreach (var command in All(_root))
        {
            var help = Help(UsageError.PathOf(command));
            Assert.All(help.Split('\n').Where(line => line.Contains("  akkaha ", StringComparison.Ordinal) || line.Contains(". akkaha ", StringComparison.Ordinal)), line => Assert.True(line.Length <= 80, line));
        }
    }

    [Theory]
    [InlineData("enable vm:101", "akkaha start vm:101")]
    [InlineData("stop", "akkaha stop web01")]
    [InlineData("move vm:104 pve3", "akkaha migrate vm:104 pve3")]
    [InlineData("move 104 pve3", "akkaha migrate vm:104 pve3")]
    [InlineData("move", "akkaha migrate vm:100 pve2")]
    [InlineData("drain pve2", "akkaha maintenance pve2 --enable")]
    [InlineData("replace pve2", "akkaha node replace pve2")]
    [InlineData("gui", "akkaha api --help")]
    [InlineData("user anna", "akkaha api user anna")]
    [InlineData("user add anna", "akkaha api user")]
    [InlineData("node maintenance pve1", "akkaha maintenance pve1")]
    [InlineData("maintenance pve1 enable", "did you mean --enable?")]
    [InlineData("migrate vm:100", "akkaha migrate vm:100 pve2")]
    public void A_command_from_another_program_gets_a_suggestion(string typed, string expected) =>
        Assert.Contains(expected, UsageError.Of(_root.Parse(typed)), StringComparison.Ordinal);

    private static string Help(string command)
    {
        using var written = new StringWriter();
        _root.Parse($"{command} --help").Invoke(new InvocationConfiguration { Output = written });
        return written.ToString();
    }

    private static IEnumerable<Command> All(Command command) => command.Subcommands.Where(c => !c.Hidden).SelectMany(All).Prepend(command);
}
