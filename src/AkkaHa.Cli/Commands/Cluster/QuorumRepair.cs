using System.Collections.Immutable;
using System.CommandLine;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Cluster;

/// <summary>
/// <c>akkaha quorum repair</c>: restores a majority of damaged journals from the intact voters. A person must ask for
/// it, because the intact ones may lack the last changes.
/// </summary>
internal sealed class QuorumRepair(OperatorClient client, NodeEndpoint endpoint, CancellationToken stop)
{
    private static readonly TimeSpan StepTimeout = TimeSpan.FromMinutes(2);

    // Every node reports within this time, so that a guest that the restored state gets wrong is known.
    private static readonly TimeSpan ReportTime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    public static Command Create() => OperatorCommand.Create(
        "repair",
        "Restore the damaged journals of a majority from the intact voters. Guests keep running.",
        [],
        [],
        _ => (client, endpoint, stop) => new QuorumRepair(client, endpoint, stop).RunAsync());

    private async Task<int> RunAsync()
    {
        var quorum = await client.Ask(endpoint, QuorumRequest.Instance).ConfigureAwait(false);
        var damaged = Damaged(quorum);
        var wasArmed = !IsDisarmed(await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false));
        var order = new ForceExpected(quorum.Voters.Count - damaged.Count, damaged, OperatorKnowsOff: false)
        {
            Disarms = true,
        };
        await client.Ask(endpoint, order).ConfigureAwait(false);
        Console.WriteLine($"The cluster continues, disarmed, with the state of {quorum.AnsweredBy}.");
        foreach (var node in damaged)
        {
            await RetryAsync(() => client.Ask(endpoint, new ChangeVoter(VoterChange.Add, node))).ConfigureAwait(false);
            Console.WriteLine($"{node} has its state and its vote back. Check its disk.");
        }

        return wasArmed ? await ArmAsync().ConfigureAwait(false) : ExitCodes.Ok;
    }

    private static ImmutableSortedSet<NodeName> Damaged(QuorumStatus quorum)
    {
        ImmutableSortedSet<NodeName> damaged = [.. quorum.Voters.Where(v => v.IsDamaged).Select(v => v.Node)];
        var away = quorum.Voters.Where(v => v is { IsDamaged: false, IsIntact: false }).Select(v => v.Node).ToList();
        var refusal = quorum switch
        {
            { IsQuorate: true } => "the cluster has quorum, and replaces damaged journals by itself.",
            _ when damaged.IsEmpty => "no other voter reports a damaged journal. See: akkaha status",
            _ when away.Contains(quorum.AnsweredBy) => $"{quorum.AnsweredBy} has no vote. Run this on an intact voter.",
            _ when away.Count > 0 => $"{string.Join(" and ", away)} may have a newer state. Bring that back first.",
            _ => null,
        };
        return refusal is null ? damaged : throw new OperatorException($"Nothing was changed: {refusal}");
    }

    private static bool IsDisarmed(StatusReply status) =>
        ProblemList.Of(status).Any(problem => problem.Kind == ProblemKinds.Disarmed);

    // Arming would start or stop a guest whose last order the intact voters have missed.
    private async Task<int> ArmAsync()
    {
        var poller = new StatusPoller(client, endpoint, StepTimeout, SystemClock.Instance);
        await poller.Until(
            now => !now.IsStale && now.Nodes.All(node => node.IsReachable), "the nodes to rejoin", stop)
            .ConfigureAwait(false);
        await Task.Delay(ReportTime, SystemClock.Instance, stop).ConfigureAwait(false);
        var status = await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
        var exited = ProblemList.Of(status).Where(problem => problem.Kind == ProblemKinds.GuestExited);
        var disputed = status.Resources
            .Where(guest => guest.Requested is "started" or "stopped" && guest.Requested != guest.Actual)
            .Select(guest => $"{guest.Id}").Union(exited.Select(problem => problem.Subject)).ToList();
        if (disputed.Count > 0)
        {
            Console.WriteLine($"The cluster stays disarmed, because {string.Join(", ", disputed)} would be started or "
                + "stopped. Review 'akkaha status', then run: akkaha arm");
            return ExitCodes.Failed;
        }

        await RetryAsync(() => client.Ask(endpoint, new Submit(new SetArmed(true, "its journals are repaired"))))
            .ConfigureAwait(false);
        Console.WriteLine("The cluster is armed again. Repeat any change that was made just before the damage.");
        return ExitCodes.Ok;
    }

    // Each step is refused until the nodes have got far enough, and can be repeated.
    private async Task RetryAsync(Func<Task> step)
    {
        var time = SystemClock.Instance;
        for (var began = time.GetTimestamp(); ; await Task.Delay(Pause, time, stop).ConfigureAwait(false))
        {
            try
            {
                await step().ConfigureAwait(false);
                return;
            }
            catch (OperatorException) when (time.GetElapsedTime(began) < StepTimeout)
            {
                // The last refusal is shown if the time runs out.
            }
        }
    }
}
