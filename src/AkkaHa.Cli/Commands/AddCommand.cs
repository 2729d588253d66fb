using System.Collections.Immutable;
using System.CommandLine;
using System.Globalization;
using System.Security.Cryptography;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Commands;

/// <summary>
/// <c>akkaha add</c>: a guest that is told what it is, or one that runs already and is taken over as it does. Without a guest it lists those that could be.
/// </summary>
internal static class AddCommand
{
    private const int FirstNumber = 100;

    // Its hypervisor has to answer, too.
    private static readonly TimeSpan TakingOver = TimeSpan.FromSeconds(20);

    public static Command Create()
    {
        var guest = new Argument<string?>("guest")
        {
            Description = "vm:N or ct:N, or the name of a guest that runs already; without it those are listed that run and are not HA's.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var options = new ResourceOptions();
        var state = ResourceCommands.State("started");
        var on = new Option<string?>("--on") { Description = "The node it is configured on: preferred where no rule speaks for another." };
        var id = new Option<string?>("--id") { Description = "With the name of a guest that runs: the resource that it becomes; without it the next free number." };
        var json = JsonOption.Create();
        var wait = new WaitOption();
        var command = OperatorCommand.Asking("add", "Make a guest highly available: one that runs already, or a new one with --disk.", [guest], [state, on, id, json], parsed =>
        {
            if (parsed.GetValue(guest) is null && options.AreGiven(parsed))
                throw new FormatException("Which guest? Give its number: akkaha add vm:100 --disk STORAGE:PATH.");
            if (parsed.GetValue(guest) is not { } wanted)
                return (client, endpoint, _) => List(client, endpoint, parsed.GetValue(json));
            var isNamed = !options.SayDisks(parsed) && !wanted.Contains(':', StringComparison.Ordinal) && !wanted.All(char.IsAsciiDigit);
            ResourceId? given = parsed.GetValue(id) is { } text ? Words.Resource(text) : isNamed ? null : Words.Resource(wanted);
            var change = options.Read(parsed);
            // Tried here, so that a bad word is told before anybody is asked.
            var definition = change(new ResourceDefinition(given ?? ResourceId.Vm(1), new Guid(RandomNumberGenerator.GetBytes(16)), "", ResourceCommands.DefaultMemoryMib, 1, []));
            var requested = Words.Requested(parsed.GetValue(state)!);
            NodeName? node = parsed.GetValue(on) is { } name ? Words.Node(name) : null;
            var waiting = wait.Read(parsed);
            return async (client, endpoint, stop) =>
            {
                var made = new AddResource(definition, requested) { Node = node };
                if (!definition.Disks.IsEmpty)
                {
                    await OperatorCommand.Give(client, endpoint, made).ConfigureAwait(false);
                    await MissingDisks.Tell(client, endpoint, definition.Id).ConfigureAwait(false);
                }
                else
                {
                    made = await TakeOver(client, endpoint, wanted, given, requested, change).ConfigureAwait(false);
                }

                return await WaitOption.Until(waiting, client, endpoint, made.Definition.Id, requested, stop).ConfigureAwait(false);
            };
        });
        options.AddTo(command);
        wait.AddTo(command);
        return command;
    }

    private static async Task<AddResource> TakeOver(
        OperatorClient client, NodeEndpoint endpoint, string wanted, ResourceId? given, RequestedState requested, Func<ResourceDefinition, ResourceDefinition> apply)
    {
        var report = await Ask(client, endpoint).ConfigureAwait(false);
        var (node, found) = Choose(report, wanted, given);
        var id = given ?? (found.HasId ? found.Definition.Id : await NextFree(client, endpoint, report).ConfigureAwait(false));
        var command = new AddResource(apply(found.Definition with { Id = id }), requested) { Node = node };
        var accepted = await client.TakeOver(endpoint, command, TakingOver).ConfigureAwait(false);
        await Console.Out.WriteLineAsync(FormattableString.Invariant($"committed as entry {accepted.Index}: {found.Name}, which runs on {node}, is {id} now and runs on")).ConfigureAwait(false);
        if (!found.Losses.IsEmpty)
            await Console.Out.WriteLineAsync($"From its next start on it is without: {string.Join(", ", found.Losses)}.").ConfigureAwait(false);
        return command;
    }

    // Without a disk and without an answer nothing can be added: what was typed does not suffice.
    private static async Task<FoundGuestsReport> Ask(OperatorClient client, NodeEndpoint endpoint)
    {
        try
        {
            return await client.FoundGuests(endpoint, StatusCommand.Timeout).ConfigureAwait(false);
        }
        catch (OperatorException e)
        {
            throw new FormatException($"No disk is given: expected --disk STORAGE:PATH once at least, or --from FILE. Whether the guest runs already could not be asked: {e.Message}", e);
        }
    }

    /// <summary>The one guest that is meant.</summary>
    /// <exception cref="FormatException">There is none, there are several, or it cannot be taken over as it is.</exception>
    internal static (NodeName Node, FoundGuest Guest) Choose(FoundGuestsReport report, string wanted, ResourceId? given)
    {
        var meant = report.Nodes.SelectMany(node => node.Guests.Select(guest => (node.Node, Guest: guest))).Where(at => at.Guest.Name == wanted || (at.Guest.HasId && at.Guest.Definition.Id == given)).ToList();
        if (meant.Count == 0)
            throw new FormatException(NotFound(report, wanted, given));
        if (meant.Count > 1)
            throw new FormatException($"'{wanted}' runs more than once: on {string.Join(" and ", meant.Select(at => at.Node))}. Shut all but one down first.");
        return meant[0].Guest.Obstacle is { } obstacle ? throw new FormatException($"{wanted} runs on {meant[0].Node} and was not added. {obstacle}") : meant[0];
    }

    // On a host of Proxmox the guest's own file says what it is.
    private static string NotFound(FoundGuestsReport report, string wanted, ResourceId? given)
    {
        if (given is { } id && string.Create(CultureInfo.InvariantCulture, $"/etc/pve/qemu-server/{id.Number}.conf") is var file && File.Exists(file))
            return $"No disk is given. Proxmox knows {id}: shut it down there, then type: akkaha import {file} --state started";
        var silent = report.Silent.IsEmpty ? "" : $" {string.Join(", ", report.Silent)} did not answer.";
        return $"No disk is given, and no guest '{wanted}' runs that is not HA's already.{silent} For a new one say --disk STORAGE:PATH or --from FILE; 'akkaha add' alone lists those that run.";
    }

    private static async Task<ResourceId> NextFree(OperatorClient client, NodeEndpoint endpoint, FoundGuestsReport report)
    {
        var there = await client.Resources(endpoint, null, StatusCommand.Timeout).ConfigureAwait(false);
        var taken = there.Resources.Select(r => r.Id.Number).Concat(report.Nodes.SelectMany(node => node.Guests).Where(g => g.HasId).Select(g => g.Definition.Id.Number)).ToImmutableHashSet();
        return ResourceId.Vm(Enumerable.Range(FirstNumber, taken.Count + 1).First(number => !taken.Contains(number)));
    }

    private static async Task<int> List(OperatorClient client, NodeEndpoint endpoint, bool isJson)
    {
        var report = await client.FoundGuests(endpoint, StatusCommand.Timeout).ConfigureAwait(false);
        if (isJson)
        {
            await JsonOption.Write(Guests.Shown(report)).ConfigureAwait(false);
            return ExitCodes.Ok;
        }

        if (report.Nodes.All(node => node.Guests.IsEmpty))
        {
            await Console.Out.WriteLineAsync("No guest runs that is not HA's already. A new one: akkaha add vm:100 --disk STORAGE:PATH --memory-mib 2048").ConfigureAwait(false);
        }
        else
        {
            var table = CommandRunner.Table("runs and is not HA's", "node", "memory", "reason why not, or how to add it");
            foreach (var (node, guest) in report.Nodes.SelectMany(node => node.Guests.Select(guest => (node.Node, guest))))
            {
                table.AddText(
                    guest.Name, node.Value, FormattableString.Invariant($"{guest.Definition.MemoryMib} MiB"),
                    guest.Obstacle ?? $"akkaha add {(guest.HasId ? guest.Definition.Id.ToString() : guest.Name)}");
            }

            AnsiConsole.Write(table);
        }

        foreach (var silent in report.Silent)
            await Console.Out.WriteLineAsync($"{silent} did not answer.").ConfigureAwait(false);
        return ExitCodes.Ok;
    }
}
