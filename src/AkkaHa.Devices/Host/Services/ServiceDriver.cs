using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Hypervisors.Services;

/// <summary>Base class of a driver whose resources are tasks in the node's own process.</summary>
public abstract class ServiceDriver(DriverContext context) : IHypervisor
{
    private static readonly TimeSpan KillTimeout = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<ResourceId, Run> _runs = new();
    private readonly ExitWatchers _watchers = new();

    /// <inheritdoc />
    public string Kind => context.Name;

    /// <inheritdoc />
    public Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken = default) =>
        Task.FromResult(new HypervisorCapabilities(LiveMigration: false, AcpiShutdown: true, $"{Kind} (in process)"));

    /// <inheritdoc />
    public Task<StartOutcome> SpawnPausedAsync(
        VmDefinition definition, Token token, CancellationToken cancellationToken = default)
    {
        var (id, created) = (definition.Id, new Run(definition, token, context.Time));
        var run = _runs.GetOrAdd(id, created);
        if (run == created)
            _ = SuperviseAsync(run, new ServiceInstance(id, context.Node, definition.Driver?.Content ?? "", token));
        var isUsable = run.Guest.Uuid == definition.Uuid && !run.Stop.IsCancellationRequested;
        return Task.FromResult<StartOutcome>(
            run == created ? new(StartVerdict.Started, $"{id} is ready to start.", run.Guest)
            : isUsable ? new(StartVerdict.AlreadyRunning, $"{id} is already running.", run.Guest)
            : new(StartVerdict.Failed, $"{id} was not started: an earlier instance is still running.", run.Guest));
    }

    /// <inheritdoc />
    public Task<StartOutcome> ContinueAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        if (!_runs.TryGetValue(id, out var run))
            return Task.FromResult(new StartOutcome(StartVerdict.Failed, $"{id} was stopped before it started."));
        run.Released.TrySetResult();
        return Task.FromResult(new StartOutcome(StartVerdict.Started, $"{id} is running.", run.Guest));
    }

    /// <inheritdoc />
    public async Task<StopOutcome> StopAsync(
        ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        if (!_runs.TryGetValue(id, out var run))
            return new StopOutcome(StopVerdict.NotRunning, $"{id} is not running here.");
        // Not awaited: it runs the service's callbacks, which may block.
        _ = run.Stop.CancelAsync();
        var hasEnded = await run.Ended.Task
            .IsCompletedWithinAsync(timeout + KillTimeout, context.Time, cancellationToken).ConfigureAwait(false);
        return hasEnded
            ? new StopOutcome(StopVerdict.Stopped, $"{id} has stopped.")
            : new StopOutcome(
                StopVerdict.Failed, $"{id} ignores its cancellation token. Restart the program on {context.Node}.")
            {
                IsExiting = true,
            };
    }

    /// <summary>A task cannot be killed, so this is a stop without a grace period.</summary>
    public Task<StopOutcome> KillAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        StopAsync(id, TimeSpan.Zero, cancellationToken);

    /// <inheritdoc />
    public Task<IReadOnlyList<RunningGuest>> ListAsync(CancellationToken cancellationToken = default) =>
        Task.FromResult<IReadOnlyList<RunningGuest>>([.. _runs.Values.Select(run => run.Guest)]);

    /// <inheritdoc />
    public IDisposable Watch(Action<GuestExit> onExit) => _watchers.Add(onExit);

    /// <summary>Stops all services, and waits however long that takes.</summary>
    /// <remarks>The node keeps its lock until then, or its next run would report live services as gone.</remarks>
    public virtual async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        var runs = _runs.Values;
        foreach (var run in runs)
            _ = run.Stop.CancelAsync();
        await Task.WhenAll(runs.Select(run => run.Ended.Task)).ConfigureAwait(false);
    }

    /// <summary>Runs one resource until it is cancelled. Returning or throwing earlier counts as a crash.</summary>
    /// <remarks>All its work must be over when the task completes: another node may start it at once.</remarks>
    protected abstract Task RunAsync(ServiceInstance instance, CancellationToken stop);

    private async Task SuperviseAsync(Run run, ServiceInstance instance)
    {
        var (stop, detail) = (run.Stop.Token, $"{instance.Id} has ended.");
        try
        {
            await run.Released.Task.WaitAsync(stop).ConfigureAwait(false);
            // On its own thread, in case it blocks before its first await.
            await Task.Factory
                .StartNew(() => RunAsync(instance, stop), stop, TaskCreationOptions.LongRunning, TaskScheduler.Default)
                .Unwrap().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            if (e is not OperationCanceledException || !stop.IsCancellationRequested)
                detail = $"{instance.Id} failed with {e.GetType().Name}: {e.Message}";
        }

        _runs.TryRemove(instance.Id, out _);
        var reason = stop.IsCancellationRequested ? GuestExitReason.Stopped : GuestExitReason.Crashed;
        _watchers.Notify(new GuestExit(run.Guest.Name, run.Guest.Uuid, ProcessId: 0, reason, detail));
        run.Ended.SetResult();
    }

    private sealed class Run(VmDefinition definition, Token token, TimeProvider time)
    {
        private readonly long _created = time.GetTimestamp();

        public TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public CancellationTokenSource Stop { get; } = new();

        public RunningGuest Guest => new(definition.GuestName, definition.Uuid, ProcessId: 0, State)
        {
            Token = token,
            Uptime = time.GetElapsedTime(_created),
        };

        private RunState State => Released.Task.IsCompleted ? RunState.Running : RunState.Prelaunch;
    }
}
