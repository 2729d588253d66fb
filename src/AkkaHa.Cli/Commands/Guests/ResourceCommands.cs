using System.CommandLine;
using System.Globalization;
using AkkaHa.Cli.Commands.Placement;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands.Guests;

/// <summary>
/// <c>akkaha resource add | set | remove | clear | list | show</c>. The first four are also top-level commands. They
/// return when the change is committed, or with <c>--wait</c> when it has taken effect.
/// </summary>
internal static class ResourceCommands
{
    public const int DefaultMemoryMib = 512;

    public static Command Create()
    {
        var resource = new Command("resource", "List and show managed guests.")
        {
            ResourceQueries.List(), ResourceQueries.Show(),
        };
        foreach (var spelling in new[] { AddCommand.Create(), Set(), Remove(), Clear() })
        {
            spelling.Hidden = true;
            resource.Add(spelling);
        }

        return resource;
    }

    public static Command Set()
    {
        var id = Id();
        var options = new ResourceOptions();
        var state = State(null);
        var time = new Option<string?>("--for")
        {
            Description = "With 'ignored': restore the previous state after this time, such as 30m.",
        };
        var within = new Option<string?>("--within")
        {
            Description = "With 'stopped': the shutdown timeout. 0s kills the guest.",
        };
        var digest = new Option<string?>("--digest")
        {
            Description = "Refuse the change if the digest from 'resource show' no longer matches.",
        };
        var force = OperatorCommand.ForceOption();
        var wait = new WaitOption();
        const string Description = "Change a guest's configuration or its requested state.";
        Option[] own = [state, time, within, digest, force, OperatorCommand.DowntimeOption()];
        var command = OperatorCommand.Create("set", Description, [id], own, parsed =>
        {
            var resource = Input.Resource(parsed.GetValue(id)!);
            RequestedState? requested = parsed.GetValue(state) is { } word ? Input.Requested(word) : null;
            var until = SystemClock.Instance.GetUtcNow() + Input.Duration(parsed, time);
            var stopWithin = Input.Duration(parsed, within);
            long? expectedDigest = parsed.GetValue(digest) is { } text ? Digest(text) : null;
            var isDefined = options.AreGiven(parsed);
            if (requested is null && (until is not null || stopWithin is not null))
                throw new FormatException("No state is given: expected --state with --for or --within.");
            if (requested is null && !isDefined)
            {
                throw new FormatException(
                    "Nothing to set: expected --state or another option. See 'akkaha set --help'.");
            }
            var change = options.Read(parsed);
            // Applied to a dummy, so that a bad option is reported before any node is asked.
            change(new ResourceDefinition(resource, Guid.Empty, "", DefaultMemoryMib, 1, [])
            {
                Health = new HealthCheck(HealthKind.GuestAgent, ""),
            });
            var waiting = wait.Read(parsed);
            return async (client, endpoint, stop) =>
            {
                LogCommand logCommand = new SetRequested(resource, requested ?? RequestedState.Started)
                {
                    Until = until,
                    StopWithin = stopWithin,
                    Digest = expectedDigest,
                };
                if (isDefined)
                {
                    var reply = await client.Resources(endpoint, resource).ConfigureAwait(false);
                    var known = reply.Resources[0];
                    // Based on the committed definition. The digest keeps it from undoing a concurrent change.
                    logCommand = new SetResource(change(known.Definition))
                    {
                        Requested = requested,
                        Until = until,
                        StopWithin = stopWithin,
                        Digest = expectedDigest ?? known.ChangedIndex,
                    };
                }

                await OperatorCommand
                    .Commit(client, endpoint, logCommand, parsed.GetValue(force), parsed.AllowsDowntime())
                    .ConfigureAwait(false);
                if (options.ChangesDisks(parsed))
                    await MissingDisks.Warn(client, endpoint, resource).ConfigureAwait(false);
                if (options.ChangesPlacement(parsed))
                    await PreferCommand.ReportPlacement(client, endpoint, resource).ConfigureAwait(false);
                return await WaitOption.Until(waiting, client, endpoint, resource, requested, stop).ConfigureAwait(false);
            };
        });
        options.AddTo(command);
        wait.AddTo(command);
        return command;
    }

    public static Command Start() =>
        Request("start", "Start a guest, and keep it running.", RequestedState.Started, OperatorCommand.ForceOption(), null);

    public static Command Stop() => Request(
        "stop", "Shut a guest down, and keep it stopped.", RequestedState.Stopped, null,
        new("--within") { Description = "The shutdown timeout. 0s kills the guest." });

    public static Command Restart()
    {
        var (id, wait) = (Id(), new WaitOption());
        const string Description = "Shut a running guest down, and start it again. This applies changed hardware.";
        var command = OperatorCommand.Create("restart", Description, [id], [], parsed =>
        {
            var (restart, waiting) = (new RestartResource(Input.Resource(parsed.GetValue(id)!)), wait.Read(parsed));
            return async (client, endpoint, stop) =>
            {
                await OperatorCommand.Commit(client, endpoint, restart).ConfigureAwait(false);
                return await WaitOption.Until(waiting, client, endpoint, restart.Id, RequestedState.Started, stop)
                    .ConfigureAwait(false);
            };
        });
        wait.AddTo(command);
        return command;
    }

    public static Command Remove()
    {
        var id = Id();
        var purge = new Option<bool>("--purge")
        {
            Description = "Also remove references to it from rules and other guests.",
        };
        const string Description = "Stop managing a guest. A running guest keeps running.";
        return OperatorCommand.Submitting("remove", Description, [id], [purge], parsed =>
            new RemoveResource(
                Input.Resource(parsed.GetValue(id)!))
            { Purge = parsed.GetValue(purge), OptsOut = true });
    }

    public static Command Clear()
    {
        var id = Id();
        const string Description =
            "Clear a guest's error state and retry, forget the hosts that failed under it, or acknowledge that it "
            + "ran twice.";
        return OperatorCommand.Submitting(
            "clear", Description, [id], [], parsed => new ClearError(Input.Resource(parsed.GetValue(id)!)));
    }

    public static Argument<string> Id() => new("id") { Description = "The guest: its name, vm:N or ct:N." };

    public static Option<string?> State(string? defaultValue) => new("--state")
    {
        Description = "started, stopped, disabled or ignored.",
        DefaultValueFactory = _ => defaultValue,
    };

    private static Command Request(
        string name, string description, RequestedState state, Option<bool>? force, Option<string?>? within)
    {
        var (id, wait) = (Id(), new WaitOption());
        Option[] options = [.. new Option?[] { force, within }.OfType<Option>()];
        var command = OperatorCommand.Create(name, description, [id], options, parsed =>
        {
            var request = new SetRequested(Input.Resource(parsed.GetValue(id)!), state)
            {
                StopWithin = within is null ? null : Input.Duration(parsed, within),
            };
            var waiting = wait.Read(parsed);
            return async (client, endpoint, stop) =>
            {
                await OperatorCommand.Commit(client, endpoint, request, force is not null && parsed.GetValue(force))
                    .ConfigureAwait(false);
                return await WaitOption.Until(waiting, client, endpoint, request.Id, state, stop).ConfigureAwait(false);
            };
        });
        wait.AddTo(command);
        return command;
    }

    private static long Digest(string text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var digest)
        ? digest
        : throw new FormatException($"Invalid digest '{text}': expected the number from 'akkaha resource show'.");
}
