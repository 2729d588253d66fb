using System.Security.Cryptography;

namespace AkkaHa.Cluster.Downing.SharedLeases;

/// <summary>The clock, threads and random numbers that a lease uses.</summary>
/// <param name="Time">Monotonic time and timers.</param>
/// <param name="RunBlocking">Runs blocking work on a dedicated thread.</param>
/// <param name="Run">Schedules short work.</param>
/// <param name="NewToken">Returns a number that is unique to one acquisition.</param>
internal sealed record LeaseRuntime(TimeProvider Time, Action<Action> RunBlocking, Action<Action> Run, Func<long> NewToken)
{
    /// <summary>The real clock and threads of this host.</summary>
    public static LeaseRuntime Default { get; } = new(
#pragma warning disable RS0030 // Akka.NET creates the lease by class name, so no clock can be injected.
        TimeProvider.System,
#pragma warning restore RS0030
        work => Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default),
        work => Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.None, TaskScheduler.Default),
        () => BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))));
}
