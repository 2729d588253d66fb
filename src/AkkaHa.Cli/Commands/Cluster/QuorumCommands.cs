using System.Collections.Immutable;
using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Commands;

/// <summary><c>akkaha cluster init</c>, <c>akkaha quorum status | expected</c>, <c>akkaha voter add | remove | replace</c>.</summary>
internal static class QuorumCommands
{
    /// <summary>Longer than the node takes to ask fence devices and the voters that are left.</summary>
    private static readonly TimeSpan ForceTimeout = TimeSpan.FromSeconds(25);

    public static Command Cluster() => new("cluster", "Begin a cluster that never was complete.")
    {
        Order("init", "Bring the cluster into being though not every configured voter is there; only for one that never was.", [], _ => InitCluster.Instance),
    };

    public static Command Quorum() => new("quorum", "Votes, and what to do when there are too few.") { QuorumStatus(), Expected() };

    public static Command Voter() => new("voter", "Give and take votes, one at a time.")
    {
        Change("add", "Give a node a vote.", VoterChange.Add),
        Change("remove", "Take a node's vote away.", VoterChange.Remove),
        Change("replace", "Give the replica that answers on a node now the node's vote; done without being asked for one that came back empty. For a new machine: akkaha node replace.", VoterChange.Replace),
    };

    private static Command Expected()
    {
        var votes = new Argument<int>("votes") { Description = "How many votes are expected from now on: all but those left out." };
        var dead = new Option<string?>("--dead") { Description = "The voters that are left out, separated by commas. Without it the command says which are silent, and changes nothing." };
        var word = new Option<bool>("--i-know-it-is-off") { Description = "You have seen that all of them are off and stay off; without it a fence device must prove it." };
        var force = new Option<bool>("--force") { Description = "With --i-know-it-is-off: go on though a fence device reads one of them as on, or a host answers at its address. Only if you have seen that they are off." };
        var disarm = new Option<bool>("--disarm")
        {
            Description = "The cluster begins disarmed. HA starts and stops nothing until you have given again the commands that the voters here have missed, and typed 'akkaha arm'.",
        };
        return OperatorCommand.Asking(
            "expected", "DANGEROUS: go on with fewer votes where no majority is left. Begins a new generation; a voter that was left out and runs after all could run VMs twice.",
            [votes], [dead, word, force, disarm], parsed =>
            {
                var count = parsed.GetValue(votes);
                var leftOut = parsed.GetValue(dead)?.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Select(Words.Node).ToImmutableSortedSet();
                return async (client, endpoint, _) =>
                {
                    if (leftOut is null)
                        throw new FormatException(WhoIsDead(await client.Quorum(endpoint, StatusCommand.Timeout).ConfigureAwait(false), parsed.GetValue(disarm)));
                    // Before it acts: nobody else can tell them.
                    foreach (var warning in VoteProblems.Unaware(leftOut))
                        await Console.Error.WriteLineAsync($"If this is accepted, {warning}. 'akkaha status' says so until they have heard of it.").ConfigureAwait(false);
                    var order = new ForceExpected(count, leftOut, parsed.GetValue(word)) { IsForced = parsed.GetValue(force), Disarms = parsed.GetValue(disarm) };
                    await OperatorCommand.Tell(client.Change(endpoint, order, ForceTimeout)).ConfigureAwait(false);
                    return ExitCodes.Ok;
                };
            });
    }

    /// <summary>Proxmox's <c>pvecm expected</c> names nobody. Here it must be said who is left out, since a voter that runs on could run guests twice.</summary>
    private static string WhoIsDead(QuorumStatus status, bool disarms)
    {
        var silent = status.Voters.Where(v => !v.IsHeard).Select(v => v.Node.Value).ToList();
        if (silent.Count == 0 && !status.IsQuorate)
            return $"Nothing was changed: {status.WaitsFor}. 'akkaha status' says what to type next.";
        return silent.Count == 0
            ? "Every voter is heard, so none is to be left out: nothing was changed. 'akkaha voter remove NODE' takes a vote away in good order."
            : $"Which voters are off, and stay off? Nothing was changed. {string.Join(" and ", silent)} {(silent.Count == 1 ? "is" : "are")} silent. "
                + (disarms ? "" : "If the voters here were away while the others ran, they lack the commands of that time, and start guests that were removed or stopped: add --disarm then. ")
                + "Look that the power is off there, then type: "
                + FormattableString.Invariant($"akkaha quorum expected {status.Voters.Count(v => v.IsHeard)} --dead {string.Join(',', silent)}{(disarms ? " --disarm" : "")}");
    }

    private static Command Change(string name, string description, VoterChange change)
    {
        var who = new Argument<string>("name") { Description = "The node." };
        return Order(name, description, [who], parsed => new ChangeVoter(change, new NodeName(parsed.GetValue(who)!)));
    }

    private static Command Order(string name, string description, Argument[] arguments, Func<ParseResult, IQuorumRequest> make) =>
        OperatorCommand.Asking(name, description, arguments, [], parsed =>
        {
            var made = make(parsed);
            return async (client, endpoint, _) =>
            {
                var warning = made is ChangeVoter { Change: VoterChange.Remove, Node: var leaving }
                    ? RosterCommands.SpareVoteWarning(await client.Quorum(endpoint, StatusCommand.Timeout).ConfigureAwait(false), leaving)
                    : null;
                await OperatorCommand.Tell(client.Change(endpoint, made, StatusCommand.Timeout)).ConfigureAwait(false);
                if (warning is not null)
                    await Console.Error.WriteLineAsync(warning).ConfigureAwait(false);
                return ExitCodes.Ok;
            };
        });

    private static Command QuorumStatus()
    {
        var json = new Option<bool>("--json") { Description = "One JSON object instead of a table." };
        return OperatorCommand.Asking("status", "Who votes, who is heard, how the replicas stand, and what the split-brain resolver makes of it.", [], [json], parsed => async (client, endpoint, _) =>
        {
            var status = await client.Quorum(endpoint, StatusCommand.Timeout).ConfigureAwait(false);
            if (parsed.GetValue(json))
                await Console.Out.WriteLineAsync(Json(status)).ConfigureAwait(false);
            else
                Write(AnsiConsole.Console, status);
            return ExitCodes.Ok;
        });
    }

    private static void Write(IAnsiConsole console, QuorumStatus status)
    {
        var votes = string.Create(CultureInfo.InvariantCulture, $"{status.Votes} of {status.Electorate.Voters.Count} votes, {status.Electorate.Majority} needed");
        var generation = status.Electorate.Version == ConfigurationVersion.None ? "before genesis" : string.Create(CultureInfo.InvariantCulture, $"generation {status.Electorate.Version.Generation}, configuration {status.Electorate.Version.Index}");
        console.MarkupLineInterpolated($"[bold]{(status.IsQuorate ? "quorate" : "NO QUORUM")}[/] ({votes}); {generation}; answered by {status.AnsweredBy}");
        if (status.WaitsFor.Length > 0)
            console.MarkupLineInterpolated($"[yellow]waits:[/] {status.WaitsFor}");
        console.MarkupLineInterpolated($"resolver: {status.Resolver}");
        console.MarkupLineInterpolated($"replica of {status.AnsweredBy}: {status.OwnReplica}");
        var voters = CommandRunner.Table("voter", "heard", "replica, as the CRM knows it");
        foreach (var voter in status.Voters)
            voters.AddText($"{voter.Node}{(voter.IsArbiter ? " (arbiter)" : "")}", voter.IsHeard ? "yes" : "no", voter.Replica.Length == 0 ? "-" : voter.Replica);
        console.Write(voters);
        // Scripts written for 'pvecm status' look for this line.
        console.WriteLine($"Quorate:          {(status.IsQuorate ? "Yes" : "No")}");
    }

    private static string Json(QuorumStatus status) => new JsonObject
    {
        ["answeredBy"] = status.AnsweredBy.Value,
        ["clusterId"] = status.ClusterId == Guid.Empty ? null : status.ClusterId.ToString(),
        ["quorate"] = status.IsQuorate,
        ["votes"] = status.Votes,
        ["expectedVotes"] = status.Electorate.Voters.Count,
        ["majority"] = status.Electorate.Majority,
        ["generation"] = status.Electorate.Version.Generation,
        ["configurationIndex"] = status.Electorate.Version.Index,
        ["waitsFor"] = status.WaitsFor,
        ["resolver"] = status.Resolver,
        ["ownReplica"] = status.OwnReplica,
        ["voters"] = new JsonArray([.. status.Voters.Select(v => (JsonNode)new JsonObject
        {
            ["name"] = v.Node.Value, ["heard"] = v.IsHeard, ["arbiter"] = v.IsArbiter, ["replica"] = v.Replica,
        })]),
    }.ToJsonString(StatusJson.Indented);
}
