using System.CommandLine;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Guests;

/// <summary><c>--wait</c>: prints progress until a committed change has taken effect.</summary>
internal sealed class WaitOption
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(300);

    // The node that answers may not have applied the entry that added the guest.
    private static readonly TimeSpan ApplyTimeout = TimeSpan.FromSeconds(10);

    private readonly Option<bool> _wait = new("--wait") { Description = "Wait until the change has taken effect." };

    private readonly Option<string> _timeout = new("--wait-timeout")
    {
        Description = "The timeout for --wait.",
        DefaultValueFactory = _ => "5m",
    };

    public void AddTo(Command command)
    {
        command.Options.Add(_wait);
        command.Options.Add(_timeout);
    }

    /// <summary>The timeout; null without <c>--wait</c>.</summary>
    public TimeSpan? Read(ParseResult parsed) =>
        Input.Duration(parsed.GetValue(_timeout)!, _timeout.Name) is var limit && parsed.GetValue(_wait) ? limit : null;

    /// <summary>Waits until the resource is started or stopped as requested. Other requests return at once.</summary>
    public static async Task<int> Until(
        TimeSpan? timeout, OperatorClient client, NodeEndpoint endpoint, ResourceId id, RequestedState? requested,
        CancellationToken stop)
    {
        if (timeout is not { } limit || requested is not (RequestedState.Started or RequestedState.Stopped))
            return ExitCodes.Ok;
        var clock = SystemClock.Instance;
        var began = clock.GetTimestamp();
        var wanted = requested == RequestedState.Started ? "started" : "stopped";
        var printed = "";
        while (true)
        {
            var status = await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
            var resource = status.Resources.FirstOrDefault(r => r.Id == id);
            if (resource is null && printed == "" && clock.GetElapsedTime(began) < ApplyTimeout)
            {
                await Task.Delay(PollInterval, clock, stop).ConfigureAwait(false);
                continue;
            }

            var progress = resource is null ? $"{id} is no longer managed" : Progress(resource);
            if (progress != printed)
                Console.WriteLine(printed = progress);
            if (resource is { Actual: "error" } && !status.IsStale)
            {
                Console.Error.WriteLine($"Fix the cause, then run: akkaha clear {id}");
                return ExitCodes.Failed;
            }

            if (resource is null)
                return ExitCodes.Failed;
            if (resource.Actual == wanted && !status.IsStale)
                return ExitCodes.Ok;
            if (clock.GetElapsedTime(began) > limit)
            {
                throw new OperatorException(FormattableString.Invariant(
                    $"{id} is not {wanted} after {limit.TotalSeconds:0} s; still pending. Run 'akkaha explain {id}'"));
            }
            await Task.Delay(PollInterval, clock, stop).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// A progress line. It avoids the word "recovery", which is also the state of a new guest that waits for its first
    /// node.
    /// </summary>
    internal static string Progress(ResourceStatus resource)
    {
        var state = resource.ShownState == "recovery" ? "waits for a node" : resource.ShownState;
        // A running guest that is being added is such a copy for a moment.
        var reason = resource.Blockers is [var first, ..] && first.Is(BlockerKind.UnmanagedCopy) ? "" : resource.Reason;
        return $"{GuestTitles.Of(resource.Id, resource.Name)}: {state}{(resource.Node is { } node ? $" on {node}" : "")}"
            + (reason.Length > 0 ? $" ({reason})" : "");
    }
}
