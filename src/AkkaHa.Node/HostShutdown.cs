using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node;

/// <summary>
/// Evacuates a node when its host shuts down or reboots. The cluster first applies its shutdown policy, as for
/// <c>akkaha node leave</c>. Any remaining guests are then shut down locally, since they would be killed with the host.
/// </summary>
internal sealed class HostShutdown(
    NodeName node, Func<object, TimeSpan, Task<object>> ask, IVmHost vmHost, TimeProvider time, Action<string> warn)
{
    /// <summary>
    /// The longest delay of the host's shutdown. systemd allows 30 minutes, and the unit's <c>TimeoutStopSec</c> must
    /// exceed this.
    /// </summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(20);

    /// <summary>
    /// How long a backup or block job may delay its guest's migration. It is short, because the shutdown has usually
    /// killed the tool that would end the job, and the host may be running on a battery.
    /// </summary>
    public static readonly TimeSpan JobLimit = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RelocationTime = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>Runs last, even without guests: a stopped one may have writes that its replicas lack.</summary>
    public Func<CancellationToken, Task>? SendDisks { get; init; }

    /// <summary>Returns when no guest runs here, or when nothing more can be done for them.</summary>
    /// <param name="kind">Shutdown or reboot.</param>
    /// <param name="isArmed">Whether HA is armed.</param>
    /// <param name="stopWithin">How long a guest may take to shut down.</param>
    /// <param name="migrations">Expired while there is still time to relocate the guests instead.</param>
    public async Task AwaitAsync(LeaveKind kind, bool isArmed, TimeSpan stopWithin, MigrationDeadline migrations)
    {
        using var limit = new CancellationTokenSource(Limit, time);
        await EvacuateAsync(kind, isArmed, stopWithin, migrations).ConfigureAwait(false);
        try
        {
            if (SendDisks is not null)
                await SendDisks(limit.Token).WaitAsync(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            warn($"{node}: its shutdown cannot wait any longer, so the replicas of its guests may lack writes.");
        }
    }

    /// <summary>The longest time that one of this node's guests may take to shut down.</summary>
    /// <param name="byMemory">The stop timeout of a guest that has none of its own.</param>
    public async Task<TimeSpan> LongestStopAsync(Func<int, TimeSpan> byMemory)
    {
        var known = await AskAsync(new ResourceQuery(null)).ConfigureAwait(false) as ResourceReply;
        return (known?.Resources ?? []).Where(guest => guest.Owner?.Node == node)
            .Select(guest => PlatformStartup.StopTimeoutOf(guest.Definition) ?? byMemory(guest.Running.MemoryMib))
            .Append(byMemory(0)).Max();
    }

    private async Task EvacuateAsync(LeaveKind kind, bool isArmed, TimeSpan stopWithin, MigrationDeadline migrations)
    {
        var guests = await vmHost.ListAsync().ConfigureAwait(false);
        if (guests.Count == 0)
            return;
        var how = kind == LeaveKind.Reboot ? "rebooted" : "shut down";
        warn(
            $"{node}: its host is being {how}. Stopping or moving its guests first: "
            + $"{string.Join(", ", guests.Select(guest => guest.Name))}");
        // Stops get at most half of the limit, so that moves have time too and systemd cuts nothing off.
        var stopTimeout = stopWithin < Limit / 2 ? stopWithin : Limit / 2;
        var began = time.GetTimestamp();
        if (isArmed && await IsAnnouncedAsync(kind).ConfigureAwait(false))
        {
            while (time.GetElapsedTime(began) < Limit - stopTimeout
                && await AwaitedAsync(guests).ConfigureAwait(false) is { Count: > 0 } awaited)
            {
                if (time.GetElapsedTime(began) >= JobLimit)
                    await Task.WhenAll(awaited.Select(AbortJobAsync)).ConfigureAwait(false);
                if (time.GetElapsedTime(began) >= Limit - stopTimeout - RelocationTime)
                    migrations.Expire();
                await Task.Delay(PollInterval, time).ConfigureAwait(false);
            }
        }

        var left = await vmHost.ListAsync().ConfigureAwait(false);
        await Task.WhenAll(
            left.Select(guest => guest.Id).OfType<ResourceId>().Select(id => vmHost.StopAsync(id, stopTimeout)))
            .ConfigureAwait(false);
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
            warn(
                $"{node}: the cluster cannot handle its guests before the host goes down, "
                + $"so they are shut down locally: {refusal}");
        return refusal is null;
    }

    private async Task AbortJobAsync(ResourceId id)
    {
        if (vmHost is IOperationAbort host && await host.AbortOperationAsync(id).ConfigureAwait(false) is { } job)
            warn($"{node}: aborted {job.Text} of {id}, so that the guest can leave before the host goes down.");
    }

    /// <summary>The guests that the cluster still has to stop or move. Ignored ones do not count.</summary>
    private async Task<List<ResourceId>> AwaitedAsync(IReadOnlyList<RunningGuest> before)
    {
        var running = (await vmHost.ListAsync().ConfigureAwait(false)).Select(guest => guest.Id).ToHashSet();
        return await AskAsync(StatusRequest.Instance).ConfigureAwait(false) is StatusReply { IsStale: false } status
            ? [.. status.Resources.Where(r => IsToBeMoved(r) || IsUnfinished(r)).Select(r => r.Id)]
            : [];

        bool IsToBeMoved(ResourceStatus r) =>
            running.Contains(r.Id) && r is { Requested: "started", Actual: not "error" };

        // The process exits before its order completes. A node with an open order cannot leave, and would be fenced.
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
