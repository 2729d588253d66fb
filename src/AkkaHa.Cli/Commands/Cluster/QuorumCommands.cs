using System.Collections.Immutable;
using System.CommandLine;
using System.Globalization;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Commands.Cluster;

/// <summary>
/// <c>akkaha cluster init</c>, <c>akkaha quorum status | expected</c>, <c>akkaha voter add | remove | replace</c>.
/// </summary>
internal static class QuorumCommands
{
    public static Command Init() =>
        Order("init", "Initialize a new cluster without waiting for all configured voters.", [], _ => InitCluster.Instance);

    public static Command Quorum() =>
        new("quorum", "Show the quorum status, or recover from a lost majority.")
        {
            QuorumStatus(), Expected(), QuorumRepair.Create(),
        };

    public static Command Voter() => new("voter", "Add, remove or replace voters, one at a time.")
    {
        Change("add", "Give a node a vote.", VoterChange.Add),
        Change("remove", "Remove a node's vote.", VoterChange.Remove),
        Change(
            "replace",
            "Transfer a node's vote to its current state log replica. This is automatic for a node that returns with "
            + "an empty log. For a new machine, use 'akkaha node replace'.",
            VoterChange.Replace),
    };

    private static Command Expected()
    {
        var votes = new Argument<int>("votes")
        {
            Description = "The number of votes that remain without the excluded voters.",
        };
        var dead = new Option<string?>("--dead")
        {
            Description =
                "The voters to exclude, comma-separated. If omitted, list the unreachable voters and change nothing.",
        };
        var confirmed = new Option<bool>("--i-know-it-is-off")
        {
            Description =
                "Confirm that all excluded voters are off and stay off. Otherwise a fence device must prove it.",
        };
        var force = new Option<bool>("--force")
        {
            Description = "With --i-know-it-is-off: continue even if a fence device reports a voter as on, "
                + "or its address responds. Use only after verifying that they are off.",
        };
        var disarm = new Option<bool>("--disarm")
        {
            Description = "Start disarmed, so that HA starts and stops nothing. "
                + "Repeat any commands that the remaining voters missed, then run 'akkaha arm'.",
        };
        return OperatorCommand.Create(
            "expected",
            "DANGEROUS: lower the expected votes after losing the majority. Starts a new generation. "
            + "Guests can run twice if an excluded voter is still running.",
            [votes], [dead, confirmed, force, disarm], parsed =>
            {
                var count = parsed.GetValue(votes);
                var excluded = parsed.GetValue(dead)
                    ?.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
                    .Select(Input.Node).ToImmutableSortedSet();
                return async (client, endpoint, _) =>
                {
                    if (excluded is null)
                    {
                        var status = await client.Ask(endpoint, QuorumRequest.Instance).ConfigureAwait(false);
                        throw new FormatException(MissingDeadOptionError(status, parsed.GetValue(disarm)));
                    }
                    // Warn before the change: the cluster cannot notify the excluded voters.
                    foreach (var warning in VoteProblems.Unaware(excluded))
                    {
                        Console.Error.WriteLine(
                            $"If this is accepted, {warning}. "
                            + "'akkaha status' shows this warning until they have learned of the change.");
                    }
                    var order = new ForceExpected(count, excluded, parsed.GetValue(confirmed))
                    {
                        IsForced = parsed.GetValue(force),
                        Disarms = parsed.GetValue(disarm),
                    };
                    await OperatorCommand.PrintCommit(client.Ask(endpoint, order)).ConfigureAwait(false);
                    return ExitCodes.Ok;
                };
            });
    }

    /// <summary>
    /// The error for a missing <c>--dead</c>. Unlike with <c>pvecm expected</c>, the excluded voters must be named,
    /// because one that is still running could run guests twice.
    /// </summary>
    private static string MissingDeadOptionError(QuorumStatus status, bool disarms)
    {
        var unreachable = status.Voters.Where(v => !v.IsHeard).Select(v => v.Node.Value).ToList();
        if (unreachable.Count == 0 && !status.IsQuorate)
            return $"Nothing was changed: {status.WaitsFor}. Run 'akkaha status' for the next step.";
        return unreachable.Count == 0
            ? "All voters are reachable, so nothing was changed. "
                + "To remove a vote safely, run 'akkaha voter remove NODE'."
            : $"Nothing was changed. {string.Join(" and ", unreachable)} {(unreachable.Count == 1 ? "is" : "are")} unreachable. "
                + (disarms ? "" : "Add --disarm if the remaining voters were down while the others ran: "
                    + "they missed commands, and would start guests that were removed or stopped. ")
                + "Verify that each unreachable voter is powered off and stays off, then run: "
                + FormattableString.Invariant(
                    $"akkaha quorum expected {status.Voters.Count(v => v.IsHeard)} --dead {string.Join(',', unreachable)}{(disarms ? " --disarm" : "")}");
    }

    private static Command Change(string name, string description, VoterChange change)
    {
        var who = new Argument<string>("name") { Description = "The node." };
        return Order(name, description, [who], parsed => new ChangeVoter(change, new NodeName(parsed.GetValue(who)!)));
    }

    private static Command Order(
        string name, string description, Argument[] arguments, Func<ParseResult, IOperatorRequest<CommandAccepted>> build) =>
        OperatorCommand.Create(name, description, arguments, [], parsed =>
        {
            var request = build(parsed);
            return async (client, endpoint, _) =>
            {
                var warning = request is ChangeVoter { Change: VoterChange.Remove, Node: var removed }
                    ? MembershipCommands.SpareVoteWarning(
                        await client.Ask(endpoint, QuorumRequest.Instance).ConfigureAwait(false), removed)
                    : null;
                await OperatorCommand.PrintCommit(client.Ask(endpoint, request)).ConfigureAwait(false);
                if (warning is not null)
                    Console.Error.WriteLine(warning);
                return ExitCodes.Ok;
            };
        });

    private static Command QuorumStatus()
    {
        var json = new Option<bool>("--json") { Description = "Print JSON instead of a table." };
        const string Description = "Show the voters, their replicas and the split-brain resolver's status.";
        return OperatorCommand.Create("status", Description, [], [json], parsed => async (client, endpoint, _) =>
        {
            var status = await client.Ask(endpoint, QuorumRequest.Instance).ConfigureAwait(false);
            if (parsed.GetValue(json))
                await JsonOption.Write(StatusAnswers.Of(status)).ConfigureAwait(false);
            else
                Write(AnsiConsole.Console, status);
            return ExitCodes.Ok;
        });
    }

    private static void Write(IAnsiConsole console, QuorumStatus status)
    {
        var votes = string.Create(
            CultureInfo.InvariantCulture,
            $"{status.Votes} of {status.Electorate.Voters.Count} votes, {status.Electorate.Majority} needed");
        var generation = status.Electorate.Version == ConfigurationVersion.None
            ? "before genesis"
            : string.Create(
                CultureInfo.InvariantCulture,
                $"generation {status.Electorate.Version.Generation}, configuration {status.Electorate.Version.Index}");
        console.MarkupLineInterpolated(
            $"[bold]{(status.IsQuorate ? "quorate" : "NO QUORUM")}[/] ({votes}); {generation}; answered by {status.AnsweredBy}");
        if (status.WaitsFor.Length > 0)
            console.MarkupLineInterpolated($"[yellow]waits:[/] {status.WaitsFor}");
        console.MarkupLineInterpolated($"resolver: {status.Resolver}");
        console.MarkupLineInterpolated($"replica of {status.AnsweredBy}: {status.OwnReplica}");
        var voters = CommandRunner.Table("voter", "heard", "replica, as the CRM knows it");
        foreach (var voter in status.Voters)
        {
            voters.AddText(
                $"{voter.Node}{(voter.IsArbiter ? " (arbiter)" : "")}", voter.IsHeard ? "yes" : "no",
                voter.Replica.Length == 0 ? "-" : voter.Replica);
        }
        console.Write(voters);
        // Scripts written for 'pvecm status' look for this line.
        console.WriteLine($"Quorate:          {(status.IsQuorate ? "Yes" : "No")}");
    }
}
