using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>A live guest process on this node, with the facts that will explain its exit.</summary>
internal abstract class ProcessGuest(string name, Guid uuid, WatchedProcess process)
{
    private volatile Func<bool>? _isStopOpen;
    private bool _isQemu;

    public string Name => name;

    public Guid Uuid => uuid;

    public WatchedProcess Process => process;

    /// <summary>The token that it was started with; null if AkkaHa did not start it.</summary>
    public virtual Token? Token => GuestToken.OfProcess(process.Id);

    /// <summary>This node asked it to shut down. A withdrawn request counts until its timeout.</summary>
    public bool StopAsked => _isStopOpen?.Invoke() == true;

    public FailedWrites FailedWrites { get; } = new();

    public bool KillSent { get; set; }

    /// <summary>Why it was paused at the last poll; none if it was not paused.</summary>
    public Standstill PauseReason { get; set; }

    /// <inheritdoc cref="RunningGuest.SinceReboot" />
    protected virtual TimeSpan? SinceReboot => null;

    // An embedded program may speak QMP without having its counters.
    private bool IsQemu => _isQemu = _isQemu || HostInventory.Find(process.Id) is { IsQemu: true };

    public RunningGuest Report(RunState state) => new(name, uuid, process.Id, state)
    {
        Token = Token,
        Standstill = state is RunState.Paused or RunState.Stopped ? PauseReason : Standstill.None,
        IsExiting = KillSent,
        Writes = FailedWrites.State,
        ShowsWriteErrors = state != RunState.Unknown && IsQemu,
        SinceReboot = SinceReboot,
        Uptime = ProcessStat.Read(process.Id)?.Uptime() ?? TimeSpan.Zero,
    };

    /// <summary>The outcome of a start that finds the guest already here.</summary>
    public async Task<StartOutcome> AlreadyStartedAsync(VmDefinition definition, Func<Task<RunState>> ask) =>
        uuid != definition.Uuid
            ? new StartOutcome(
                StartVerdict.Failed,
                $"{definition.Id} was not started: a guest with the same name but a different UUID is running here "
                + $"({uuid}, expected {definition.Uuid}).",
                Report(RunState.Unknown))
        : KillSent
            ? new StartOutcome(
                StartVerdict.Failed,
                $"{definition.Id} was not started: its process {process.Id} was killed but has not exited; "
                + "its storage may be hung.",
                Report(RunState.Unknown))
        : new StartOutcome(
            StartVerdict.AlreadyRunning,
            $"{definition.Id} is already active here (process {process.Id}).",
            Report(await ask().ConfigureAwait(false)));

    /// <summary>Presses the power button repeatedly until the guest exits (true) or the timeout expires.</summary>
    public async Task<bool> ShutDownAsync(
        TimeSpan timeout, QmpTimeouts timeouts, Func<TimeSpan, Task> press, TimeProvider time,
        CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        _isStopOpen = () => true;
        try
        {
            while (!process.HasExited && Remaining() is { Ticks: > 0 } left)
            {
                await press(Shorter(timeouts.Command, left)).ConfigureAwait(false);
                if (Remaining() is { Ticks: > 0 } rest)
                    await process.Exited
                        .IsCompletedWithinAsync(Shorter(timeouts.PowerButtonAgain, rest), time, cancellationToken)
                        .ConfigureAwait(false);
                cancellationToken.ThrowIfCancellationRequested();
            }
        }
        catch (OperationCanceledException)
        {
            _isStopOpen = () => Remaining() > TimeSpan.Zero;
            throw;
        }

        return process.HasExited;

        TimeSpan Remaining() => timeout - time.GetElapsedTime(started);
    }

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;
}
