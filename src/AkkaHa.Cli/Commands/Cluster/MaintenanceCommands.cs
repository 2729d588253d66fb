using System.CommandLine;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary>
/// <c>akkaha maintenance | shutdown-policy | disarm | arm | thaw</c> and <c>akkaha node leave | stay | release</c>: what operators do to nodes and to
/// the whole cluster. Each returns when the change is committed, or with <c>--wait</c> when the node is empty.
/// </summary>
internal static class MaintenanceCommands
{
    // Guests with much memory move for minutes.
    private const int UsualPatience = 3600;

    public static Command Maintenance()
    {
        var target = Target();
        var enable = new Option<bool>("--enable") { Description = "Move the node's guests away, and place nothing there." };
        var disable = new Option<bool>("--disable") { Description = "End it; its guests come back, but those with failback off." };
        return Emptying("maintenance", "Empty a node for work on it, and have its guests back later.", target, [enable, disable], parsed =>
        {
            if (parsed.GetValue(enable) == parsed.GetValue(disable))
                throw new FormatException("Begin or end the maintenance? Give either --enable or --disable.");
            var node = Words.Node(parsed.GetValue(target)!);
            return (new SetMaintenance(node, parsed.GetValue(enable)), parsed.GetValue(enable) ? node : null);
        });
    }

    public static Command Leave()
    {
        var target = Target();
        var reboot = new Option<bool>("--reboot") { Description = "It is to come back soon: its guests wait for it, or return to it." };
        var shutdown = new Option<bool>("--shutdown") { Description = "It stays off: its guests start elsewhere." };
        return Emptying("leave", "Announce that you are about to reboot a node or switch it off, which this does not do: its guests are frozen, failed over or moved by the shutdown policy.", target, [reboot, shutdown], parsed =>
        {
            if (parsed.GetValue(reboot) == parsed.GetValue(shutdown))
                throw new FormatException("How does it go? Give either --reboot or --shutdown.");
            var node = Words.Node(parsed.GetValue(target)!);
            return (new BeginLeave(node, parsed.GetValue(reboot) ? LeaveKind.Reboot : LeaveKind.Shutdown), node);
        });
    }

    public static Command Stay()
    {
        var target = Target();
        return OperatorCommand.Giving("stay", "Take back that a node is about to go.", [target], [], parsed => new CancelLeave(Words.Node(parsed.GetValue(target)!)));
    }

    public static Command Release()
    {
        var target = Target();
        return OperatorCommand.Giving("release", "End the quarantine of a node that failed too often.", [target], [], parsed => new ReleaseNode(Words.Node(parsed.GetValue(target)!)));
    }

    public static Command Replace()
    {
        var target = Target();
        return OperatorCommand.Asking("replace", "Replace the machine of a dead node: new hardware, or the same one after a new installation, takes its name and place. The old one must be off.", [target], [], parsed =>
        {
            var made = new ReplaceMachine(Words.Node(parsed.GetValue(target)!));
            return async (client, endpoint, _) =>
            {
                if (StillServing(await client.Status(endpoint, StatusCommand.Timeout).ConfigureAwait(false), made.Node) is { } refusal)
                    throw new OperatorException(refusal);
                await OperatorCommand.Give(client, endpoint, made).ConfigureAwait(false);
                await Console.Out.WriteLineAsync($"On the new machine, type: akkaha setup --join NODE --name {made.Node} (NODE holds /etc/akkaha/authority). Or give it the old one's /etc/akkaha, and start its daemon. It gets its vote and the state by itself. "
                    + $"Before that, point the fence devices of {made.Node} at the new machine, in the files of all nodes: one that still switches the old machine lets guests run twice.").ConfigureAwait(false);
                return ExitCodes.Ok;
            };
        });
    }

    /// <summary>What to do first where guests run on a machine that is to be replaced: to switch it off would cut them off. Null where none does.</summary>
    internal static string? StillServing(ClusterStatus status, NodeName node)
    {
        var guests = status.Resources.Count(r => r.Node == node && r.Actual is "started" or "starting" or "migrating" or "stopping");
        return guests == 0 || !status.Nodes.Any(n => n.Name == node && n.IsReachable) ? null
            : FormattableString.Invariant($"{node} runs, with {guests} {(guests == 1 ? "guest" : "guests")}. Move them away first: akkaha maintenance {node} --enable --wait. Then: akkaha fence off {node}, and once more: akkaha node replace {node}");
    }

    public static Command Policy()
    {
        var policy = new Argument<string>("policy") { Description = "conditional, freeze, failover or migrate." };
        return OperatorCommand.Giving("shutdown-policy", "What becomes of the guests of a node that is rebooted or shut down.", [policy], [], parsed =>
            new SetShutdownPolicy(Policy(parsed.GetValue(policy)!)));
    }

    public static Command Disarm()
    {
        var why = new Option<string>("--why") { Description = "Why, for the others.", DefaultValueFactory = _ => "no reason given" };
        return OperatorCommand.Giving("disarm", "Have HA do nothing, for work on the network: nothing is fenced, started, stopped or moved.", [], [why], parsed =>
            new SetArmed(false, parsed.GetValue(why)!));
    }

    public static Command Arm() => OperatorCommand.Giving("arm", "Have HA act again.", [], [], _ => new SetArmed(true, ""));

    public static Command Thaw()
    {
        var id = ResourceCommands.Id();
        return OperatorCommand.Giving("thaw", "Have a frozen resource run again without its node.", [id], [], parsed => new Thaw(Words.Resource(parsed.GetValue(id)!)));
    }

    private static Command Emptying(string name, string description, Argument<string> target, Option[] options, Func<ParseResult, (LogCommand Command, NodeName? Emptied)> make)
    {
        var wait = new Option<bool>("--wait") { Description = "Return when the node is empty; tells how it goes." };
        var limit = new Option<int?>("--wait-seconds") { Description = $"The same, and fail when it takes longer; {UsualPatience} with --wait alone." };
        return OperatorCommand.Asking(name, description, [target], [.. options, wait, limit], parsed =>
        {
            var (made, emptied) = make(parsed);
            return async (client, endpoint, stop) =>
            {
                await OperatorCommand.Give(client, endpoint, made).ConfigureAwait(false);
                if (emptied is { } leaving && (parsed.GetValue(limit) ?? (parsed.GetValue(wait) ? UsualPatience : null)) is { } seconds)
                    await UntilEmpty(client, endpoint, leaving, TimeSpan.FromSeconds(seconds), stop).ConfigureAwait(false);
                return ExitCodes.Ok;
            };
        });
    }

    private static async Task UntilEmpty(OperatorClient client, NodeEndpoint endpoint, NodeName node, TimeSpan patience, CancellationToken stop)
    {
        var last = "";
        await new Waiting(client, endpoint, patience, SystemClock.Instance).Until(
            status =>
            {
                var now = status.Nodes.FirstOrDefault(n => n.Name == node);
                if (now is not null && now.Reason != last)
                {
                    var isFirst = IsOccupied(now.Reason) && !IsOccupied(last);
                    var hint = isFirst ? " ('akkaha explain' says what keeps one)" : "";
                    Console.Out.WriteLine($"{node}: {last = now.Reason}{hint}");
                }

                return now is null || now.Reason.EndsWith("; empty", StringComparison.Ordinal);
            },
            $"{node} to be empty",
            stop).ConfigureAwait(false);
    }

    private static bool IsOccupied(string reason) => reason.Contains("; still there: ", StringComparison.Ordinal);

    private static Argument<string> Target() => new("name") { Description = "The node." };

    private static ShutdownPolicy Policy(string text) =>
        Enum.TryParse<ShutdownPolicy>(text, ignoreCase: true, out var policy) && !char.IsAsciiDigit(text[0])
            ? policy
            : throw new FormatException($"'{text}' is no shutdown policy: expected conditional, freeze, failover or migrate.");
}
