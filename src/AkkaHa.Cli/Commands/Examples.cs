using System.Collections.Immutable;
using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace AkkaHa.Cli.Commands;

/// <summary>What people type for what they want: help shows it below the commands, and below each command that it is of.</summary>
internal static class Examples
{
    /// <param name="What">What somebody wants.</param>
    /// <param name="Line">What to type for it.</param>
    internal sealed record Example(string What, string Line)
    {
        /// <summary>Whether the first help shows it, too.</summary>
        public bool IsEveryday { get; init; } = true;

        /// <summary>Commands beside its own where somebody may look for it.</summary>
        public ImmutableArray<string> AlsoAt { get; init; } = [];
    }

    private const string Indent = "  ";

    public static ImmutableList<Example> All { get; } =
    [
        new("see what is wrong", "akkaha status"),
        new("see why a guest is down", "akkaha explain vm:100") { AlsoAt = ["add", "clear", "set", "resource"] },
        new("try it again after that", "akkaha clear vm:100") { IsEveryday = false, AlsoAt = ["explain"] },
        new("read what happened at night", "akkaha events --since 22:00"),
        new("the same of one guest", "akkaha events vm:100 --since 1d") { IsEveryday = false },
        new("add a guest", "akkaha add vm:100 --disk nfs:web.raw") { AlsoAt = ["resource"] },
        new("see what runs without HA", "akkaha add") { IsEveryday = false },
        new("take that over as it runs", "akkaha add web01") { IsEveryday = false },
        new("stop a guest", "akkaha set vm:100 --state stopped"),
        new("start a guest", "akkaha set vm:100 --state started") { IsEveryday = false },
        new("move a guest", "akkaha migrate vm:100 pve2 --wait") { AlsoAt = ["relocate"] },
        new("let a guest prefer a node", "akkaha prefer vm:100 pve2") { AlsoAt = ["set", "group", "group add"] },
        new("make a group of nodes", "akkaha group add fast pve1=1 pve2=2") { IsEveryday = false, AlsoAt = ["set"] },
        new("and put a guest into it", "akkaha set vm:100 --group fast") { IsEveryday = false, AlsoAt = ["group", "group add"] },
        new("keep two guests apart", "akkaha affinity add web apart vm:100 vm:101"),
        new("empty a node for work on it", "akkaha maintenance pve1 --enable") { AlsoAt = ["node", "node leave"] },
        new("and have its guests back", "akkaha maintenance pve1 --disable") { AlsoAt = ["node"] },
        new("patch and reboot all nodes in turn", "akkaha rolling start --run upgrade --reboot"),
        new("test the fence devices", "akkaha fence test") { AlsoAt = ["drill"] },
        new("say that a dead node is off", "akkaha fence confirm pve3 --i-know-it-is-off") { IsEveryday = false },
        new("replace a broken node", "akkaha node replace pve3") { AlsoAt = ["quorum", "voter", "fence", "cluster", "setup"] },
        new("change a setting on all nodes", "akkaha config edit") { IsEveryday = false },
        new("change the BMC password", "akkaha config apply --secret power-switches=FILE") { IsEveryday = false },
        new("let a colleague only look", "akkaha api user anna --role viewer --file") { AlsoAt = ["certificate"] },
        new("back up the state", "akkaha state backup /backup/"),
    ];

    /// <summary>Those that fit a command, by its name with those above it; the everyday ones where it is empty.</summary>
    public static IEnumerable<Example> Of(string path) => path.Length == 0
        ? All.Where(example => example.IsEveryday)
        : All.Where(example => $"{example.Line} ".StartsWith($"akkaha {path} ", StringComparison.Ordinal) || example.AlsoAt.Contains(path));

    /// <summary>Has the help of every command show its examples.</summary>
    public static void AddTo(RootCommand root)
    {
        var help = root.Options.OfType<HelpOption>().Single();
        help.Action = new HelpWithExamples((HelpAction)help.Action!);
    }

    private sealed class HelpWithExamples(HelpAction help) : SynchronousCommandLineAction
    {
        public override int Invoke(ParseResult parseResult)
        {
            var path = UsageError.PathOf(parseResult.CommandResult.Command);
            var output = parseResult.InvocationConfiguration.Output;
            if (parseResult.CommandResult.Command is RootCommand root)
                CommandGroups.WriteHelp(root, output);
            else
                help.Invoke(parseResult);
            Steps.Write(output, path);
            var examples = Of(path).ToList();
            if (examples.Count == 0)
                return 0;
            output.WriteLine("To do this, type:");
            var width = examples.Max(example => example.What.Length);
            foreach (var example in examples)
                output.WriteLine($"{Indent}{example.What.PadRight(width)}{Indent}{example.Line}");
            output.WriteLine();
            return 0;
        }
    }
}
