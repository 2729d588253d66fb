using System.CommandLine;
using System.Globalization;
using AkkaHa.Cli.Commands.Guests;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Cluster;

/// <summary>
/// <c>akkaha maintenance | shutdown-policy | disarm | arm | thaw</c> and <c>akkaha node leave | stay | release |
/// replace</c>. Each returns when the change is committed, or with <c>--wait</c> when the node is drained.
/// </summary>
internal static class MaintenanceCommands
{
    // Migrating a guest with a lot of memory takes minutes.
    private const int DefaultWaitSeconds = 3600;

    public static Command Maintenance()
    {
        var target = Target();
        var enable = new Option<bool>("--enable") { Description = "Drain the node and place no new guests on it." };
        var disable = new Option<bool>("--disable")
        {
            Description = "End maintenance. Guests move back unless their failback is off.",
        };
        const string Description = "Drain a node for maintenance, or return it to service.";
        Option[] options = [enable, disable, OperatorCommand.DowntimeOption()];
        return DrainCommand("maintenance", Description, target, options, parsed =>
        {
            if (parsed.GetValue(enable) == parsed.GetValue(disable))
                throw new FormatException("Specify either --enable or --disable.");
            var node = Input.Node(parsed.GetValue(target)!);
            return (new SetMaintenance(node, parsed.GetValue(enable)), parsed.GetValue(enable) ? node : null);
        });
    }

    public static Command Leave()
    {
        var target = Target();
        var reboot = new Option<bool>("--reboot")
        {
            Description = "Announce a reboot: guests wait for the node, or move back afterwards.",
        };
        var shutdown = new Option<bool>("--shutdown")
        {
            Description = "Announce a shutdown: guests start on other nodes.",
        };
        const string Description = "Announce a node's reboot or shutdown, without performing it. "
            + "The shutdown policy decides whether its guests freeze, fail over or migrate.";
        return DrainCommand("leave", Description, target, [reboot, shutdown], parsed =>
        {
            if (parsed.GetValue(reboot) == parsed.GetValue(shutdown))
                throw new FormatException("Specify either --reboot or --shutdown.");
            var node = Input.Node(parsed.GetValue(target)!);
            return (new BeginLeave(node, parsed.GetValue(reboot) ? LeaveKind.Reboot : LeaveKind.Shutdown), node);
        });
    }

    public static Command Stay()
    {
        var target = Target();
        const string Description = "Cancel an announced reboot or shutdown.";
        return OperatorCommand.Submitting(
            "stay", Description, [target], [], parsed => new CancelLeave(Input.Node(parsed.GetValue(target)!)));
    }

    public static Command Release()
    {
        var target = Target();
        const string Description = "Release a node from quarantine after repeated failures.";
        return OperatorCommand.Submitting(
            "release", Description, [target], [], parsed => new ReleaseNode(Input.Node(parsed.GetValue(target)!)));
    }

    public static Command Replace()
    {
        var target = Target();
        const string Description =
            "Replace a node with a new or reinstalled machine of the same name. The old machine must be off.";
        return OperatorCommand.Create("replace", Description, [target], [], parsed =>
        {
            var command = new ReplaceMachine(Input.Node(parsed.GetValue(target)!));
            return async (client, endpoint, _) =>
            {
                var status = await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
                if ((ArbiterAdvice(status, command.Node) ?? RunningGuestsRefusal(status, command.Node)) is { } refusal)
                    throw new OperatorException(refusal);
                await OperatorCommand.Commit(client, endpoint, command).ConfigureAwait(false);
                Console.WriteLine(
                    $"First point the fence devices of {command.Node} at the new machine, on all nodes. "
                    + "A device that still controls the old machine lets guests run twice.\n"
                    + $"Then run on the new machine: akkaha setup --join NODE --name {command.Node}. "
                    + "Or copy the old /etc/akkaha to it and start the daemon. "
                    + "It receives its vote and the state log automatically.");
                return ExitCodes.Ok;
            };
        });
    }

    internal static string? ArbiterAdvice(StatusReply status, NodeName node) =>
        status.Nodes.Exists(known => known.Name == node && known.Condition == "arbiter")
            ? $"{node} is an arbiter, and needs no such step. Stop its daemon, and run on the new machine: "
                + $"akkaha setup --join NODE --name {node} --replace"
            : null;

    /// <summary>
    /// Refuses to replace a reachable node that runs guests, since powering it off would kill them. Null otherwise.
    /// </summary>
    internal static string? RunningGuestsRefusal(StatusReply status, NodeName node)
    {
        var guests = status.Resources
            .Count(r => r.Node == node && r.Actual is "started" or "starting" or "migrating" or "stopping");
        return guests == 0 || !status.Nodes.Any(n => n.Name == node && n.IsReachable) ? null
            : string.Create(
                CultureInfo.InvariantCulture,
                $"{node} is running {guests} {(guests == 1 ? "guest" : "guests")}. "
                + $"Drain it first: akkaha maintenance {node} --enable --wait. Then run: akkaha fence off {node}, "
                + $"and repeat: akkaha node replace {node}");
    }

    /// <summary>What switching a host off would do to the quorum; null if a spare vote would be left.</summary>
    internal static string? VoteWarning(QuorumStatus status, NodeName host)
    {
        var left = status.Voters.Where(voter => voter.IsHeard && voter.Node != host).Select(v => v.Node).ToList();
        var needed = Majorities.Of(status.Voters.Count);
        return left.Count > needed || !status.Voters.Exists(voter => voter.Node == host) ? null
            : left.Count == needed
                ? $"Warning: switching {host} off leaves no spare vote. "
                    + $"If {string.Join(" or ", left)} fails meanwhile, the cluster loses quorum."
            : $"Warning: switching {host} off loses quorum. First see: akkaha quorum status";
    }

    public static Command Policy()
    {
        var policy = new Argument<string>("policy") { Description = "conditional, freeze, failover or migrate." };
        const string Description = "Set what happens to guests on node reboot or shutdown.";
        return OperatorCommand.Submitting("shutdown-policy", Description, [policy], [], parsed =>
            new SetShutdownPolicy(Policy(parsed.GetValue(policy)!)));
    }

    public static Command Disarm()
    {
        var why = new Option<string>("--why")
        {
            Description = "The reason, shown to other operators.",
            DefaultValueFactory = _ => "no reason given",
        };
        const string Description =
            "Suspend HA, for example during network maintenance. Nothing is fenced, started, stopped or moved.";
        return OperatorCommand.Submitting("disarm", Description, [], [why], parsed =>
            new SetArmed(false, parsed.GetValue(why)!));
    }

    public static Command Arm() =>
        OperatorCommand.Submitting("arm", "Resume HA after 'disarm'.", [], [], _ => new SetArmed(true, ""));

    public static Command Thaw()
    {
        var id = ResourceCommands.Id();
        const string Description = "Recover a frozen guest without waiting for its node.";
        return OperatorCommand.Submitting(
            "thaw", Description, [id], [], parsed => new Thaw(Input.Resource(parsed.GetValue(id)!)));
    }

    private static Command DrainCommand(
        string name, string description, Argument<string> target, Option[] options,
        Func<ParseResult, (LogCommand Command, NodeName? Drained)> build)
    {
        var wait = new Option<bool>("--wait") { Description = "Show progress until the node is empty." };
        var limit = new Option<int?>("--wait-seconds")
        {
            Description = $"Like --wait, with this timeout. --wait alone allows {DefaultWaitSeconds} seconds.",
        };
        return OperatorCommand.Create(name, description, [target], [.. options, wait, limit], parsed =>
        {
            var (command, drained) = build(parsed);
            return async (client, endpoint, stop) =>
            {
                await OperatorCommand.Commit(client, endpoint, command, downtime: parsed.AllowsDowntime())
                    .ConfigureAwait(false);
                var waitSeconds = parsed.GetValue(limit) ?? (parsed.GetValue(wait) ? DefaultWaitSeconds : null);
                if (drained is { } host)
                {
                    var quorum = await client.Ask(endpoint, QuorumRequest.Instance).ConfigureAwait(false);
                    if (VoteWarning(quorum, host) is { } warning)
                        Console.Error.WriteLine(warning);
                }

                if (drained is { } draining && waitSeconds is { } seconds)
                    await UntilEmpty(client, endpoint, draining, TimeSpan.FromSeconds(seconds), stop).ConfigureAwait(false);
                return ExitCodes.Ok;
            };
        });
    }

    private static async Task UntilEmpty(
        OperatorClient client, NodeEndpoint endpoint, NodeName node, TimeSpan timeout, CancellationToken stop)
    {
        var last = "";
        await new StatusPoller(client, endpoint, timeout, SystemClock.Instance).Until(
            status =>
            {
                var now = status.Nodes.FirstOrDefault(n => n.Name == node);
                if (now is not null && now.Reason != last)
                {
                    var hint =
                        last.Length == 0 && !IsEmpty(now, status) ? " ('akkaha explain' shows why a guest stays)" : "";
                    Console.Out.WriteLine($"{node}: {last = now.Reason}{hint}");
                }

                return now is null || IsEmpty(now, status);
            },
            $"{node} to be empty",
            stop).ConfigureAwait(false);
    }

    private static bool IsEmpty(NodeStatus node, StatusReply status)
    {
        var isDraining = node.Condition == "maintenance" || node.Facts.HasFlag(NodeFacts.IsLeaving);
        return !status.IsStale && isDraining && !node.Facts.HasFlag(NodeFacts.HasGuests);
    }

    private static Argument<string> Target() => new("name") { Description = "The node." };

    private static ShutdownPolicy Policy(string text) =>
        Enum.TryParse<ShutdownPolicy>(text, ignoreCase: true, out var policy) && !char.IsAsciiDigit(text[0])
            ? policy
            : throw new FormatException(
                $"Invalid shutdown policy '{text}': expected conditional, freeze, failover or migrate.");
}
