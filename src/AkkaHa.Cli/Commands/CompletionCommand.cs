using System.CommandLine;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary>
/// <c>akkaha completion bash | zsh</c>: prints a script that gets its completions from the command-line parser.
/// </summary>
internal static class CompletionCommand
{
    private const string Bash = """
        # akkaha: completion for bash. Save as /etc/bash_completion.d/akkaha, or run: source <(akkaha completion bash)
        _akkaha() {
            local IFS=$'\n' line=${COMP_LINE:0:COMP_POINT}
            COMPREPLY=($(compgen -W "$(akkaha "[suggest:${#line}]" "$line" 2>/dev/null)" -- "${COMP_WORDS[COMP_CWORD]}"))
        }
        complete -o default -F _akkaha akkaha
        """;

    private const string Zsh = """
        #compdef akkaha
        # akkaha: completion for zsh. Save as _akkaha in $fpath, or run: source <(akkaha completion zsh)
        _akkaha() {
            local line="${LBUFFER}"
            compadd -- ${(f)"$(akkaha "[suggest:${#line}]" "$line" 2>/dev/null)"}
        }
        compdef _akkaha akkaha
        """;

    public static Command Create()
    {
        var shell = new Argument<string>("shell") { Description = "bash or zsh." };
        shell.AcceptOnlyFromAmong("bash", "zsh");
        var command = new Command("completion", "Print a shell completion script.") { shell };
        command.SetAction(parsed =>
        {
            Console.WriteLine(parsed.GetValue(shell) == "bash" ? Bash : Zsh);
            return ExitCodes.Ok;
        });
        return command;
    }
}
