using Akka.Actor;

namespace AkkaHa.Cluster;

/// <summary>An actor with timers and the scheduler's clock, which is virtual in a simulation.</summary>
internal abstract class TimedActor : ReceiveActor, IWithTimers
{
    private readonly CancellationTokenSource _stopped = new();

    public ITimerScheduler Timers { get; set; } = null!;

    protected static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    /// <summary>Cancels the actor's device calls when it stops or restarts.</summary>
    protected CancellationToken Stopped => _stopped.Token;

    // Not disposed: this runs twice if the actor is stopped during a restart.
    protected override void PostStop() => _stopped.Cancel();
}
