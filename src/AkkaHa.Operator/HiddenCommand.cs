using System.CommandLine;

namespace AkkaHa.Operator;

/// <summary>Builds an internal command with which AkkaHa starts a helper process.</summary>
internal static class HiddenCommand
{
    /// <summary>A command that is not listed in the help, and passes its arguments on unparsed.</summary>
    public static Command Create(string name, string description, Func<IReadOnlyList<string>, CancellationToken, Task<int>> run)
    {
        var arguments = new Argument<string[]>("arguments") { Arity = ArgumentArity.ZeroOrMore };
        var command = new Command(name, description) { arguments };
        command.Hidden = true;
        command.TreatUnmatchedTokensAsErrors = false;
        command.SetAction((parsed, stop) => run([.. parsed.GetValue(arguments) ?? [], .. parsed.UnmatchedTokens], stop));
        return command;
    }
}
