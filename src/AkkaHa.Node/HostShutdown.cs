using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node;

/// <summary>
/// Looks after a node's guests when its host is shut down or rebooted. The cluster deals with them by its shutdown policy, as if <c>akkaha node leave</c> had been typed
/// first. What is left then would be killed with the host, and is asked to shut down.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="ask">Asks the node's gateway, and waits so long for the answer.</param>
/// <param name="vmHost">Its guests.</param>
/// <param name="time">The clock.</param>
/// <param name="tell">Gets what is worth a line in the daemon's log.</param>
internal sealed class HostShutdown(NodeName node, Func<object, TimeSpan, Task<object>> ask, IVmHost vmHost, TimeProvider time, Action<string> tell)
{
    /// <summary>How long the host is held up at most. Systemd gives a shutdown half an hour, and the unit's <c>TimeoutStopSec</c> must be longer than this.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(12);

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RelocationTime = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan LookAgain = TimeSpan.FromSeconds(1);

    /// <summary>Returns when no guest lives here, or when none of them can be helped any more.</summary>
    /// <param name="kind">How the host goes.</param>
    /// <param name="isArmed">Whether the cluster does anything about guests.</param>
    /// <param name="stopWithin">How long a guest may take to shut down.</param>
    /// <param name="migrations">Expired while there is still time to relocate the guests instead.</param>
    public async Task AwaitAsync(LeaveKind kind, bool isArmed, TimeSpan stopWithin, MigrationDeadline migrations)
    {
        var guests = await vmHost.ListAsync().ConfigureAwait(false);
        if (guests.Count == 0)
            return;
        var how = kind == LeaveKind.Reboot ? "rebooted" : "shut down";
        tell(
            $"{node}: its host is being {how}. Stopping or moving its guests first: "
            + $"{string.Join(", ", guests.Select(guest => guest.Name))}");
        // However long a guest may take, the moves have their time too, and all ends before systemd cuts it off.
        var patience = stopWithin < Limit / 2 ? stopWithin : Limit / 2;
        var began = time.GetTimestamp();
        if (isArmed && await IsAnnouncedAsync(kind).ConfigureAwait(false))
        {
            while (time.GetElapsedTime(began) < Limit - patience && await IsBeingEmptiedAsync(guests).ConfigureAwait(false))
            {
                if (time.GetElapsedTime(began) >= Limit - patience - RelocationTime)
                    migrations.Expire();
                await Task.Delay(LookAgain, time).ConfigureAwait(false);
            }
        }

        var left = await vmHost.ListAsync().ConfigureAwait(false);
        await Task.WhenAll(left.Select(guest => guest.Id).OfType<ResourceId>().Select(id => vmHost.StopAsync(id, patience))).ConfigureAwait(false);
    }

    /// <summary>The longest time that one of this node's guests may take to shut down.</summary>
    /// <param name="byMemory">The time of a guest that has no timeout of its own.</param>
    public async Task<TimeSpan> LongestStopAsync(Func<int, TimeSpan> byMemory)
    {
        var known = await AskAsync(new ResourceQuery(null)).ConfigureAwait(false) as ResourceReply;
        return (known?.Resources ?? []).Where(guest => guest.Owner?.Node == node)
            .Select(guest => PlatformStartup.StopTimeoutOf(guest.Definition) ?? byMemory(guest.Running.MemoryMib))
            .Append(byMemory(0)).Max();
    }

    private async Task<bool> IsAnnouncedAsync(LeaveKind kind)
    {
        var refusal = await AskAsync(new Submit(new BeginLeave(node, kind)) { By = $"systemd@{node}" }).ConfigureAwait(false) switch
        {
            CommandAccepted => null,
            CommandRefused refused => refused.Reason,
            _ => "no CRM answers",
        };
        if (refusal is not null)
            tell(
                $"{node}: the cluster cannot handle its guests before the host goes down, "
                + $"so they are shut down locally: {refusal}");
        return refusal is null;
    }

    /// <summary>Whether the cluster still has a guest here to stop or to move. It leaves those alone that it was told to.</summary>
    private async Task<bool> IsBeingEmptiedAsync(IReadOnlyList<RunningGuest> before)
    {
        var living = (await vmHost.ListAsync().ConfigureAwait(false)).Select(guest => guest.Id).ToHashSet();
        return await AskAsync(StatusRequest.Instance).ConfigureAwait(false) is ClusterStatus { IsStale: false } status
            && status.Resources.Any(r => IsToBeMoved(r) || IsUnfinished(r));

        bool IsToBeMoved(ResourceStatus r) =>
            living.Contains(r.Id) && r is { Requested: "started", Actual: not "error" };

        // The process ends before the order does. A node with an open order cannot leave cleanly, and would be fenced.
        bool IsUnfinished(ResourceStatus r) => before.Any(guest => guest.Id == r.Id)
            && (r.Actual == "migrating" || (r.Node == node && r.Actual is "stopping" or "relocating"));
    }

    private async Task<object?> AskAsync(object question)
    {
        try
        {
            return await ask(question, AnswerTimeout).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }
}
