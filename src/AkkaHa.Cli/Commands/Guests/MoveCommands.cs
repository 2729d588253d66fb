using System.CommandLine;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Guests;

/// <summary>
/// <c>akkaha migrate | relocate</c>. Each returns when the move is committed, or with <c>--wait</c> when it has
/// finished.
/// </summary>
internal static class MoveCommands
{
    private static readonly TimeSpan BaseTimeout = TimeSpan.FromMinutes(5);

    public static Command Migrate() => Build(
        "migrate", "Live-migrate a guest to another node. A container is stopped and restarted instead.",
        MoveKind.Migrate);

    public static Command Relocate() => Build(
        "relocate", "Stop a guest, and start it on another node. A guest that waits for a node is started there.",
        MoveKind.Relocate);

    private static Command Build(string name, string description, MoveKind kind)
    {
        var id = ResourceCommands.Id();
        var target = new Argument<string>("node") { Description = "The target node." };
        var wait = new Option<bool>("--wait")
        {
            Description = "Show progress until the guest runs on the target node.",
        };
        var force = new Option<bool>("--force")
        {
            Description = kind == MoveKind.Relocate
                ? "Override admission control. For a waiting guest, also accept too little memory, a broken rule, and "
                    + "other or older data. It never overrides a missing proof."
                : "Ignore admission control, the node's capacity limit and an incompatible CPU. "
                    + "Rules, storage checks and the check for other instances still apply.",
        };
        var downtime = OperatorCommand.DowntimeOption();
        downtime.Description = "Restart guests that must run together with it and cannot migrate live.";
        return OperatorCommand.Create(name, description, [id, target], [wait, force, downtime], parsed =>
        {
            var resource = Input.Resource(parsed.GetValue(id)!);
            var move = new MoveResource(resource, Input.Node(parsed.GetValue(target)!), kind, "an operator asked for it")
            {
                IsForced = parsed.GetValue(force),
                IsLiveOnly = kind == MoveKind.Migrate,
            };
            return async (client, endpoint, stop) =>
            {
                await OperatorCommand.Commit(client, endpoint, move, parsed.GetValue(force), parsed.GetValue(downtime))
                    .ConfigureAwait(false);
                return parsed.GetValue(wait) ? await Wait(client, endpoint, move, stop).ConfigureAwait(false) : ExitCodes.Ok;
            };
        });
    }

    private static async Task<int> Wait(OperatorClient client, NodeEndpoint endpoint, MoveResource move, CancellationToken stop)
    {
        var last = "";
        var known = await client.Ask(endpoint, new ResourceQuery(move.Id)).ConfigureAwait(false);
        var guest = known.Resources.FirstOrDefault()?.Running;
        var progress = new StatusPoller(client, endpoint, BaseTimeout + LongestMove(guest), SystemClock.Instance);
        var end = await progress.Until(
            status =>
            {
                var now = status.Resources.FirstOrDefault(r => r.Id == move.Id);
                if (now is not null && now.Actual != last)
                    Console.Out.WriteLine(
                        $"{GuestTitles.Of(now.Id, now.Name)} {last = now.Actual}{(now.Node is { } at ? $" on {at}" : "")}");
                return now is null || IsOver(now);
            },
            $"{move.Id} to finish moving",
            stop).ConfigureAwait(false);
        var found = end.Resources.FirstOrDefault(r => r.Id == move.Id);
        if (found is { Actual: "started" } && found.Node == move.Target)
            return ExitCodes.Ok;
        if (found is { Actual: "stopped", Requested: "stopped" or "disabled" })
        {
            Console.WriteLine(
                $"{move.Id} is {found.Requested}; its next start will be on {move.Target}");
            return ExitCodes.Ok;
        }

        Console.Error.WriteLine($"{move.Id} did not move to {move.Target}: it is {found?.Actual ?? "gone"}"
            + $"{(found?.Node is { } at ? $" on {at}" : "")}. {found?.Reason}");
        if (found is { Actual: "started" })
        {
            Console.Error.WriteLine(
                $"Run 'akkaha events' for the reason. If its group prefers {found.Node}, "
                + $"'akkaha set {move.Id} --failback off' prevents it from moving back.");
        }
        return ExitCodes.Failed;
    }

    private static TimeSpan LongestMove(ResourceDefinition? guest) => guest is null
        ? TimeSpan.Zero
        : GuestTimeouts.Migration(guest.MemoryMib) + (guest.StartTimeout ?? default)
            + (PlatformStartup.StopTimeoutOf(guest) ?? default);

    private static bool IsOver(ResourceStatus resource) => resource.Actual is "started" or "stopped" or "error" or "frozen";
}
