using System.Globalization;
using AkkaHa.Simulation.Hooks;

namespace AkkaHa.Simulation.Engine;

/// <summary>
/// Runs any number of actor systems on one thread in virtual time. The seed decides the order of ready work, so the
/// same seed gives the same run. Time advances only when nothing is ready. An OS process runs one loop at a time,
/// because Akka.NET reaches it through the static <see cref="MachineCalls"/>.
/// </summary>
internal sealed class EventLoop : ISimulatedMachine
{
    // More steps than this at one instant mean a livelock.
    private const int MaxStepsAtOneInstant = 5_000_000;

    private readonly List<WorkItem> _ready = [];
    private readonly PriorityQueue<VirtualTimer, (long Due, long Number)> _timers = new();
    private readonly Dictionary<string, int> _randoms = new(StringComparer.Ordinal);
    private readonly Chance _order;
    private readonly SimulatedProcess _outside;
    private SimulatedProcess? _running;
    private long _timerNumber;
    private int _stepsAtThisInstant;

    public EventLoop(long seed)
    {
        if (!TakenThreadPool.IsTaken)
            throw new InvalidOperationException(
                "This process does not simulate: call TakenThreadPool.Take first, in a process of its own.");
        var akka = typeof(Akka.Actor.ActorSystem).Assembly;
        if (!akka.GetReferencedAssemblies().Any(a => a.Name == typeof(MachineCalls).Assembly.GetName().Name))
            throw new InvalidOperationException(
                $"{akka.Location} is not the copy that was rewritten for the simulation.");
        Seed = seed;
        _order = new Chance(seed, "order");
        _outside = new SimulatedProcess(this, "");
        SharedCounters.Reset();
        MachineCalls.Machine = this;
    }

    /// <summary>Receives a description of each step before it runs. One seed always gives the same lines.</summary>
    public Action<string>? Trace { get; set; }

    public long Seed { get; }

    /// <summary>The wall-clock time at the beginning.</summary>
    public DateTimeOffset Start { get; } = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public TimeSpan Elapsed { get; private set; }

    public long Steps { get; private set; }

    /// <summary>The process for work that belongs to no machine: the network, faults and operators.</summary>
    public SimulatedProcess Outside => _outside;

    public SimulatedProcess Running => _running ?? _outside;

    TimeProvider ISimulatedMachine.Clock => Running.Time;

    Random ISimulatedMachine.Chance => Running.Random;

    /// <summary>Creates a process on the named machine. It can be suspended and killed independently.</summary>
    public SimulatedProcess StartProcess(string name) => new(this, name);

    /// <summary>Creates a generator with its own sequence, so that its draws affect no other.</summary>
    public Chance CreateChance(string purpose)
    {
        var number = _randoms[purpose] = _randoms.GetValueOrDefault(purpose) + 1;
        return new Chance(Seed, string.Create(CultureInfo.InvariantCulture, $"{purpose}/{number}"));
    }

    public void RunFor(TimeSpan span) => RunUntil(static () => false, span);

    /// <summary>
    /// Runs until the condition holds or the virtual time is up, and returns whether it holds. The condition is checked
    /// after every step.
    /// </summary>
    /// <exception cref="LivelockException">Too many steps ran at one instant.</exception>
    public bool RunUntil(Func<bool> condition, TimeSpan atMost)
    {
        var end = atMost == Timeout.InfiniteTimeSpan ? TimeSpan.MaxValue : Elapsed + atMost;
        while (!condition())
        {
            if (Step() || AdvanceToNextTimer(end))
                continue;
            if (end != TimeSpan.MaxValue && end > Elapsed)
                Elapsed = end;
            return condition();
        }

        return true;
    }

    /// <summary>
    /// Runs other steps instead of blocking. The task nearly always depends on its own process, so that runs first, and
    /// the others only if needed.
    /// </summary>
    bool ISimulatedMachine.Await(Task task, TimeSpan atMost)
    {
        var waiting = _running;
        Collect();
        try
        {
            while (waiting is not null && !task.IsCompleted && StepOf(waiting))
            {
            }

            return task.IsCompleted || (RunUntil(() => task.IsCompleted || waiting is { IsDead: true }, atMost) && task.IsCompleted);
        }
        finally
        {
            _running = waiting;
        }
    }

    internal void Add(WorkItem item)
    {
        if (item.Process.IsDead)
            return;
        if (item.Process.IsSuspended)
            item.Process.Held.Add(item);
        else
            _ready.Add(item);
    }

    internal void Hold(SimulatedProcess process)
    {
        process.Held.AddRange(_ready.Where(item => item.Process == process));
        Forget(process);
    }

    internal void Forget(SimulatedProcess process) => _ready.RemoveAll(item => item.Process == process);

    /// <summary>Schedules a timer, and returns a number that identifies this firing.</summary>
    internal long Arm(VirtualTimer timer, TimeSpan delay)
    {
        _timers.Enqueue(timer, (Elapsed.Ticks + Math.Max(0, delay.Ticks), ++_timerNumber));
        return _timerNumber;
    }

    private bool Step()
    {
        if (_ready.Count == 0)
            return false;
        if (++_stepsAtThisInstant > MaxStepsAtOneInstant)
            throw new LivelockException(MaxStepsAtOneInstant, Elapsed);
        Run(_ready.Count == 1 ? 0 : _order.Below(_ready.Count));
        return true;
    }

    private bool StepOf(SimulatedProcess process)
    {
        var own = Enumerable.Range(0, _ready.Count).Where(i => _ready[i].Process == process).ToList();
        if (own.Count == 0)
            return false;
        Run(own[_order.Below(own.Count)]);
        return true;
    }

    private void Run(int chosen)
    {
        var item = _ready[chosen];
        // Reordering the rest is harmless: the next choice is random again, and the swap is deterministic.
        _ready[chosen] = _ready[^1];
        _ready.RemoveAt(_ready.Count - 1);
        Steps++;
        Trace?.Invoke(string.Create(CultureInfo.InvariantCulture, $"{Steps} {Elapsed:c} {item.Process.Name} {item.Describe()}"));
        RunAs(item);
    }

    internal void RunAs(WorkItem item)
    {
        var before = _running;
        _running = item.Process;
        try
        {
            item.Run();
        }
        finally
        {
            Collect();
            _running = before;
        }
    }

    /// <summary>Assigns the work that a step queued to the thread pool to that step's process.</summary>
    private void Collect()
    {
        while (TakenThreadPool.TryTake(out var work))
            Add(new WorkItem(Running, new PooledWork(work)));
    }

    /// <summary>Advances time to the next timer that is not cancelled.</summary>
    private bool AdvanceToNextTimer(TimeSpan end)
    {
        while (_timers.TryPeek(out var timer, out var at))
        {
            if (!timer.IsPending(at.Number))
            {
                _timers.Dequeue();
                continue;
            }

            if (at.Due > end.Ticks)
                return false;
            if (at.Due > Elapsed.Ticks)
            {
                Elapsed = TimeSpan.FromTicks(at.Due);
                _stepsAtThisInstant = 0;
            }

            // Timers that are due at the same instant become ready together.
            while (_timers.TryPeek(out timer, out at) && at.Due <= Elapsed.Ticks)
            {
                _timers.Dequeue();
                if (timer.IsPending(at.Number))
                    Add(new WorkItem(timer.Process, timer, at.Number));
            }

            return true;
        }

        return false;
    }
}
