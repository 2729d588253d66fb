using System.CommandLine;

namespace AkkaHa.Cli.Commands;

/// <summary>The top-level commands, grouped by task for <c>akkaha --help</c> and the reference.</summary>
internal static class CommandGroups
{
    private static readonly (string Title, string[] Names)[] Groups =
    [
        ("Set up the cluster", ["setup", "doctor", "config", "proxmox", "guard", "certificate", "api"]),
        ("Monitor", ["status", "problems", "alerts", "events", "explain", "plan", "storage"]),
        ("Manage guests", ["add", "start", "stop", "set", "remove", "resource", "migrate", "relocate", "console", "import"]),
        ("Place guests", ["prefer", "group", "affinity", "rebalance"]),
        ("Maintain nodes", ["maintenance", "rolling", "node", "cluster", "shutdown-policy", "disarm", "arm"]),
        ("Recover", ["clear", "thaw", "fence", "quorum", "voter", "state"]),
        ("Test failover", ["drill", "lab", "simulate"]),
        ("Shell", ["shell", "completion"]),
    ];

    public static IEnumerable<IGrouping<string, Command>> Of(Command root) =>
        from command in root.Subcommands
        where !command.Hidden
        let index = Array.FindIndex(Groups, g => g.Names.Contains(command.Name))
        orderby index < 0, index, index < 0 ? 0 : Array.IndexOf(Groups[index].Names, command.Name)
        group command by index < 0 ? "Other" : Groups[index].Title;

    public static void WriteHelp(Command root, TextWriter output)
    {
        output.WriteLine($"{root.Description}\n\nUsage: akkaha COMMAND [--help] | akkaha --version\n\nCommands:");
        var width = root.Subcommands.Max(command => command.Name.Length);
        foreach (var group in Of(root))
        {
            output.WriteLine($" {group.Key}");
            foreach (var command in group)
                output.WriteLine($"  {command.Name.PadRight(width)}  {FirstSentence(command.Description ?? "")}");
        }

        output.WriteLine();
    }

    private static string FirstSentence(string text) =>
        text.IndexOf(". ", StringComparison.Ordinal) is > 0 and var end ? text[..(end + 1)] : text;
}
