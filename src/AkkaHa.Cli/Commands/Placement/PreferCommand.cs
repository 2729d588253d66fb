using System.Collections.Immutable;
using System.CommandLine;
using AkkaHa.Cli.Commands.Guests;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Placement;

/// <summary>
/// <c>akkaha prefer ID NODE</c>: a shortcut for the most common use of groups. It puts the guest in a group of that one
/// node, and turns on its failback.
/// </summary>
internal static class PreferCommand
{
    private const string Prefix = "prefers-";
    private const string Nowhere = "none";

    public static Command Create()
    {
        var id = ResourceCommands.Id();
        var target = new Argument<string>("node")
        {
            Description = "The preferred node, or none to remove the preference.",
        };
        var force = OperatorCommand.ForceOption();
        var downtime = OperatorCommand.DowntimeOption();
        const string Description =
            "Set a guest's preferred node. The guest moves there now, and returns after a failure.";
        return OperatorCommand.Create("prefer", Description, [id, target], [force, downtime], parsed =>
        {
            var resource = Input.Resource(parsed.GetValue(id)!);
            NodeName? node = parsed.GetValue(target) is var word && word == Nowhere ? null : Input.Node(word!);
            return async (client, endpoint, _) =>
            {
                var reply = await client.Resources(endpoint, null).ConfigureAwait(false);
                var known = reply.Resources.FirstOrDefault(r => r.Id == resource)
                    ?? throw new FormatException($"{resource}: there is no such guest; akkaha status lists them.");
                if (reply.Groups.FirstOrDefault(g => g.Name == known.Definition.Group) is { Restricted: true } restricted)
                {
                    if (restricted.Avoids)
                    {
                        throw new FormatException($"{resource} {restricted.Restriction}, and a guest has only one "
                            + $"group. To leave it: akkaha set {resource} --group none");
                    }

                    var members = node is { } added ? restricted.Nodes.SetItem(added, 1) : restricted.Nodes;
                    throw new FormatException(
                        $"{resource} is restricted to group {restricted.Name}. Set the preference in the group: "
                        + $"akkaha group set {restricted.Name} "
                        + $"{string.Join(' ', members.Keys.Select(n => $"{n}={(n == node ? 1 : 2)}"))} --failback on");
                }

                if (node is { } wanted && reply.Groups.All(g => g.Name != Group(wanted).Name))
                    await client.Ask(endpoint, new Submit(new PutGroup(Group(wanted)))).ConfigureAwait(false);
                var definition = known.Definition with
                {
                    Group = node is { } preferred ? Group(preferred).Name : null,
                    Failback = node is null ? null : true,
                };
                var set = new SetResource(definition) { Digest = known.ChangedIndex };
                await OperatorCommand.Commit(client, endpoint, set, parsed.GetValue(force), parsed.GetValue(downtime))
                    .ConfigureAwait(false);
                await ReportPlacement(client, endpoint, resource).ConfigureAwait(false);
                return ExitCodes.Ok;
            };
        });
    }

    /// <summary>If the guest now prefers another node, reports on standard error whether it moves there.</summary>
    public static async Task ReportPlacement(OperatorClient client, NodeEndpoint endpoint, ResourceId id)
    {
        try
        {
            var reply = await client.Ask(endpoint, new ExplainRequest(id)).ConfigureAwait(false);
            if (reply.Nodes.Find(n => n.IsCurrent) is not { } here || reply.Nodes.Find(n => n.IsChosen) is not { } best)
                return;
            var prefersAnother = here != best && Order(best.Priority) < Order(here.Priority);
            if (!prefersAnother)
                return;
            var known = await client.Resources(endpoint, id).ConfigureAwait(false);
            var definition = known.Resources[0].Definition;
            var failsBack = definition.Failback
                ?? known.Groups.FirstOrDefault(g => g.Name == definition.Group)?.Failback ?? false;
            await Console.Error.WriteLineAsync(failsBack
                ? $"{id} moves to {best.Node} now."
                : $"{id} stays on {here.Node}, and prefers {best.Node} at its next start. "
                    + $"To move it now and after each failure: akkaha set {id} --failback on").ConfigureAwait(false);
        }
        catch (OperatorException)
        {
            // The change is committed, and 'akkaha explain' shows the same information.
        }
    }

    // A node outside the group comes last.
    private static long Order(long? priority) => priority ?? long.MaxValue;

    private static ResourceGroup Group(NodeName node) =>
        new(new GroupName(Prefix + node), ImmutableSortedDictionary<NodeName, int>.Empty.Add(node, 1));
}
