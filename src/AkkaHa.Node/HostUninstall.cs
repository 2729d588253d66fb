using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Settings;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node;

/// <summary>
/// A node's part of <c>akkaha cluster uninstall</c>. It lets the watchdog go under running guests. That is safe because
/// the node is disarmed and never confirms that it is armed again, so time does not prove it dead.
/// </summary>
internal sealed class HostUninstall(
    NodeSettings settings, NodeGateway gateway, IToolRunner tools, TimeProvider time, Action<string> warn)
{
    /// <summary>The parts of the running node. <c>Retire</c> ends its actor system.</summary>
    public sealed record Parts(LeaseGuard Guard, FeederClient? Feeder, Func<ResourceId, Task> AwaitRelease, Action Retire);

    private const string Unit = "akkaha.service";

    // All nodes must have answered before the first one leaves.
    private static readonly TimeSpan RetireDelay = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private volatile bool _isOrdered;

    public bool IsDone => File.Exists(Marker);

    private string Marker => Path.Combine(settings.DataDirectory, "uninstalled");

    /// <exception cref="InvalidOperationException">The watchdog would reset the host.</exception>
    public async Task<object> AnswerAsync(UninstallRequest request, Parts node)
    {
        if (node.Feeder is { } feeder && await feeder.UninstallProblemAsync().ConfigureAwait(false) is { } problem)
            throw new InvalidOperationException($"{problem}.");
        await Task.WhenAll(request.Released.Select(node.AwaitRelease)).ConfigureAwait(false);
        var known = await gateway.AskAsync(new ResourceQuery(null), Timeout, CancellationToken.None)
            .ConfigureAwait(false);
        var isReady = IsDisarmed(node) && known is ResourceReply reply && reply.Resources.TrueForAll(r => r.Removed);
        if (isReady && !request.IsCheck)
        {
            _isOrdered = true;
            _ = RetireAsync(node);
        }

        return new UninstallReply(isReady);
    }

    /// <summary>Lets the watchdog go, if that was ordered. The actor system must have ended.</summary>
    public async Task ReleaseAsync(Parts node)
    {
        if (!_isOrdered)
            return;
        if (!IsDisarmed(node))
        {
            warn($"{settings.Node} was armed again before it was uninstalled, so its watchdog still runs.");
            return;
        }

        // It would take the end of the feeder for the end of the lease, and kill the guests.
        node.Guard.Dispose();
        var hasFeeder = node.Feeder is not null
            && await node.Feeder.TryStatusAsync(CancellationToken.None).ConfigureAwait(false) is not null;
        if (hasFeeder && await node.Feeder!.UninstallAsync().ConfigureAwait(false) is { } problem)
            warn($"{settings.Node} may be reset: {problem}.");
        await File.WriteAllBytesAsync(Marker, []).ConfigureAwait(false);
    }

    /// <summary>Undoes the setup of the host, and waits to be stopped: a service that exits is restarted.</summary>
    public async Task FinishAsync(CancellationToken stop)
    {
        // Any other unit belongs to an embedder, or to a lab.
        if (ServiceUnit.OwnName() == Unit && settings.File is { } file)
        {
            foreach (var driver in settings.OwnDrivers)
                await TryAsync(() => driver.Setup.UninstallAsync(settings.ForDrivers, file, tools)).ConfigureAwait(false);
            await TryAsync(() => tools.RunAsync(new("systemctl", ["disable", "--now", "--no-block", Unit], Timeout)))
                .ConfigureAwait(false);
        }

        warn($"{settings.Node} was uninstalled, and stays idle while {Marker} exists. Run: apt purge akkaha");
        await Task.Delay(System.Threading.Timeout.InfiniteTimeSpan, time, stop)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private bool IsDisarmed(Parts node) => settings.Self.IsArbiter || node.Guard.LeaseFreeSince is not null;

    private async Task RetireAsync(Parts node)
    {
        await Task.Delay(RetireDelay, time).ConfigureAwait(false);
        node.Retire();
    }

    private async Task TryAsync(Func<Task> step)
    {
        try
        {
            await step().ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or InvalidOperationException or ToolMissingException)
        {
            warn($"{settings.Node}: a step of the uninstall failed: {e.Message}");
        }
    }
}
