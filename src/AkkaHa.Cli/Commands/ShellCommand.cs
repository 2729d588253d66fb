using System.CommandLine;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary>
/// <c>akkaha shell</c>: an interactive prompt with live cluster events above it. It runs bash, which provides history,
/// completion, line editing and pipes.
/// </summary>
internal static class ShellCommand
{
    private const string Shell = "bash";

    // Each event is printed on a new line inserted above the prompt. Earlier output scrolls up.
    private const string Setup = """
        rm -f -- "$BASH_SOURCE"
        HISTFILE=~/.akkaha_history HISTCONTROL=ignoredups PS1='akkaha> '
        shopt -s histappend checkwinsize
        _akkaha_in_shell() {
            local IFS=$'\n' line="akkaha ${COMP_LINE:0:COMP_POINT}" options words
            [ ${#AKKAHA_OPTIONS[@]} = 0 ] || printf -v options '"%s" ' "${AKKAHA_OPTIONS[@]}"
            words=$(AKKAHA_SHELL_OPTIONS=$options "$AKKAHA" "[suggest:${#line}]" "$line" 2>/dev/null)
            COMPREPLY=($(compgen -W "$words" -- "${COMP_WORDS[COMP_CWORD]}"))
        }
        _akkaha_events() {
            "$AKKAHA" events --follow --since 1s "${AKKAHA_OPTIONS[@]}" 2>/dev/null | while IFS= read -r event; do
                read -r _ width < <(stty size < /dev/tty)
                printf '\e7\e[S\e[A\r\e[L\e[2m%s\e[0m\e8' "${event:0:width}"
            done
        }
        help() { "$AKKAHA" "$@" --help; }
        complete -o default -F _akkaha_in_shell {{names}}
        complete -I -W "{{names}} help exit"
        bind -x '"\C-l": printf "\e[2J\e[2;1H"' 2>/dev/null
        _akkaha_events &
        trap "kill -- -$! 2>/dev/null" EXIT
        disown
        echo "Enter commands without 'akkaha', such as: status. 'help' lists them, Tab completes, 'exit' quits."
        """;

    public static Command Create(Command root)
    {
        var node = new Option<string?>("--node") { Description = "The node to connect to: HOST:PORT or a name." };
        var config = new Option<FileInfo?>("--config")
        {
            Description = "Connect to the node that this configuration file describes.",
        };
        var command = new Command("shell", "Open a prompt with history, completion and live events.") { node, config };
        command.SetAction((parsed, _) => CommandRunner.Run(() => Task.FromResult(Become(
            root, [.. Given(node.Name, parsed.GetValue(node)), .. Given(config.Name, parsed.GetValue(config)?.FullName)]))));
        return command;
    }

    /// <summary>The rc file for bash.</summary>
    internal static string Script(Command root, string program, IReadOnlyList<string> options)
    {
        var commands = root.Subcommands.Where(c => !c.Hidden && c.Name != "shell").ToList();
        var functions = commands.Select(c =>
            $"{c.Name}() {{ \"$AKKAHA\" {c.Name} \"$@\"{(ConnectsToNode(c) ? " \"${AKKAHA_OPTIONS[@]}\"" : "")}; }}");
        return string.Join('\n', [
            $"AKKAHA={Quoted(program)} AKKAHA_OPTIONS=({string.Join(' ', options.Select(Quoted))})",
            Setup.Replace("{{names}}", string.Join(' ', commands.Select(c => c.Name)), StringComparison.Ordinal),
            // These come last, because some shadow bash builtins such as 'set'.
            .. functions, ""]);
    }

    private static int Become(Command root, IReadOnlyList<string> options)
    {
        if (Console.IsInputRedirected)
            throw new FormatException("The shell requires a terminal. In scripts, run each command directly.");
        var bash = ToolPath.Require(Shell);
        var file = Path.GetTempFileName();
        File.WriteAllText(file, Script(root, Environment.ProcessPath!, options));
        var problem = ProcessImage.Replace(bash, ["--noprofile", "--rcfile", file, "-i"], new Dictionary<string, string>());
        File.Delete(file);
        throw new OperatorException($"{bash} cannot be started: {problem}");
    }

    private static bool ConnectsToNode(Command command) =>
        command.Subcommands.Count > 0
            ? command.Subcommands.Any(ConnectsToNode)
            : command.Options.Any(o => o.Name == "--node") && command.Options.Any(o => o.Name == "--config");

    private static string[] Given(string name, string? value) => value is null ? [] : [name, value];

    private static string Quoted(string text) => $"'{text.Replace("'", "'\\''", StringComparison.Ordinal)}'";
}
