using Akka.Actor;

namespace AkkaHa.Cluster;

/// <summary>An actor with timers and the scheduler's clock, which is virtual in a simulation.</summary>
internal abstract class TimedActor : ReceiveActor, IWithTimers
{
    public ITimerScheduler Timers { get; set; } = null!;

    protected static TimeSpan Now => Context.System.Scheduler.MonotonicClock;
}
