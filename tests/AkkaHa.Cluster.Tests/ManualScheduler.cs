using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.TestKit;

namespace AkkaHa.Cluster.Tests;

/// <summary>The test kit's manual scheduler, with a monotonic clock that follows it.</summary>
internal sealed class ManualScheduler(Config config, ILoggingAdapter log) : TestScheduler(config, log), IScheduler
{
    public const string Setting = "akka.scheduler.implementation = \"AkkaHa.Cluster.Tests.ManualScheduler, AkkaHa.Cluster.Tests\"";

    TimeSpan ITimeProvider.MonotonicClock => Now - DateTimeOffset.UnixEpoch;

    TimeSpan ITimeProvider.HighResMonotonicClock => Now - DateTimeOffset.UnixEpoch;
}
