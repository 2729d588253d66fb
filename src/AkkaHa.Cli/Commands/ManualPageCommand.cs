using System.CommandLine;
using System.Text;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary><c>akkaha manual-page</c>: generates akkaha(1) from the commands when a package is built.</summary>
internal static class ManualPageCommand
{
    public static Command Create(RootCommand root)
    {
        var command = new Command("manual-page", "Write the manual page akkaha(1).") { Hidden = true };
        command.SetAction(_ =>
        {
            Console.Write(Of(root));
            return ExitCodes.Ok;
        });
        return command;
    }

    internal static string Of(RootCommand root)
    {
        var page = new StringBuilder()
            .Append(".TH AKKAHA 1\n.SH NAME\nakkaha \\- keep virtual machines running when nodes die\n")
            .Append(".SH SYNOPSIS\n.B akkaha\n.I command\n[options]\n.SH DESCRIPTION\n")
            .Append(Text(root.Description)).Append('\n')
            .Append(
                "Commands connect to the local daemon, or to the node given by \\-\\-node, "
                + "\\-\\-config or the variable AKKAHA_NODE.\n")
            .Append(".SH COMMANDS\n");
        foreach (var command in root.Subcommands.Where(c => !c.Hidden))
            Add(page, command, "");
        return page
            .Append(".SH EXIT STATUS\n0 success; 1 failure; 2 invalid input, nothing was changed.\n")
            .Append(".SH FILES\n/etc/akkaha/node.conf, /run/akkaha/api.sock, /var/lib/akkaha\n")
            .ToString();
    }

    private static void Add(StringBuilder page, Command command, string parent)
    {
        var name = parent + command.Name;
        if (command.Subcommands.Count > 0)
        {
            foreach (var inner in command.Subcommands.Where(c => !c.Hidden))
                Add(page, inner, name + " ");
            return;
        }

        page.Append(".TP\n.B ").Append(Text(name));
        foreach (var argument in command.Arguments.Where(a => !a.Hidden))
            page.Append(" \\fI").Append(Text(argument.Name)).Append("\\fR");
        page.Append('\n').Append(Text(command.Description)).Append('\n');
        var options = command.Options
            .Where(o => !o.Hidden && o.Name is not ("--node" or "--config" or "--tls" or "--help")).ToList();
        if (options.Count == 0)
            return;
        page.Append(".RS\n");
        foreach (var option in options)
            page.Append(".TP\n.B ").Append(Text(option.Name)).Append('\n').Append(Text(option.Description)).Append('\n');
        page.Append(".RE\n");
    }

    /// <summary>Escapes text for roff, where a line that begins with a dot or a quote is a request.</summary>
    private static string Text(string? text)
    {
        var safe = (text ?? "").Replace("\\", "\\e", StringComparison.Ordinal).Replace("-", "\\-", StringComparison.Ordinal);
        return safe.StartsWith('.') || safe.StartsWith('\'') ? "\\&" + safe : safe;
    }
}
