using System.CommandLine;
using AkkaHa.Core.Model;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Cluster;

/// <summary><c>akkaha node add | remove</c>.</summary>
internal static class MembershipCommands
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    public static Command Add()
    {
        var name = new Argument<string>("name") { Description = "A node that the files of all nodes already list." };
        const string Description = "Admit a node and give it its vote, if you manage the files yourself. "
            + "Otherwise run 'akkaha setup --join' on the new node.";
        return OperatorCommand.Create("add", Description, [name], [], parsed => async (client, endpoint, _) =>
        {
            var request = new ChangeNode(Input.Node(parsed.GetValue(name)!), Removes: false);
            await OperatorCommand.PrintCommit(client.Ask<CommandAccepted>(endpoint, request)).ConfigureAwait(false);
            return ExitCodes.Ok;
        });
    }

    public static Command Remove()
    {
        var name = new Argument<string>("name") { Description = "The node." };
        var wait = new Option<int>("--wait-seconds")
        {
            Description = "How long to wait for its guests to move.",
            DefaultValueFactory = _ => 1800,
        };
        const string Description = "Move a node's guests away, remove it with its vote and its configuration, and "
            + "revoke its certificate.";
        return OperatorCommand.Create("remove", Description, [name], [wait, OperatorCommand.DowntimeOption()], parsed =>
        {
            var node = Input.Node(parsed.GetValue(name)!);
            var timeout = TimeSpan.FromSeconds(Input.AtLeast(1, parsed.GetValue(wait), wait.Name));
            var removal = new ChangeNode(node, Removes: true) { AllowsDowntime = parsed.AllowsDowntime() };
            return (client, endpoint, stop) => Remove(client, endpoint, removal, timeout, stop);
        });
    }

    /// <summary>A warning if one more failure would cost the quorum once this node has no vote.</summary>
    public static string? SpareVoteWarning(QuorumStatus status, NodeName removed)
    {
        var remaining = status.Voters.RemoveAll(voter => voter.Node == removed);
        var present = remaining.Where(voter => voter.IsHeard).Select(voter => voter.Node).ToList();
        return present.Count > (remaining.Count / 2) + 1 ? null
            : $"Warning: this leaves no vote to spare. If {string.Join(" or ", present)} fails, the cluster loses quorum.";
    }

    private static async Task<int> Remove(
        OperatorClient client, NodeEndpoint endpoint, ChangeNode removal, TimeSpan timeout, CancellationToken stop)
    {
        var node = removal.Node;
        var quorum = await client.Ask(endpoint, QuorumRequest.Instance).ConfigureAwait(false);
        if (quorum.AnsweredBy == node)
            throw new FormatException($"{node} cannot remove itself. Run this on a node that stays.");
        await client.Ask<NodeChangeProgress>(endpoint, removal).ConfigureAwait(false);
        if (SpareVoteWarning(quorum, node) is { } warning)
            Console.Error.WriteLine(warning);
        await Repeat(async () =>
            (await client.Ask<NodeChangeProgress>(endpoint, removal).ConfigureAwait(false)).WaitsFor)
            .ConfigureAwait(false);

        var exitCode = ExitCodes.Ok;
        await Repeat(DeleteFromFiles).ConfigureAwait(false);
        Console.WriteLine($"{node} is removed. If it is still on, run there: systemctl disable --now akkaha");
        Console.WriteLine(await IsRevoked().ConfigureAwait(false)
            ? $"The certificate of {node} is revoked."
            : $"If {node} has a certificate, that may still be valid. Run: akkaha certificate revoke {node}");
        if (!quorum.Voters.Exists(voter => voter.Node == node && voter.IsArbiter))
            Console.WriteLine($"If {node} has /etc/akkaha/authority, move that to another node: new nodes need it.");
        return exitCode;

        // It is not during an upgrade, or if another node has a certificate with the same name.
        async Task<bool> IsRevoked()
        {
            try
            {
                var book = (await client.Ask(endpoint, new CredentialsQuery()).ConfigureAwait(false)).Book;
                return book.Revocations.Exists(revocation => revocation.IsFor(node.Value) && revocation.Serial == "");
            }
            catch (OperatorException)
            {
                return false;
            }
        }

        async Task<string> DeleteFromFiles()
        {
            try
            {
                var report = await client.Ask(endpoint, new ChangeConfig { Without = node })
                    .ConfigureAwait(false);
                exitCode = ConfigCommand.Print(report, Console.Out);
            }
            catch (OperatorException e) when (e.IsInputWrong)
            {
                Console.Error.WriteLine($"Delete {node} from the files yourself: {e.Message}");
            }

            return "";
        }

        // The CRM may be on the node being removed, so temporary failures are expected.
        async Task Repeat(Func<Task<string>> step)
        {
            var (time, shown) = (SystemClock.Instance, "");
            for (var began = time.GetTimestamp(); time.GetElapsedTime(began) < timeout;)
            {
                string waitsFor;
                try
                {
                    waitsFor = await step().ConfigureAwait(false);
                }
                catch (OperatorException e) when (!e.IsInputWrong)
                {
                    waitsFor = "waiting for the cluster to answer";
                }

                if (waitsFor.Length == 0)
                    return;
                if (waitsFor != shown)
                    Console.WriteLine(shown = waitsFor);
                await Task.Delay(PollInterval, time, stop).ConfigureAwait(false);
            }

            throw new OperatorException($"{node} is not fully removed: {shown}. Run the same command to continue.");
        }
    }
}
