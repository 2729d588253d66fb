using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace AkkaHa.Simulation.Engine;

/// <summary>Runs an actor system's timers on its process's clock (<c>akka.scheduler.implementation</c>).</summary>
internal sealed class LoopScheduler : SchedulerBase, IDateTimeOffsetNowTimeProvider
{
    private readonly SimulatedProcess _process;

    public LoopScheduler(Config config, ILoggingAdapter log)
        : base(config, log)
    {
        // Akka.NET creates the scheduler with the actor system, during a step of that system's process.
        _process = ((EventLoop)Hooks.MachineCalls.Machine!).Running;
    }

    public override TimeSpan MonotonicClock => TimeSpan.FromTicks(_process.Time.GetTimestamp());

    public override TimeSpan HighResMonotonicClock => MonotonicClock;

    protected override DateTimeOffset TimeNow => _process.Time.GetUtcNow();

    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Schedule(delay, TimeSpan.Zero, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Schedule(initialDelay, interval, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable) =>
        Schedule(delay, TimeSpan.Zero, action, cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) =>
        Schedule(delay, TimeSpan.Zero, action.Run, cancelable);

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        Schedule(initialDelay, interval, action, cancelable);

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable) =>
        Schedule(initialDelay, interval, action.Run, cancelable);

    private void Schedule(TimeSpan delay, TimeSpan interval, Action action, ICancelable? cancelable) => new VirtualTimer(
        _process,
        () =>
        {
            try
            {
                action();
            }
            catch (Exception e)
            {
                Log.Error(e, "A scheduled action has failed.");
            }
        },
        cancelable).Change(delay, interval);
}
