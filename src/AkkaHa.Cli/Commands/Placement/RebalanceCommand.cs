using System.CommandLine;
using AkkaHa.Client;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Commands.Placement;

/// <summary><c>akkaha rebalance</c>.</summary>
internal static class RebalanceCommand
{
    public static Command Create()
    {
        var apply = new Option<bool>("--apply") { Description = "Carry out the migrations, and wait for them." };
        var json = JsonOption.Create();
        const string Description = "Plan live migrations that balance CPU and memory use. Respects all rules and N+1.";
        return OperatorCommand.Create("rebalance", Description, [], [apply, json], parsed => async (client, endpoint, stop) =>
        {
            var reply = await client.Ask(endpoint, new RebalanceRequest(parsed.GetValue(apply))).ConfigureAwait(false);
            var plan = LoadAnswers.Of(reply);
            if (parsed.GetValue(json))
                await JsonOption.Write(plan).ConfigureAwait(false);
            else
                Write(plan);
            var progress = parsed.GetValue(json) ? Console.Error : Console.Out;
            if (parsed.GetValue(apply) && plan.Running)
                await Follow(client, endpoint, plan, progress, stop).ConfigureAwait(false);
            return ExitCodes.Ok;
        });
    }

    private static async Task Follow(
        OperatorClient client, NodeEndpoint endpoint, RebalancePlan plan, TextWriter output, CancellationToken stop)
    {
        await ProgressWatch.Follow(() => client.Ask(endpoint, new RebalanceRequest(false)), Progress, output, stop)
            .ConfigureAwait(false);
        var status = await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
        var nodes = status.Resources.ToDictionary(guest => guest.Id.ToString(), guest => guest.Node?.Value);
        if (plan.Moves.FirstOrDefault(move => nodes.GetValueOrDefault(move.Id) != move.To) is { } left)
            throw new OperatorException($"Rebalancing stopped before {left.Id} reached {left.To}. See 'akkaha events'.");
        output.WriteLine("All migrations finished.");
    }

    private static string? Progress(RebalanceReply reply) => reply is { IsRunning: true, Plan.Moves: [var move, ..] }
        ? $"Migrating {string.Join(", ", move.Guests)} to {move.To}"
        : null;

    private static void Write(RebalancePlan plan)
    {
        var table = CommandRunner.Table("node", "CPU", "memory", "CPU after", "memory after");
        foreach (var (node, before, after) in plan.Nodes)
        {
            int[] shares = [before.CpuPercent, before.MemoryPercent, after.CpuPercent, after.MemoryPercent];
            table.AddText([node, .. shares.Select(share => FormattableString.Invariant($"{share} %"))]);
        }

        AnsiConsole.Write(table);
        foreach (var move in plan.Moves)
            Console.WriteLine($"{move.Id}: {move.From} -> {move.To}");
        if (!plan.Balanced)
            Console.WriteLine("The load stays uneven: no further live migration helps within the rules and N+1.");
        else if (plan.Moves.Count == 0)
            Console.WriteLine("The cluster is balanced.");
        if (plan.Moves.Count > 0)
            Console.WriteLine(plan.Running ? "This plan is running." : "To carry it out: akkaha rebalance --apply");
    }
}
