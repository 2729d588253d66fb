using System.Collections.Immutable;
using System.CommandLine;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Reload;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Cluster;

/// <summary><c>akkaha config show | diff | apply | edit | reload</c>.</summary>
internal static class ConfigCommand
{
    private const int MaxSecretBytes = 1024 * 1024;

    public static Command Create() => new("config", "Show and change the configuration of all nodes at once.")
    {
        OperatorCommand.Create("show", "Print the running cluster.conf, with secrets hidden.", [], [], _ => Show),
        Change("diff", "Validate a file on all nodes and show what it would change.", isDryRun: true),
        Change("apply", "Validate a file on all nodes, and put it and its secrets into effect.", isDryRun: false),
        OperatorCommand.Create("edit", "Open cluster.conf in $EDITOR, then apply it.", [], [], _ => Edit),
        OperatorCommand.Create("reload", "Reload one node's configuration files, like 'systemctl reload'.", [], [],
            _ => async (client, node, _) => Print(await client.Ask(node, new ReloadConfig()).ConfigureAwait(false), Console.Out)),
    };

    public static int Print(ConfigReport report, TextWriter output)
    {
        var changes = report.Nodes.GroupBy(node => string.Join('\n', node.Changes), node => node.Node).ToList();
        foreach (var same in changes.Where(same => same.Key.Length > 0))
            output.WriteLine(changes.Count == 1 ? same.Key : $"On {string.Join(", ", same)}:\n{same.Key}");
        if (changes is [{ Key: "" }])
            output.WriteLine("No changes.");
        var failed = report.Nodes.FindAll(node => node.Error is not null);
        if (report.Committed is { } revision)
        {
            var nodes = string.Join(", ", report.Nodes.Except(failed).Select(node => node.Node));
            output.WriteLine(FormattableString.Invariant($"Revision {revision} is in effect on {nodes}."));
        }

        if (!report.Absent.IsEmpty)
            output.WriteLine($"Not reached: {string.Join(", ", report.Absent)}. A node catches up when it returns.");
        var restarts = report.Nodes.GroupBy(node => string.Join(", ", node.NeedRestart), node => node.Node);
        foreach (var same in restarts.Where(same => same.Key.Length > 0))
        {
            output.WriteLine($"Needs a restart: {same.Key}. "
                + $"Run 'systemctl restart akkaha' on {string.Join(", ", same)}, one node at a time.");
        }

        foreach (var node in failed)
            Console.Error.WriteLine($"{node.Node} could not install it, and keeps trying: {node.Error}");
        return failed.IsEmpty ? ExitCodes.Ok : ExitCodes.Failed;
    }

    private static async Task<int> Show(OperatorClient client, NodeEndpoint node, CancellationToken stop)
    {
        var shown = await client.Ask(node, new ShowConfig()).ConfigureAwait(false);
        await Console.Out.WriteAsync(shown.Text.AsMemory(), stop).ConfigureAwait(false);
        return ExitCodes.Ok;
    }

    private static Command Change(string name, string description, bool isDryRun)
    {
        var file = new Argument<string?>("file")
        {
            Description = "The new cluster.conf. Default: the one on the node's disk; with --secret, the running one.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var secret = new Option<string[]>("--secret")
        {
            Description = "NAME=FILE: the new content of /etc/akkaha/secrets/NAME. May be repeated.",
        };
        return OperatorCommand.Create(name, description, [file], [secret], parsed => async (client, node, _) =>
        {
            // Read only now: the native program may first exec the .NET program, and a pipe can be read only once.
            ImmutableList<ConfigFile> secrets = [.. (parsed.GetValue(secret) ?? []).Select(ReadSecret)];
            if (secrets.DistinctBy(each => each.Name).Count() < secrets.Count)
                throw new FormatException("--secret names the same secret twice.");
            var text = parsed.GetValue(file) is { } path ? ReadText(path) : null;
            var change =
                new ChangeConfig { Text = text, Secrets = secrets, ReadsDisk = secrets.IsEmpty, IsDryRun = isDryRun };
            return Print(await client.Ask(node, change).ConfigureAwait(false), Console.Out);
        });
    }

    private static async Task<int> Edit(OperatorClient client, NodeEndpoint node, CancellationToken stop)
    {
        var shown = await client.Ask(node, new ShowConfig()).ConfigureAwait(false);
        var directory = Directory.CreateTempSubdirectory("akkaha-config-");
        var path = Path.Combine(directory.FullName, SharedText.FileName);
        await File.WriteAllTextAsync(path, shown.Text, stop).ConfigureAwait(false);
        try
        {
            string[] editor = ["-c", "eval \"${VISUAL:-${EDITOR:-$(command -v editor || echo vi)}}\" '\"$0\"'", path];
            // Ctrl-C is a key of the editor, and must not end it.
            var editing = TerminalTool.RunAsync("sh", editor, new Dictionary<string, string>(), CancellationToken.None);
            if (await editing.ConfigureAwait(false) != 0)
                throw new OperatorException("The editor failed. Nothing was changed.");
            var change = new ChangeConfig { Text = ReadText(path), BasedOn = shown.Revision };
            var report = change.Text == shown.Text ? null : await client.Ask(node, change)
                .ConfigureAwait(false);
            directory.Delete(recursive: true);
            if (report is not null)
                return Print(report, Console.Out);
            Console.WriteLine("No changes.");
            return ExitCodes.Ok;
        }
        catch (OperatorException e)
        {
            throw new OperatorException($"{e.Message}\nYour text is saved. Fix it, then run: akkaha config apply {path}")
            {
                IsInputWrong = e.IsInputWrong,
            };
        }
    }

    private static string ReadText(string path)
    {
        try
        {
            return SourceFile.ReadIfExists(path) ?? throw new FormatException($"{path} does not exist.");
        }
        catch (IOException e)
        {
            throw new FormatException($"{path} cannot be read: {e.Message}.", e);
        }
    }

    // The errors do not repeat the value, in case somebody has typed the secret itself.
    private static ConfigFile ReadSecret(string option)
    {
        if (option.Split('=', 2) is not [var name, var path] || !File.Exists(path))
            throw new FormatException("--secret takes NAME=FILE with an existing file, such as bmc=/root/password.");
        using var file = File.OpenRead(path);
        var content = new byte[MaxSecretBytes];
        return file.ReadAtLeast(content, content.Length, throwOnEndOfStream: false) is > 0 and < MaxSecretBytes and var length
            ? new(ConfigFiles.SecretPrefix + name, [.. content.AsSpan(0, length)])
            : throw new FormatException($"--secret {name}: {path} is empty, or larger than 1 MiB.");
    }
}
