using System.CommandLine;

namespace AkkaHa.Cli.Commands;

/// <summary>The top-level commands, grouped by task for <c>akkaha --help</c> and the reference.</summary>
internal static class CommandGroups
{
    /// <summary>One line of the help. A task with a single command is described by that command.</summary>
    private sealed record Topic(string Commands, string? Summary = null)
    {
        public string[] Names => Commands.Split(", ");
    }

    private static readonly (string Title, Topic[] Topics)[] Groups =
    [
        ("Set up the cluster",
        [
            new("assess"), new("setup"), new("doctor"), new("config"), new("guard"),
            new("proxmox, import", "Take guests over from Proxmox's ha-manager, or out of Proxmox."),
            new("pacemaker"),
            new("certificate, api", "Manage access: certificates, users and tokens."),
        ]),
        ("Monitor",
        [
            new("status, problems", "Show nodes, guests and problems, with the next step for each."),
            new("events, alerts", "Show what has happened, and check that alerts arrive."),
            new("explain, plan", "Explain a guest's placement, or preview a failover."),
            new("storage"),
        ]),
        ("Manage guests",
        [
            new("add, remove", "Make a guest highly available, or stop managing it."),
            new("start, stop, restart", "Start or stop a guest and keep it so, or restart it."),
            new("resource, set", "Show or change a guest's configuration."),
            new("migrate, relocate", "Move a guest to another node, live or with a restart."),
            new("prefer, group, affinity", "Choose where guests run, and with which others."),
            new("rebalance"), new("console"),
        ]),
        ("Maintain nodes",
        [
            new("maintenance, rolling", "Drain a node, or patch and reboot all nodes in turn."),
            new("node"),
            new("cluster, shutdown-policy", "Set the cluster's options, shut it down, or uninstall AkkaHa."),
            new("disarm, arm", "Suspend and resume HA, as for network maintenance."),
        ]),
        ("Recover",
        [
            new("clear, thaw", "Start a guest that is in error, or frozen until its node returns."),
            new("fence"),
            new("quorum, voter", "Show or change the votes, or recover from a lost majority."),
            new("state"),
        ]),
        ("Test failover", [new("drill"), new("lab, simulate", "Run a test cluster on this machine, or simulate one.")]),
        ("Shell", [new("shell, completion", "Open a prompt with live events, or print a completion script.")]),
    ];

    public static IEnumerable<IGrouping<string, Command>> Of(Command root) =>
        from part in Groups
        from name in part.Topics.SelectMany(topic => topic.Names)
        group Find(root, name) by part.Title;

    public static void WriteHelp(Command root, TextWriter output)
    {
        output.WriteLine($"{root.Description}\n\nUsage: akkaha COMMAND [--help] | akkaha --version\n\nCommands:");
        var width = Groups.SelectMany(part => part.Topics).Max(topic => topic.Commands.Length);
        foreach (var (title, topics) in Groups)
        {
            output.WriteLine($" {title}");
            foreach (var (commands, summary) in topics)
                output.WriteLine($"  {commands.PadRight(width)}  {summary ?? FirstSentence(Find(root, commands))}");
        }

        output.WriteLine();
    }

    private static Command Find(Command root, string name) => root.Subcommands.Single(command => command.Name == name);

    private static string FirstSentence(Command command) => command.Description!.Split(". ")[0].TrimEnd('.') + ".";
}
