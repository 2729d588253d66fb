using AkkaHa.Core.Model;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Guests;

/// <summary>Resolves guest names for the running command. The cluster is asked only if a name was typed.</summary>
internal static class GuestNames
{
    private static readonly AsyncLocal<Lazy<Task<StatusReply>>> _status = new();

    /// <summary>Sets the node that the current command asks.</summary>
    public static void Use(Func<NodeEndpoint> node) => _status.Value = new(async () =>
    {
        var endpoint = node();
        await using var client = OperatorClient.Start(endpoint);
        return await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
    });

    /// <summary>The guest with this name.</summary>
    /// <exception cref="FormatException">No guest has the name, or several have.</exception>
    public static ResourceId Resolve(string name) => _status.Value is not { } status
        ? ResourceId.Parse(name)
        : GuestLookup.Find(status.Value.GetAwaiter().GetResult().Resources, name) ?? throw new FormatException(
            $"No managed guest is named '{name}': expected vm:N, ct:N or a name from 'akkaha resource list'.");

    /// <summary>The guest's id if the text names a guest and no node; otherwise the text itself.</summary>
    public static string Subject(string text)
    {
        if (ResourceId.TryParse(text, out _) || _status.Value?.Value.GetAwaiter().GetResult() is not { } status)
            return text;
        var isNode = status.Nodes.Any(node => node.Name.Value == text);
        return isNode ? text : GuestLookup.Find(status.Resources, text)?.ToString() ?? text;
    }
}
