using Akka.Actor;
using AkkaHa.Cluster;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Lrm;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Host;
using AkkaHa.Node.Diagnostics;
using AkkaHa.Node.Settings;
using AkkaHa.Protocol.Operator;
using Microsoft.Extensions.Logging;

namespace AkkaHa.Node;

/// <summary>Why a daemon was told to exit.</summary>
internal enum ExitCause
{
    /// <summary>Nothing says that it returns.</summary>
    Stop,

    /// <summary>The service manager starts the next one at once.</summary>
    Restart,

    /// <summary>Its host shuts down or reboots.</summary>
    HostShutdown,
}

/// <summary>Takes a daemon out of the cluster, so that neither its own guests nor those of others are harmed.</summary>
internal sealed class DaemonExit(
    NodeSettings settings, ActorSystem system, IVmHost vmHost, ILeaseGuard lease, TimeProvider time, ILogger log)
{
    private const int LeaveRetries = 6;

    private static readonly TimeSpan LeaveRetryPause = TimeSpan.FromMilliseconds(500);

    public static MixedClusterStop MixedStop(NodeSettings settings, ILeaseGuard lease, TimeProvider time) =>
        new(settings.Node, Path.Combine(settings.DataDirectory, "disarmed-by-stop"), () => lease.LeaseFreeSince, time);

    // A stopping host gets no restart lease, so that its guests start elsewhere at once. Nor does it wait for nodes
    // that need its vote: it would be back too late for their guests.
    public async Task LeaveAsync(ExitCause cause)
    {
        var leave = settings.Self.IsArbiter ? new LeaveReply(false) : await TryCleanLeaveAsync().ConfigureAwait(false);
        var (isLogged, mayHaveGuests) = (leave.IsCommitted, !leave.IsCommitted && !settings.Self.IsArbiter);
        if (isLogged)
            await lease.DisarmAsync().ConfigureAwait(false);
        var stop = cause == ExitCause.Stop ? await AnnounceAsync(mayHaveGuests).ConfigureAwait(false) : null;
        if (mayHaveGuests && stop is not null && lease.LeaseFreeSince is not null)
            log.Warn(StopNotice.OfDisarmed(settings.Node, stop));
        else if (mayHaveGuests)
            isLogged = await LeaveGuestsAsync(cause, stop?.Failure, leave.Warning).ConfigureAwait(false);
        if (stop == StopAnswer.Accepted)
            return;
        var maxWait = cause == ExitCause.HostShutdown ? TimeSpan.Zero : LastVote.MaxWait;
        var dependents = await LastVote.AwaitAsync(system, isLogged, maxWait).ConfigureAwait(false);
        if (StopNotice.OfOthers(settings.Node, dependents, settings.Lease.NodeTtl) is { } notice)
            Tell(notice, cause);
    }

    // The LRM learns of a stopped service a moment after its driver. A node that exits in between would be fenced.
    private async Task<LeaveReply> TryCleanLeaveAsync()
    {
        for (var retries = settings.Drivers.All(driver => driver.IsInProcess) ? LeaveRetries : 0; ; retries--)
        {
            var reply = await CleanLeave.TryAsync(system).ConfigureAwait(false);
            if (retries == 0 || reply is not { IsCommitted: false, Warning: null })
                return reply;
            await Task.Delay(LeaveRetryPause, time).ConfigureAwait(false);
        }
    }

    private async Task<StopAnswer> AnnounceAsync(bool mayHaveGuests)
    {
        var outcome = await OrderlyStop.TryAsync(system, mayHaveGuests ? lease.Boot : null).ConfigureAwait(false);
        if (!outcome.NeedsUpgrade || !mayHaveGuests || lease.LeaseFreeSince is not null)
            return outcome;
        var gateway = system.ActorSelection($"/user/{ActorNames.Gateway}");
        await MixedStop(settings, lease, time).DisarmAsync((request, timeout) => gateway.Ask<object>(request, timeout))
            .ConfigureAwait(false);
        if (lease.LeaseFreeSince is not null)
        {
            var text = StopNotice.OfDisarmed(settings.Node, outcome);
            system.ActorSelection($"/user/{ActorNames.Events}")
                .Tell(new RecordEvent(EventKinds.NoFailover, settings.Node.Value, text));
        }

        return outcome;
    }

    /// <returns>Whether the node holds a restart lease.</returns>
    private async Task<bool> LeaveGuestsAsync(ExitCause cause, string? failure, string? whyUnknown)
    {
        if (whyUnknown is not null)
            Tell(StopNotice.OfUnknownGuests(settings.Node, whyUnknown, settings.Timing.RejoinGrace), cause);
        try
        {
            var began = time.GetTimestamp();
            var guests = await vmHost.ListAsync().ConfigureAwait(false);
            if (guests.Count == 0 && failure is null)
                return false;
            var hasRestartLease = cause != ExitCause.HostShutdown && guests.Count > 0
                && await RestartLeases.TryAsync(system, lease, settings.Lease.RestartTtl, time.GetElapsedTime(began))
                    .ConfigureAwait(false);
            Tell(StopNotice.Text(settings.Node, guests, failure, Outlook(guests, hasRestartLease)), cause);
            return hasRestartLease;
        }
        catch (Exception e) when (e is IOException or InvalidOperationException)
        {
            Tell($"{settings.Node}: its daemon is stopping, and cannot list the running guests ({e.Message}).", cause);
            return false;
        }
    }

    private StopOutlook Outlook(IReadOnlyList<RunningGuest> guests, bool hasRestartLease)
    {
        var leaseLasts = hasRestartLease ? settings.Lease.RestartTtl : settings.Lease.NodeTtl;
        // The feeder continues the storage heartbeat or the hold in the daemon's place.
        var isKept = !hasRestartLease && lease.Freeze is { SparesGuests: true };
        var mayReset = guests.Count > 0 && lease.Terms.WatchdogTimeout > TimeSpan.Zero && lease.LeaseFreeSince is null;
        return new(time.GetUtcNow(), hasRestartLease ? leaseLasts : settings.Timing.RejoinGrace)
        {
            SelfFencesAfter = !mayReset ? null : isKept ? settings.ReturnGrace : leaseLasts,
            IsHolding = lease.Freeze?.Hold is { IsInPlace: true },
        };
    }

    // 'systemctl stop' shows none of the daemon's output.
    private void Tell(string notice, ExitCause cause)
    {
        log.Warn(notice);
        if (cause == ExitCause.Stop)
            NodeLog.Broadcast(notice);
    }
}
