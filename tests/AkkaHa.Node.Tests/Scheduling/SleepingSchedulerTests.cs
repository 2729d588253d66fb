using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using AkkaHa.Node.Scheduling;
using AkkaHa.TestSupport;

namespace AkkaHa.Node.Tests.Scheduling;

public sealed class SleepingSchedulerTests : IDisposable
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly ManualTime _time = new();
    private readonly SleepingScheduler _scheduler;
    private readonly List<string> _done = [];

    public SleepingSchedulerTests() => _scheduler = new SleepingScheduler(Configuration, NoLogger.Instance, _time);

    private static Config Configuration { get; } = ConfigurationFactory.ParseString("akka.scheduler.tick-duration = 10ms");

    private IActionScheduler Actions => _scheduler;

    public void Dispose() => _scheduler.Dispose();

    [Fact]
    public void A_task_runs_once_when_it_is_due_and_not_before()
    {
        Actions.ScheduleOnce(Second, Note("a"));

        _time.Advance(Second - TimeSpan.FromTicks(1));
        Assert.Empty(_done);
        _time.Advance(TimeSpan.FromTicks(1) + Tick);
        Assert.Equal(["a"], _done);
        _time.Advance(Second * 10);
        Assert.Equal(["a"], _done);
    }

    [Fact]
    public void Tasks_run_in_order_of_due_time_and_then_of_submission()
    {
        Actions.ScheduleOnce(Second * 2, Note("late"));
        Actions.ScheduleOnce(Second, Note("first"));
        Actions.ScheduleOnce(Second, Note("second"));
        Actions.ScheduleOnce(TimeSpan.Zero, Note("now"));

        _time.Advance(Second * 3);

        Assert.Equal(["now", "first", "second", "late"], _done);
    }

    [Fact]
    public void A_repeated_task_keeps_its_interval()
    {
        Actions.ScheduleRepeatedly(TimeSpan.Zero, Second, Note("beat"));

        _time.Advance(Second * 100 + Tick);

        Assert.Equal(101, _done.Count);
    }

    [Fact]
    public void Repeated_tasks_that_began_at_different_times_run_together_from_their_second_run()
    {
        var turns = new HashSet<TimeSpan>();
        foreach (var interval in new[] { 200, 500, 1000, 4000 })
        {
            _time.Advance(TimeSpan.FromMilliseconds(37));
            Actions.ScheduleRepeatedly(TimeSpan.Zero, TimeSpan.FromMilliseconds(interval), () => turns.Add(_scheduler.MonotonicClock));
        }

        _time.Advance(Second * 8 - _scheduler.MonotonicClock + Tick);
        turns.Clear();
        _time.Advance(Second * 4);

        // Each second has the five ticks of 200 ms, plus the half second for 500 ms.
        Assert.Equal((5 + 1) * 4, turns.Count);
    }

    [Theory]
    [InlineData(200, 1037, 1200)]
    [InlineData(200, 1200, 1200)]
    [InlineData(500, 1037, 1500)]
    [InlineData(4000, 5037, 6000)]
    [InlineData(1500, 1537, 1537)]
    public void The_next_run_is_aligned_to_the_interval(int interval, int earliest, int next) =>
        Assert.Equal(TimeSpan.FromMilliseconds(next), SleepingScheduler.NextBeat(TimeSpan.FromMilliseconds(earliest), TimeSpan.FromMilliseconds(interval)));

    [Fact]
    public void After_a_stall_a_repeated_task_runs_once_and_not_once_per_missed_interval()
    {
        var time = new StandingTime(_time);
        using var scheduler = new SleepingScheduler(Configuration, NoLogger.Instance, time);
        ((IActionScheduler)scheduler).ScheduleRepeatedly(Second, Second, Note("beat"));

        time.StandStill(Second * 60);
        _time.Advance(Second + Tick);
        Assert.Equal(["beat"], _done);
        _time.Advance(Second + Tick);
        Assert.Equal(["beat", "beat"], _done);
    }

    [Fact]
    public void A_cancelled_task_does_not_run_or_repeat()
    {
        var once = Actions.ScheduleOnceCancelable(Second, Note("once"));
        var repeated = Actions.ScheduleRepeatedlyCancelable(Second, Second, Note("repeated"));
        once.Cancel();
        _time.Advance(Second + Tick);
        repeated.Cancel();

        _time.Advance(Second * 10);

        Assert.Equal(["repeated"], _done);
    }

    [Fact]
    public void Timeouts_that_were_cancelled_do_not_pile_up()
    {
        Actions.ScheduleOnce(Second, Note("kept"));
        for (var i = 0; i < 100_000; i++)
            Actions.ScheduleOnceCancelable(TimeSpan.FromHours(1), Note("timeout")).Cancel();

        Assert.InRange(_scheduler.Count, 1, 1000);
        _time.Advance(Second + Tick);
        Assert.Equal(["kept"], _done);
    }

    [Fact]
    public void A_failing_task_affects_no_other_and_is_not_repeated()
    {
        Actions.ScheduleRepeatedly(Second, Second, () =>
        {
            _done.Add("failing");
            throw new InvalidOperationException();
        });
        Actions.ScheduleRepeatedly(Second, Second, Note("other"));

        _time.Advance(Second * 2 + Tick);

        Assert.Equal(["failing", "other", "other"], _done);
    }

    [Fact]
    public void A_task_may_schedule_other_tasks()
    {
        Actions.ScheduleOnce(Second, () => Actions.ScheduleOnce(Second, Note("second")));

        _time.Advance(Second * 2);
        Assert.Empty(_done);
        _time.Advance(Tick * 2);
        Assert.Equal(["second"], _done);
    }

    [Fact]
    public void At_shutdown_pending_tasks_run_at_once_and_new_ones_are_rejected()
    {
        Actions.ScheduleOnce(Second, Note("waiting"));
        Actions.ScheduleOnceCancelable(Second, Note("cancelled")).Cancel();

        _scheduler.Dispose();

        Assert.Equal(["waiting"], _done);
        Assert.Throws<SchedulerException>(() => Actions.ScheduleOnce(Second, Note("too late")));
        _time.Advance(Second * 10);
        Assert.Equal(["waiting"], _done);
    }

    [Fact]
    public void The_clock_begins_with_the_scheduler()
    {
        _time.Advance(Second);

        Assert.Equal(Second, _scheduler.MonotonicClock);
        Assert.Equal(_time.GetUtcNow(), ((ITimeProvider)_scheduler).Now);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Any_mix_of_tasks_runs_like_a_reference_list(int seed)
    {
        var chance = new Random(seed);
        var model = new List<(string Name, TimeSpan Due, TimeSpan? Interval, ICancelable Cancelable)>();
        var (now, newest) = (TimeSpan.Zero, TimeSpan.Zero);
        for (var i = 0; i < 3000; i++)
        {
            var name = $"{i}";
            var delay = TimeSpan.FromMilliseconds(chance.Next(300));
            TimeSpan? interval = chance.Next(8) == 0 ? TimeSpan.FromMilliseconds(chance.Next(1, 200)) : null;
            var cancelable = interval is { } every
                ? Actions.ScheduleRepeatedlyCancelable(delay, every, Note(name))
                : Actions.ScheduleOnceCancelable(delay, Note(name));
            model.Add((name, now + delay, interval, cancelable));
            if (chance.Next(2) == 0)
            {
                var gone = chance.Next(model.Count);
                model[gone].Cancelable.Cancel();
                model.RemoveAt(gone);
            }

            var step = TimeSpan.FromMilliseconds(chance.Next(50));
            _time.Advance(step);
            now += step;
            foreach (var done in _done)
            {
                var at = model.FindIndex(task => task.Name == done);
                Assert.True(at >= 0, $"{done} was done though it was over or cancelled");
                var task = model[at];
                Assert.InRange(task.Due, newest, now);
                newest = task.Due;
                if (task.Interval is { } again)
                    model[at] = task with { Due = SleepingScheduler.NextBeat(task.Due + again, again) };
                else
                    model.RemoveAt(at);
            }

            Assert.DoesNotContain(model, task => task.Due + Tick < now);
            _done.Clear();
        }
    }

    private Action Note(string name) => () => _done.Add(name);

    /// <summary>A clock that advances while the process and its timers are stalled.</summary>
    private sealed class StandingTime(ManualTime time) : TimeProvider
    {
        private long _stood;

        public override long TimestampFrequency => time.TimestampFrequency;

        public void StandStill(TimeSpan length) => _stood += length.Ticks;

        public override long GetTimestamp() => time.GetTimestamp() + _stood;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) => time.CreateTimer(callback, state, dueTime, period);
    }
}
