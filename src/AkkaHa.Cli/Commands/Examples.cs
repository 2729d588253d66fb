using System.Collections.Immutable;
using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace AkkaHa.Cli.Commands;

/// <summary>Example command lines, shown in the main help and in the help of the commands they concern.</summary>
internal static class Examples
{
    internal sealed record Example(string Purpose, string Line)
    {
        /// <summary>Whether the main help shows it too.</summary>
        public bool IsEveryday { get; init; } = true;

        /// <summary>Other commands whose help shows it.</summary>
        public ImmutableArray<string> AlsoAt { get; init; } = [];
    }

    private const string Indent = "  ";

    public static ImmutableList<Example> All { get; } =
    [
        new("assess libvirt hosts", "akkaha assess kvm1 kvm2 kvm3") { IsEveryday = false },
        new("assess the loss of a rack", "akkaha assess --zone a=pve1,pve2 --fail a") { IsEveryday = false },
        new("check the cluster", "akkaha status"),
        new("mute a known problem", "akkaha problems mute node-down pve2 --for 3d") { IsEveryday = false },
        new("see why a guest is down", "akkaha explain vm:100") { AlsoAt = ["add", "clear", "set", "resource"] },
        new("retry a failed guest", "akkaha clear vm:100") { IsEveryday = false, AlsoAt = ["explain"] },
        new("show last night's events", "akkaha events --since 22:00"),
        new("show one guest's events", "akkaha events vm:100 --since 1d") { IsEveryday = false },
        new("add an existing guest", "akkaha add web01") { AlsoAt = ["resource"] },
        new("list unmanaged guests", "akkaha add") { IsEveryday = false },
        new("define a new guest", "akkaha add vm:100 --disk nfs:web.raw") { IsEveryday = false },
        new("stop a guest", "akkaha stop web01"),
        new("start a guest", "akkaha start web01") { IsEveryday = false },
        new("restart a guest", "akkaha restart web01 --wait") { IsEveryday = false },
        new("leave a guest alone", "akkaha set vm:100 --state ignored --for 30m") { IsEveryday = false },
        new("migrate a guest", "akkaha migrate vm:100 pve2 --wait") { AlsoAt = ["relocate"] },
        new("set a preferred node", "akkaha prefer vm:100 pve2") { AlsoAt = ["set", "group", "group add"] },
        new("create a node group", "akkaha group add fast pve1=1 pve2=2") { IsEveryday = false, AlsoAt = ["set"] },
        new("assign a guest to a group", "akkaha set vm:100 --group fast")
        {
            IsEveryday = false,
            AlsoAt = ["group", "group add"],
        },
        new("keep two guests apart", "akkaha affinity add web apart vm:100 vm:101"),
        new("drain a node", "akkaha maintenance pve1 --enable") { AlsoAt = ["node", "node leave"] },
        new("end its maintenance", "akkaha maintenance pve1 --disable") { AlsoAt = ["node"] },
        new("patch and reboot all nodes", "akkaha rolling start --run upgrade --reboot"),
        new("test the fence devices", "akkaha fence test") { AlsoAt = ["drill"] },
        new("list recovery times", "akkaha drill times"),
        new("confirm that a node is off", "akkaha fence confirm pve3 --i-know-it-is-off") { IsEveryday = false },
        new("preview a cluster shutdown", "akkaha cluster shutdown --within 5m --dry-run") { IsEveryday = false },
        new("replace a broken node", "akkaha node replace pve3") { AlsoAt = ["quorum", "voter", "fence", "cluster", "setup"] },
        new("change a cluster setting", "akkaha config edit") { IsEveryday = false },
        new("add a BMC or a plug", "akkaha setup --bmc pve1=10.0.1.1") { IsEveryday = false },
        new("change the BMC password", "akkaha config apply --secret power-switches=FILE") { IsEveryday = false },
        new("add a read-only user", "akkaha api user anna --role viewer --file") { AlsoAt = ["certificate"] },
        new("remove a user", "akkaha api user anna --remove") { IsEveryday = false },
        new("create a token for Prometheus", "akkaha api token create prometheus --for 365d") { IsEveryday = false },
        new("shut out a lost laptop", "akkaha certificate revoke alice") { IsEveryday = false },
        new("renew all node certificates", "akkaha certificate renew") { IsEveryday = false },
        new("replace the authority", "akkaha certificate authority --replace") { IsEveryday = false },
        new("collect a bug report", "akkaha doctor --report report.txt") { IsEveryday = false },
        new("back up the state", "akkaha state backup /backup/"),
    ];

    /// <summary>The examples for a command path such as "group add"; for the empty path, the everyday ones.</summary>
    public static IEnumerable<Example> Of(string path) => path.Length == 0
        ? All.Where(example => example.IsEveryday)
        : All.Where(example => $"{example.Line} ".StartsWith($"akkaha {path} ", StringComparison.Ordinal)
            || example.AlsoAt.Contains(path));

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
            HelpProcedures.Write(output, path);
            var examples = Of(path).ToList();
            if (examples.Count == 0)
                return 0;
            output.WriteLine("Examples:");
            var width = examples.Max(example => example.Purpose.Length);
            foreach (var example in examples)
                output.WriteLine($"{Indent}{example.Purpose.PadRight(width)}{Indent}{example.Line}");
            output.WriteLine();
            return 0;
        }
    }
}
