using System.CommandLine;
using AkkaHa.Core.Log;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Commands.Cluster;

/// <summary><c>akkaha cluster shutdown</c>.</summary>
internal sealed class ShutdownCommand
{
    private readonly Option<string?> _within = new("--within")
    {
        Description = "The time for everything. A fifth, but at most a minute, is kept for the hosts. Default: 5m.",
    };

    private readonly Option<bool> _powerOff =
        new("--power-off") { Description = "Shut the hosts down after the guests." };
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Show the plan and change nothing." };
    private readonly Option<bool> _wait =
        new("--wait") { Description = "Show progress until all guests have stopped." };
    private readonly Option<bool> _cancel =
        new("--cancel") { Description = "End the shutdown, and start the guests again." };

    private Option[] Options => [_within, _powerOff, _dryRun, _wait, _cancel];

    public static Command Create()
    {
        var command = new ShutdownCommand();
        const string Description =
            "Stop all guests in reverse order, as for a UPS. They start again when the hosts have rebooted.";
        return OperatorCommand.Create("shutdown", Description, [], command.Options, command.Read);
    }

    private Func<OperatorClient, NodeEndpoint, CancellationToken, Task<int>> Read(ParseResult parsed)
    {
        if (parsed.GetValue(_cancel) && Options.Count(option => parsed.GetResult(option) is { Implicit: false }) > 1)
            throw new FormatException("--cancel cannot be combined with other options of the shutdown.");

        var request =
            new BeginShutdown(Input.Duration(parsed, _within) ?? BeginShutdown.DefaultTime, parsed.GetValue(_powerOff));
        return async (client, endpoint, stop) =>
        {
            if (parsed.GetValue(_dryRun))
            {
                Write((await client.Ask(endpoint, new ShutdownQuery(request)).ConfigureAwait(false)).Plan!);
                return ExitCodes.Ok;
            }

            LogCommand command = parsed.GetValue(_cancel) ? new EndShutdown(IsCancelled: true) : request;
            await OperatorCommand.Commit(client, endpoint, command).ConfigureAwait(false);
            return parsed.GetValue(_wait) ? await Wait(client, endpoint, request, stop)
                .ConfigureAwait(false) : ExitCodes.Ok;
        };
    }

    // A script that shuts its host down afterwards must not wait for a cluster that has lost quorum.
    private static async Task<int> Wait(
        OperatorClient client, NodeEndpoint endpoint, BeginShutdown request, CancellationToken stop)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(request.HostDeadline);
        try
        {
            var last = await ProgressWatch
                .Follow(() => client.Ask(endpoint, new ShutdownQuery()), Progress, Console.Out, deadline.Token)
                .ConfigureAwait(false);
            Console.WriteLine(last.Plan is null ? "The shutdown was cancelled." : "All guests have stopped.");
            return last.Plan is null ? ExitCodes.Failed : ExitCodes.Ok;
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new OperatorException(
                "The time is up, and not all guests are known to have stopped. See: akkaha status");
        }
    }

    private static string? Progress(ShutdownStatus status) =>
        status.Plan?.Stages.ElementAtOrDefault(status.FinishedStages) is { } stage
            ? $"[{status.FinishedStages + 1}/{status.Plan.Stages.Count}] stopping {string.Join(", ", stage.Guests.Keys)}"
            : null;

    private static void Write(BeginShutdown plan)
    {
        static string Seconds(TimeSpan time) => FormattableString.Invariant($"{time.TotalSeconds:0} s");
        var table = CommandRunner.Table("stage", "starts by", "stop timeout", "guests");
        foreach (var (index, stage) in plan.Stages.Index())
        {
            var guests = string.Join(", ", stage.Guests.Keys);
            table.AddText($"{index + 1}", Seconds(stage.StartsBy), Seconds(stage.Guests.Values.Max()), guests);
        }

        AnsiConsole.Write(table);
        Console.WriteLine($"The guests need up to {Seconds(plan.TimeNeeded)}, and have {Seconds(plan.GuestDeadline)}.");
        if (plan.TimeNeeded > plan.GuestDeadline)
            Console.WriteLine("If they are that slow, stages overlap, and the last guests are killed.");
        Console.WriteLine(plan.PowersOff
            ? $"The hosts then shut down, after {Seconds(plan.HostDeadline)} at the latest."
            : "The hosts stay on; --power-off shuts them down.");
        Console.WriteLine("Dry run: nothing was changed.");
    }
}
