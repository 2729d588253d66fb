using System.CommandLine;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary>Completes the names of guests, nodes and groups, by asking the node that the typed line selects.</summary>
internal sealed class NameCompletion(string line)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    [Flags]
    private enum Kinds
    {
        None = 0,
        Guests = 1,
        Nodes = 2,
        Groups = 4,
    }

    /// <summary>The options with which <c>akkaha shell</c> was started.</summary>
    private static string? ShellOptions => Environment.GetEnvironmentVariable("AKKAHA_SHELL_OPTIONS");

    public static void AddTo(Command root, string line) => new NameCompletion(line).AddTo(root);

    /// <summary>
    /// The shell expands the candidates, and a guest's name can be any text. Such a guest is offered by its ID.
    /// </summary>
    internal static bool IsPlain(string name) =>
        name is [not '-', ..] && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.');

    private static Kinds KindsOf(string command, string symbol) => (command.Split(' '), symbol) switch
    {
        (["drill", "show"] or ["setup" or "lab" or "simulate", ..], _) => Kinds.None,
        (_, "id" or "resources" or "--after") => Kinds.Guests,
        (_, "subject") or (["drill", "schedule"], "name") => Kinds.Guests | Kinds.Nodes,
        (_, "node" or "nodes" or "target" or "--on" or "--fail" or "--dead") => Kinds.Nodes,
        (["maintenance" or "node" or "voter" or "drill", ..] or ["certificate", "revoke"], "name") => Kinds.Nodes,
        (["group", "set" or "remove"], "name") or (_, "--group") => Kinds.Groups,
        _ => Kinds.None,
    };

    private void AddTo(Command command)
    {
        var path = UsageError.PathOf(command);
        foreach (var argument in command.Arguments.Where(each => KindsOf(path, each.Name) != Kinds.None))
            argument.CompletionSources.Add(_ => Names(KindsOf(path, argument.Name)));
        foreach (var option in command.Options.Where(each => KindsOf(path, each.Name) != Kinds.None))
            option.CompletionSources.Add(_ => Names(KindsOf(path, option.Name)));
        foreach (var child in command.Subcommands)
            AddTo(child);
    }

    private IEnumerable<string> Names(Kinds kinds)
    {
        try
        {
            return AskAsync(kinds).WaitAsync(Timeout, SystemClock.Instance).GetAwaiter().GetResult();
        }
        // Commands and options are still completed without a cluster.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return [];
        }
    }

    private async Task<List<string>> AskAsync(Kinds kinds)
    {
        var (option, selector) = (new NodeOption(), new Command("akkaha"));
        option.AddTo(selector);
        var endpoint = option.Endpoint(selector.Parse($"{ShellOptions} {line}"));
        await using var client = OperatorClient.Start(endpoint);
        var status = await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
        List<string> names = kinds.HasFlag(Kinds.Nodes) ? [.. status.Nodes.Select(node => node.Name.Value)] : [];
        if (kinds.HasFlag(Kinds.Guests))
            names.AddRange(status.Resources.Select(guest => IsPlain(guest.Name) ? guest.Name : $"{guest.Id}"));
        if (kinds.HasFlag(Kinds.Groups))
        {
            var known = await client.Ask(endpoint, new ResourceQuery(null)).ConfigureAwait(false);
            names.AddRange(known.Groups.Select(group => group.Name.Value).Where(IsPlain));
        }

        return names;
    }
}
