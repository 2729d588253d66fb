using Akka.Dispatch;

namespace AkkaHa.Simulation.Engine;

/// <summary>
/// A process on a simulated machine, with its own work and clock. All its actor systems stop together when it is
/// suspended (SIGSTOP, a sleeping host) or killed (a power cut).
/// </summary>
internal sealed class SimulatedProcess
{
    private readonly ProcessTime _time;
    private readonly ProcessTasks _tasks;
    private TimeSpan _resumedAt = TimeSpan.MinValue;

    public SimulatedProcess(EventLoop loop, string name)
    {
        Loop = loop;
        Name = name;
        _time = new ProcessTime(this);
        _tasks = new ProcessTasks(this);
        Random = new ChanceRandom(loop.CreateChance($"{name}/akka"));
    }

    /// <summary>The name of its machine, for the trace.</summary>
    public string Name { get; }

    public EventLoop Loop { get; }

    public bool IsSuspended { get; private set; }

    public bool IsDead { get; private set; }

    /// <summary>Its clocks. Timers fire as steps of the process.</summary>
    public TimeProvider Time => _time;

    /// <summary>Runs continuations of tasks as steps of the process.</summary>
    public TaskScheduler TaskScheduler => _tasks;

    public Random Random { get; }

    public TimeSpan WallClockOffset { get; private set; }

    /// <summary>The work that waits while it is suspended.</summary>
    internal List<WorkItem> Held { get; } = [];

    /// <summary>Suspends it. Work that becomes due meanwhile runs after <see cref="Resume"/>.</summary>
    public void Suspend()
    {
        if (IsSuspended)
            return;
        IsSuspended = true;
        Loop.Hold(this);
    }

    public void Resume()
    {
        if (!IsSuspended)
            return;
        IsSuspended = false;
        _resumedAt = Loop.Elapsed;
        Held.ForEach(Loop.Add);
        Held.Clear();
    }

    /// <summary>Kills it at once. None of its code runs again, not even cleanup.</summary>
    public void Kill()
    {
        IsDead = true;
        Held.Clear();
        Loop.Forget(this);
    }

    /// <summary>Shifts its wall clock. Deadlines are not affected.</summary>
    public void ShiftWallClock(TimeSpan by) => WallClockOffset += by;

    /// <summary>Whether it has finished all work that was ready at an earlier time, including follow-up work.</summary>
    public bool HasDone(TimeSpan moment) => moment < Loop.Elapsed && _resumedAt < Loop.Elapsed;

    public void Execute(Action work) => Loop.Add(new WorkItem(this, work));

    public void Execute(IRunnable work) => Loop.Add(new WorkItem(this, work));

    /// <summary>Runs work within the current step, or later if the process is suspended.</summary>
    public void ExecuteNow(Action work)
    {
        if (IsSuspended || IsDead)
            Execute(work);
        else
            Loop.RunAs(new WorkItem(this, work));
    }

    internal void Run(Task task) => _tasks.Run(task);

    private sealed class ProcessTasks(SimulatedProcess process) : TaskScheduler
    {
        public override int MaximumConcurrencyLevel => 1;

        public void Run(Task task) => TryExecuteTask(task);

        protected override IEnumerable<Task> GetScheduledTasks() => throw new NotSupportedException("The tasks lie in the loop.");

        protected override void QueueTask(Task task) => process.Loop.Add(new WorkItem(process, task));

        protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) =>
            !taskWasPreviouslyQueued && process.Loop.Running == process && TryExecuteTask(task);
    }

    private sealed class ProcessTime(SimulatedProcess process) : TimeProvider
    {
        public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override DateTimeOffset GetUtcNow() => process.Loop.Start + process.Loop.Elapsed + process.WallClockOffset;

        // Starts above zero, because some code uses zero for "never".
        public override long GetTimestamp() => process.Loop.Elapsed.Ticks + TimeSpan.TicksPerDay;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = new VirtualTimer(process, () => callback(state));
            timer.Change(dueTime, period);
            return timer;
        }
    }

    /// <summary>Adapts the seeded generator to the type that Akka.NET expects.</summary>
#pragma warning disable RS0030 // Only the type is used, not its generator.
    private sealed class ChanceRandom(Chance chance) : Random
#pragma warning restore RS0030
    {
        public override int Next() => (int)(chance.NextBits() >> 33);

        public override int Next(int maxValue) => maxValue == 0 ? 0 : chance.Below(maxValue);

        public override int Next(int minValue, int maxValue) =>
            minValue + (int)(chance.NextBits() % (ulong)Math.Max(1, (long)maxValue - minValue));

        public override double NextDouble() => chance.NextDouble();

        protected override double Sample() => chance.NextDouble();

        public override void NextBytes(byte[] buffer) => NextBytes(buffer.AsSpan());

        public override void NextBytes(Span<byte> buffer)
        {
            for (var i = 0; i < buffer.Length; i++)
                buffer[i] = (byte)chance.NextBits();
        }
    }
}
