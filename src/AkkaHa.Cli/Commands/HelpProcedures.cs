using System.Collections.Immutable;

namespace AkkaHa.Cli.Commands;

/// <summary>Procedures that take several commands, shown in the help of the main one.</summary>
internal static class HelpProcedures
{
    /// <param name="When">The situation that calls for it.</param>
    /// <param name="Lines">The commands, each with its purpose. A step without a command is manual.</param>
    internal sealed record Procedure(string When, ImmutableArray<(string Command, string Why)> Lines);

    private static readonly ImmutableDictionary<string, ImmutableArray<Procedure>> _all = new Dictionary<string, ImmutableArray<Procedure>>
    {
        ["state restore"] =
        [
            new("One node has lost its state (restore nothing: the others have it)", [
                ("systemctl stop akkaha", "on that node"),
                ("mv /var/lib/akkaha/journal.db* /root/", ""),
                ("systemctl start akkaha", "it regains its state and vote"),
            ]),
            new("All nodes have lost their state", [
                ("", "power off all nodes but one (pve1 in this example)"),
                ("systemctl stop akkaha", "on pve1, like all further commands"),
                ("akkaha state restore FILE --all-newer-are-lost --start", "newest backup"),
                ("", "keep the others off, or unplugged, until they can reach pve1"),
                ("", "start them one at a time"),
                ("akkaha voter add pve2", "for each node that is back"),
                ("akkaha status", "remove or stop guests that should not run"),
                ("akkaha arm", "HA starts the remaining guests"),
            ]),
        ],
        ["node replace"] =
        [
            new("The old machine still runs", [
                ("akkaha maintenance pve3 --enable --wait", "drain the node"),
                ("akkaha fence off pve3", "power it off"),
                ("akkaha setup --join pve1 --name pve3 --replace", "on the new machine"),
                ("akkaha fence test pve3", "once its devices control the new machine"),
                ("akkaha maintenance pve3 --disable", "its guests come back"),
            ]),
            new("The old machine is dead", [
                ("akkaha status", "follow its advice until pve3 is offline"),
                ("akkaha setup --join pve1 --name pve3 --replace", "on the new machine"),
                ("akkaha fence test pve3", "once its devices control the new machine"),
            ]),
        ],
    }.ToImmutableDictionary();

    public static IEnumerable<string> Commands => _all.Values.SelectMany(procedures => procedures)
        .SelectMany(procedure => procedure.Lines).Select(line => line.Command)
        .Where(command => command.StartsWith("akkaha ", StringComparison.Ordinal));

    /// <summary>Writes the procedures, if any, for a command path such as "node replace".</summary>
    public static void Write(TextWriter output, string path)
    {
        foreach (var procedure in _all.GetValueOrDefault(path, []))
        {
            output.WriteLine($"{procedure.When}:");
            foreach (var (number, (command, why)) in procedure.Lines.Index())
            {
                output.WriteLine(FormattableString.Invariant(
                    $"  {number + 1}. {command}{(command.Length > 0 && why.Length > 0 ? "   # " : "")}{why}"));
            }
            output.WriteLine();
        }
    }
}
