using System.Globalization;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Event;
using AkkaHa.Cluster;
using AkkaHa.Cluster.Supervision;
using AkkaHa.Core.State;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Node.Checks;
using AkkaHa.Node.Diagnostics;
using AkkaHa.Node.Reload;
using AkkaHa.Node.Remoting;
using AkkaHa.Node.Settings;
using Microsoft.Extensions.Logging;

namespace AkkaHa.Node;

/// <summary>
/// Runs a node. It owns the VM host for the life of the process, and runs one actor system (an incarnation) at a time.
/// An incarnation terminates when it is downed, quarantined or too long without quorum; the next one rejoins.
/// </summary>
internal sealed class NodeDaemon
{
    private static readonly TimeSpan IncarnationPause = TimeSpan.FromMilliseconds(300);

    // Short, because the node no longer renews its lease: the next daemon must start before the lease expires.
    private static readonly TimeSpan StuckTimeout = TimeSpan.FromSeconds(1);

    private readonly NodeSettings _initial;
    private readonly DeviceFactory _devices;
    private readonly TimeProvider _time;
    private readonly ILogger _log = NodeLog.StandardError;
    private readonly ActorSystemSetup _logging = ActorSystemSetup.Create(QuietRemoting.Setup);
    private readonly TaskCompletionSource _idle = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private NodeStages? _stages;

    /// <summary>Creates a node. Nothing starts before <see cref="RunAsync"/>.</summary>
    public NodeDaemon(NodeSettings settings, DeviceFactory devices, TimeProvider time)
    {
        _initial = settings;
        _devices = devices;
        _time = time;
    }

    /// <summary>Creates a node that logs to its host's loggers instead of the console.</summary>
    public NodeDaemon(NodeSettings settings, DeviceFactory devices, TimeProvider time, ILoggerFactory loggers)
        : this(settings, devices, time)
    {
        loggers = Gateway.RecentLog.Beside(loggers, time);
        _log = loggers.CreateLogger<NodeDaemon>();
        _logging = _logging.And(new LoggerSetup(loggers));
        devices.Log = loggers.CreateLogger("AkkaHa.Devices");
    }

    /// <summary>The entry point to the node for other code in this process.</summary>
    public NodeGateway Gateway { get; } = new();

    /// <summary>Completes once a removed or uninstalled node has nothing left to do. It answers no command.</summary>
    public Task Idle => _idle.Task;

    private NodeSettings Settings => _stages?.Settings ?? _initial;

    /// <summary>Whether no resource of the node can outlive its process.</summary>
    private bool AreGuestsInProcess => Settings.Drivers.All(driver => driver.IsInProcess);

    /// <summary>Runs the node until it is canceled. Guests keep running.</summary>
    /// <exception cref="InvalidOperationException">
    /// The node cannot start: its lock is held, its port is in use, or host files cannot be read.
    /// </exception>
    public async Task RunAsync(CancellationToken stop)
    {
        using var daemonLock = DaemonLock.Take(Settings.DataDirectory);
        var uninstall = new HostUninstall(Settings, Gateway, _devices.Tools, _time, _log.Warn);
        if (!uninstall.IsDone)
            await RunNodeAsync(uninstall, stop).ConfigureAwait(false);
        if (!uninstall.IsDone)
            return;
        _idle.TrySetResult();
        await uninstall.FinishAsync(stop).ConfigureAwait(false);
    }

    /// <summary>
    /// How much longer than its host's timeout the stop may take. At host shutdown the guests need time, and a stop
    /// finishes their moves. A restart gets none, so that a hung daemon does not delay the next one.
    /// </summary>
    public async Task<TimeSpan> ExtraStopTimeAsync() =>
        AreGuestsInProcess ? TimeSpan.Zero
        : await _devices.HostShutdownKindAsync().ConfigureAwait(false) is not null ? HostShutdown.Limit
        : await _devices.IsRestartingAsync().ConfigureAwait(false) ? TimeSpan.Zero
        : OrderlyStop.Limit;

    private async Task RunNodeAsync(HostUninstall uninstall, CancellationToken stop)
    {
        await using var node = _stages = new NodeStages(_initial, _devices, Gateway, _time, _log.Warn, stop);
        var config = await node.BuildAsync(uninstall).ConfigureAwait(false);
        for (var isFirst = true; !stop.IsCancellationRequested && !File.Exists(config.RemovalMarker); isFirst = false)
        {
            await RunIncarnation(node.NextContext(), config, isFirst, stop).ConfigureAwait(false);
            await Task.Delay(IncarnationPause, _time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await node.ExitAsync().ConfigureAwait(false);
        if (uninstall.IsDone)
            return;
        if (!stop.IsCancellationRequested)
        {
            // If the process exited, systemd would keep restarting it.
            _log.Warn($"{Settings.Node} was removed from the cluster, and stays idle while {config.RemovalMarker} "
                + "exists. Run: systemctl disable --now akkaha");
            _idle.TrySetResult();
            await Task.Delay(Timeout.InfiniteTimeSpan, _time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await node.Background.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task RunIncarnation(NodeContext context, DaemonConfigHost config, bool isFirst, CancellationToken stop)
    {
        ActorSystem system;
        try
        {
            var bootstrap = BootstrapSetup.Create().WithConfig(AkkaConfiguration.Of(Settings));
            var setup = _logging.And(bootstrap).And(new NodeSetup(context)).And(new AccessListSetup(Gateway.Access));
            system = ActorSystem.Create(AkkaConfiguration.SystemName, setup.And(_stages!.Journal.Setup));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // Later incarnations retry until the previous one has released the port. The first must report the error.
            if (!isFirst)
                return;
            throw new InvalidOperationException(
                FormattableString.Invariant(
                    $"{Settings.Node} cannot start: it cannot listen on {Settings.Self.Host}:{Settings.Self.Port}. ")
                + Root(e).Message,
                e);
        }

        var isStuck = false;
        try
        {
            if (Settings.Quorum.Warning is { } warning)
                system.Log.Warning("{0}: {1}", Settings.Node, warning);
            foreach (var settingsWarning in Settings.Warnings.Concat(Settings.Doubts))
                system.Log.Warning("{0}", settingsWarning);
            if (FenceGapCheck.Problem(Settings, context.FenceLevels) is { } gap)
                system.Log.Warning("{0}", gap);
            if (Settings.Tls is null)
                system.Log.Warning(
                    "{0}: akkaha.tls is not set: anyone who can reach port {1} is trusted as a node or an operator",
                    Settings.Node,
                    Settings.Self.Port);
            NodeActors.Start(system, context);
            Gateway.Open(system);
            Settings.Plugins.StartActors(system);
            var stuck = StuckServices.Watch(system, Settings.Node, Settings.Timing.FreezeTolerance);
            var stopping = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            await using var registration = stop.Register(() => stopping.TrySetResult());
            await Task.WhenAny(system.WhenTerminated, stopping.Task, stuck, config.Retired).ConfigureAwait(false);
            var hostShutdown = stop.IsCancellationRequested ? await HostShutdownKindAsync().ConfigureAwait(false) : null;
            if (hostShutdown is { } kind && !system.WhenTerminated.IsCompleted && !Settings.Self.IsArbiter)
                await EvacuateHostAsync(context, kind).ConfigureAwait(false);
            Gateway.Close();
            if (stuck.IsCompletedSuccessfully)
            {
                isStuck = true;
                await TerminateStuck(system, await stuck.ConfigureAwait(false)).ConfigureAwait(false);
                return;
            }

            if (config.Retired.IsCompleted)
            {
                await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance).ConfigureAwait(false);
                if (await context.LeaseGuard.RetireAsync().ConfigureAwait(false))
                    await context.LeaseGuard.DisarmAsync().ConfigureAwait(false);
                config.Write(config.RemovalMarker, []);
            }
            else if (stop.IsCancellationRequested)
            {
                var cause = hostShutdown is null
                    ? await DaemonExitCauseAsync().ConfigureAwait(false)
                    : ExitCause.HostShutdown;
                await new DaemonExit(Settings, system, context.VmHost, context.LeaseGuard, _time, _log)
                    .LeaveAsync(cause).ConfigureAwait(false);
                await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance).ConfigureAwait(false);
            }

            await system.WhenTerminated.ConfigureAwait(false);
        }
        finally
        {
            // Dispose waits for every actor to stop, so a hung one would keep the process from exiting.
            if (!isStuck || system.WhenTerminated.IsCompleted)
                system.Dispose();
        }
    }

    // In-process services stop with the daemon, so they are handed over as in a host shutdown.
    private Task<LeaveKind?> HostShutdownKindAsync() => AreGuestsInProcess
        ? Task.FromResult<LeaveKind?>(LeaveKind.Shutdown)
        : _devices.HostShutdownKindAsync();

    // In-process services end with the daemon. Only a restart lease lets them fail over if it does not return.
    private async Task<ExitCause> DaemonExitCauseAsync() =>
        Settings.Drivers.Any(driver => driver.IsInProcess) || await _devices.IsRestartingAsync().ConfigureAwait(false)
            ? ExitCause.Restart
            : ExitCause.Stop;

    private async Task EvacuateHostAsync(NodeContext context, LeaveKind kind)
    {
        try
        {
            _ = HintFile.WriteAsync(NodeStages.ShutdownFileOf(Settings), context.LeaseGuard.Boot.Id.Value);
            Task<object> Ask(object message, TimeSpan timeout) => Gateway.AskAsync(message, timeout, CancellationToken.None);
            var shutdown = new HostShutdown(Settings.Node, Ask, context.VmHost, _time, _log.Warn)
            {
                SendDisks = context.SendDisks,
            };
            var stopWithin = await shutdown.LongestStopAsync(context.Times.StopTimeoutOf).ConfigureAwait(false);
            var isArmed = context.LeaseGuard.LeaseFreeSince is null;
            await shutdown.AwaitAsync(kind, isArmed, stopWithin, context.MigrationDeadline).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or InvalidOperationException)
        {
            _log.Warn(
                $"{Settings.Node}: cannot list the running guests, so they are not shut down before the "
                + $"host ({e.Message}).");
        }
    }

    /// <summary>
    /// Terminates a stuck actor system, or else fails the daemon: a new incarnation beside a hung thread of the old one
    /// could execute an order twice.
    /// </summary>
    private async Task TerminateStuck(ActorSystem system, string reason)
    {
        _ = CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
        var first = await Task.WhenAny(system.WhenTerminated, Task.Delay(StuckTimeout, _time)).ConfigureAwait(false);
        if (first != system.WhenTerminated)
        {
            throw new InvalidOperationException(string.Create(
                CultureInfo.InvariantCulture,
                $"{reason}. It also did not stop within {StuckTimeout.TotalSeconds:0} s, so the daemon is exiting. "
                + $"Start the daemon again to adopt the running guests."));
        }
    }

    private static Exception Root(Exception e) => e.InnerException is { } inner ? Root(inner) : e;
}
