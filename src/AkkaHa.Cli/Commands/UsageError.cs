using System.CommandLine;
using AkkaHa.Node.Settings;

namespace AkkaHa.Cli.Commands;

/// <summary>Describes a command-line error in two lines. The full help would bury it.</summary>
internal static class UsageError
{
    // Command names from other tools, with their equivalents. {0} and {1} are the arguments that were typed, or else
    // those of the example.
    private static readonly Dictionary<string, (string Line, string Example)> _synonyms = new(StringComparer.OrdinalIgnoreCase)
    {
        ["enable"] = ("start {0}", "vm:100"),
        ["shutdown"] = ("stop {0}", "vm:100"),
        ["disable"] = ("set {0} --state disabled", "vm:100"),
        ["retry"] = ("clear {0}", "vm:100"),
        ["cleanup"] = ("clear {0}", "vm:100"),
        ["why"] = ("explain {0}", "vm:100"),
        ["delete"] = ("remove {0}", "vm:100"),
        ["rm"] = ("remove {0}", "vm:100"),
        ["move"] = ("migrate {0} {1}", "vm:100 pve2"),
        ["list"] = ("resource list", ""),
        ["ls"] = ("resource list", ""),
        ["vm"] = ("resource list", ""),
        ["guest"] = ("resource list", ""),
        ["guests"] = ("resource list", ""),
        ["nodes"] = ("status", ""),
        ["log"] = ("events --since 1d", ""),
        ["logs"] = ("events --since 1d", ""),
        ["history"] = ("events --since 1d", ""),
        ["check"] = ("doctor", ""),
        ["backup"] = ("state backup {0}", "FILE"),
        ["restore"] = ("state restore {0}", "FILE"),
        ["replace"] = ("node replace {0}", "pve1"),
        ["drain"] = ("maintenance {0} --enable", "pve1"),
        ["evacuate"] = ("maintenance {0} --enable", "pve1"),
        ["standby"] = ("maintenance {0} --enable", "pve1"),
        ["unstandby"] = ("maintenance {0} --disable", "pve1"),
        ["stonith"] = ("fence test", ""),
        ["constraint"] = ("group --help, or affinity --help", ""),
        ["rule"] = ("group --help, or affinity --help", ""),
        ["rules"] = ("group --help, or affinity --help", ""),
        ["join"] = ("setup --join {0}", "pve1"),
        ["user"] = ("api user {0}", "NAME"),
        ["web"] = ("api --help", ""),
        ["webpage"] = ("api --help", ""),
        ["page"] = ("api --help", ""),
        ["gui"] = ("api --help", ""),
        ["ui"] = ("api --help", ""),
    };

    public static string Of(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        var path = PathOf(command);
        var program = path.Length == 0 ? "akkaha" : $"akkaha {path}";
        var problem = parsed.UnmatchedTokens.Count > 0
            ? Unknown(
                parsed.UnmatchedTokens, parsed.Tokens.FirstOrDefault()?.Value == parsed.UnmatchedTokens[0], command,
                program)
            : Examples.Of(path).FirstOrDefault() is { } example
                ? $"{parsed.Errors[0].Message.TrimEnd('.')}. For example: {example.Line}"
                : parsed.Errors[0].Message;
        return $"{problem}{Environment.NewLine}Run '{program} --help' for usage.";
    }

    /// <summary>A command's path, such as "group add"; empty for the root.</summary>
    public static string PathOf(Command command) =>
        string.Join(' ', Ancestors(command).Where(c => c is not RootCommand).Reverse().Select(c => c.Name));

    private static string Unknown(IReadOnlyList<string> words, bool isFirst, Command command, string program)
    {
        var word = words[0];
        var root = Ancestors(command).Last();
        // The unknown word may precede a known command: 'akkaha user add anna'.
        if ((command == root || isFirst) && _synonyms.TryGetValue(word, out var here))
        {
            var arguments = here.Example.Split(' ').Select((example, i) => words.Count <= i + 1 ? example
                : example.StartsWith("vm:", StringComparison.Ordinal) ? ProxmoxSyntax.Resource(words[i + 1])
                : words[i + 1]);
            return $"akkaha does not recognize '{word}'; run: akkaha {string.Format(null, here.Line, [.. arguments])}";
        }

        if (command != root && root.Subcommands.FirstOrDefault(c => !c.Hidden && c.Name == word) is { } elsewhere)
        {
            return $"{program} does not recognize '{word}'; run: "
                + $"akkaha {elsewhere.Name}{string.Concat(words.Skip(1).Select(w => $" {w}"))}";
        }
        var options = Ancestors(command).SelectMany(c => c.Options).Where(o => !o.Hidden).Select(o => o.Name).ToList();
        var known = word.StartsWith('-') ? options : command.Subcommands.Where(c => !c.Hidden).Select(c => c.Name);
        var meant = Spelling.Nearest(word, known) ?? options.Find(option => option == "--" + word);
        return meant is null
            ? $"{program} does not recognize '{word}'."
            : $"{program} does not recognize '{word}'; did you mean {meant}?";
    }

    private static IEnumerable<Command> Ancestors(Command command)
    {
        for (Command? c = command; c is not null; c = c.Parents.OfType<Command>().FirstOrDefault())
            yield return c;
    }
}
