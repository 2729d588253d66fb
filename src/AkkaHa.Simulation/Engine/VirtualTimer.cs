using Akka.Actor;

namespace AkkaHa.Simulation.Engine;

/// <summary>A timer in virtual time, whose callback runs as a step of <paramref name="process"/>.</summary>
internal sealed class VirtualTimer(SimulatedProcess process, Action callback, ICancelable? cancelable = null) : ITimer
{
    private const long None = -1;

    // The number of the pending firing. After a change or disposal, the old one stays in the loop's queue and is
    // skipped.
    private long _next = None;
    private TimeSpan _period;

    public SimulatedProcess Process => process;

    public bool Change(TimeSpan dueTime, TimeSpan period)
    {
        _period = period;
        _next = dueTime == Timeout.InfiniteTimeSpan ? None : process.Loop.Arm(this, dueTime);
        return true;
    }

    public void Dispose() => _next = None;

    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Whether the firing with this number is still pending.</summary>
    public bool IsPending(long number) => _next == number && !process.IsDead && cancelable is not { IsCancellationRequested: true };

    public void Fire(long number)
    {
        if (!IsPending(number))
            return;
        _next = None;
        if (_period > TimeSpan.Zero)
            Change(_period, _period);
        callback();
    }
}
