using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.Qmp;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>A live guest of this node that is a process, and what is known about why it may end.</summary>
internal abstract class ProcessGuest(string name, Guid uuid, WatchedProcess process)
{
    public string Name => name;

    public Guid Uuid => uuid;

    public WatchedProcess Process => process;

    /// <summary>The token that it was started with; null if AkkaHa did not start it.</summary>
    public virtual Token? Token => GuestToken.OfProcess(process.Id);

    /// <summary>This node asked it to shut down.</summary>
    public bool StopAsked { get; private set; }

    /// <summary>This node killed it.</summary>
    public bool KillSent { get; set; }

    /// <summary>Why it stood still when it was asked last; none if it did not.</summary>
    public Standstill Standstill { get; set; }

    /// <inheritdoc cref="RunningGuest.SinceReboot" />
    protected virtual TimeSpan? SinceReboot => null;

    public RunningGuest Report(RunState state) => new(name, uuid, process.Id, state)
    {
        Token = Token,
        Standstill = state is RunState.Paused or RunState.Stopped ? Standstill : Standstill.None,
        IsExiting = KillSent,
        SinceReboot = SinceReboot,
        Uptime = ProcessStat.Read(process.Id)?.Uptime() ?? TimeSpan.Zero,
    };

    /// <summary>How a start ends that finds the guest here already.</summary>
    /// <param name="definition">What was to be started.</param>
    /// <param name="ask">Asks what the guest does now.</param>
    public async Task<StartOutcome> StartedAgainAsync(VmDefinition definition, Func<Task<RunState>> ask) =>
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

    /// <summary>Presses the power button until the guest has ended or its time is over.</summary>
    /// <param name="timeout">The guest's time.</param>
    /// <param name="timeouts">The driver's times.</param>
    /// <param name="press">Presses the button, and may take so long.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">Ends it early.</param>
    /// <returns>Whether it has ended.</returns>
    public async Task<bool> ShutDownAsync(TimeSpan timeout, QmpTimeouts timeouts, Func<TimeSpan, Task> press, TimeProvider time, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        StopAsked = true;
        while (!process.HasExited && Left() is { Ticks: > 0 } left)
        {
            await press(Shorter(timeouts.Command, left)).ConfigureAwait(false);
            if (Left() is { Ticks: > 0 } rest)
                await process.Exited.IsCompletedWithinAsync(Shorter(timeouts.PowerButtonAgain, rest), time, cancellationToken).ConfigureAwait(false);
        }

        return process.HasExited;

        TimeSpan Left() => timeout - time.GetElapsedTime(started);
    }

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;
}
