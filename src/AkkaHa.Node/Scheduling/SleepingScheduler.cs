using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace AkkaHa.Node.Scheduling;

/// <summary>
/// Sleeps until the next task is due. Akka's own scheduler polls its wheel 100 times a second, which is most of an idle
/// node's CPU use. Tasks run in due order, never early, and within <c>akka.scheduler.tick-duration</c>. Repeating tasks
/// are aligned after their first run, so that one wake-up serves many of them.
/// </summary>
internal sealed class SleepingScheduler : SchedulerBase, IDisposable
{
    /// <summary>The value of <c>akka.scheduler.implementation</c>.</summary>
    public const string ClassName = "AkkaHa.Node.Scheduling.SleepingScheduler, AkkaHa.Node";

    // Timers do not accept much longer delays.
    private static readonly TimeSpan LongestSleep = TimeSpan.FromDays(30);

    // Nearly every timeout is canceled. Canceled tasks are purged once the queue has this size.
    private const int FirstSweep = 256;

    private readonly TimeProvider _time;
    private readonly long _started;
    private readonly TimeSpan _tick;
    private readonly Lock _lock = new();
    private readonly PriorityQueue<Work, (TimeSpan Due, long Number)> _waiting = new();
    private readonly ITimer _timer;
    private long _count;
    private int _sweepAt = FirstSweep;
    private bool _isRunningTasks;
    private bool _isDisposed;

    /// <summary>Called by Akka, which passes no clock.</summary>
#pragma warning disable RS0030 // The one place where the system's clock enters the actors.
    public SleepingScheduler(Config config, ILoggingAdapter log) : this(config, log, TimeProvider.System)
#pragma warning restore RS0030
    {
    }

    internal SleepingScheduler(Config config, ILoggingAdapter log, TimeProvider time) : base(config, log)
    {
        _time = time;
        _started = time.GetTimestamp();
        _tick = config.GetTimeSpan("akka.scheduler.tick-duration");
        _timer = time.CreateTimer(_ => RunDueTasks(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public override TimeSpan MonotonicClock => _time.GetElapsedTime(_started);

    public override TimeSpan HighResMonotonicClock => MonotonicClock;

    protected override DateTimeOffset TimeNow => _time.GetUtcNow();

    /// <summary>The number of queued tasks, including canceled ones.</summary>
    internal int Count
    {
        get
        {
            lock (_lock)
                return _waiting.Count;
        }
    }

    /// <summary>Runs all queued tasks at once, as Akka's own scheduler does, so that nothing waits forever.</summary>
    public void Dispose()
    {
        var left = new List<Work>();
        lock (_lock)
        {
            _isDisposed = true;
            while (_waiting.TryDequeue(out var work, out _))
                left.Add(work);
        }

        _timer.Dispose();
        foreach (var work in left.Where(work => !work.IsCancelled))
            TryRun(work);
    }

    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable? cancelable) =>
        Add(delay, new Work(() => receiver.Tell(message, sender), null, cancelable));

    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender,
        ICancelable? cancelable) =>
        Add(initialDelay, new Work(() => receiver.Tell(message, sender), interval, cancelable));

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable? cancelable) =>
        Add(delay, new Work(action, null, cancelable));

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable? cancelable) =>
        Add(delay, new Work(action.Run, null, cancelable));

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable? cancelable) =>
        Add(initialDelay, new Work(action, interval, cancelable));

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable? cancelable) =>
        Add(initialDelay, new Work(action.Run, interval, cancelable));

    private void Add(TimeSpan delay, Work work)
    {
        lock (_lock)
        {
            if (_isDisposed)
                throw new SchedulerException("cannot enqueue after timer shutdown");
            if (_waiting.Count >= _sweepAt)
                Sweep();
            Enqueue(work, MonotonicClock + delay);
            if (!_isRunningTasks && ReferenceEquals(_waiting.Peek(), work))
                SetTimer();
        }
    }

    private void Enqueue(Work work, TimeSpan due) => _waiting.Enqueue(work, (due, _count++));

    private void Sweep()
    {
        var kept = _waiting.UnorderedItems.Where(item => !item.Element.IsCancelled).ToList();
        _waiting.Clear();
        _waiting.EnqueueRange(kept);
        _sweepAt = Math.Max(FirstSweep, 2 * kept.Count);
    }

    /// <summary>Sets the timer one tick late, to batch tasks and because timers fire up to 4 ms early.</summary>
    private void SetTimer()
    {
        if (_waiting.TryPeek(out _, out var first))
            _timer.Change(
                TimeSpan.FromTicks(Math.Clamp((first.Due - MonotonicClock + _tick).Ticks, 0, LongestSleep.Ticks)),
                Timeout.InfiniteTimeSpan);
    }

    private void RunDueTasks()
    {
        lock (_lock)
        {
            // A timer that is reset just as it fires calls back twice.
            if (_isRunningTasks)
                return;
            _isRunningTasks = true;
        }

        while (TakeDue(out var due) is { } work)
        {
            if (TryRun(work) && work.Interval is { } interval)
                Repeat(work, NextBeat(due + interval, interval), interval);
        }
    }

    /// <summary>The next due task. If there is none, sets the timer again.</summary>
    private Work? TakeDue(out TimeSpan due)
    {
        lock (_lock)
        {
            while (_waiting.TryPeek(out var work, out var first) && (work.IsCancelled || first.Due <= MonotonicClock))
            {
                _waiting.Dequeue();
                due = first.Due;
                if (!work.IsCancelled)
                    return work;
            }

            due = default;
            _isRunningTasks = false;
            if (!_isDisposed)
                SetTimer();
            return null;
        }
    }

    /// <summary>Aligns whole-second intervals to seconds, and shorter ones to multiples of the interval.</summary>
    internal static TimeSpan NextBeat(TimeSpan earliest, TimeSpan interval)
    {
        var beat = Math.Min(interval.Ticks, TimeSpan.TicksPerSecond);
        return interval.Ticks % beat == 0 ? TimeSpan.FromTicks((earliest.Ticks + beat - 1) / beat * beat) : earliest;
    }

    /// <summary>Queues the next run. Runs that were missed while the process was suspended are skipped.</summary>
    private void Repeat(Work work, TimeSpan next, TimeSpan interval)
    {
        lock (_lock)
        {
            if (!_isDisposed)
                Enqueue(work, MonotonicClock - next <= _tick ? next : MonotonicClock + interval);
        }
    }

    private bool TryRun(Work work)
    {
        try
        {
            work.Run();
            return true;
        }
        catch (Exception e)
        {
            Log.Error(e, "A scheduled task failed; it is not repeated");
            return false;
        }
    }

    /// <summary>A scheduled task. <paramref name="Interval"/> is null if it runs once.</summary>
    private sealed record Work(Action Run, TimeSpan? Interval, ICancelable? Cancelable)
    {
        public bool IsCancelled => Cancelable is { IsCancellationRequested: true };
    }
}
