using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// A daemon's connection to its feeder. An answer takes a moment, in which the daemon goes on, stalls or dies.
/// <paramref name="limit"/> is how far ahead a deadline may be.
/// </summary>
internal sealed class SimulatedFeederClient(Machine machine, Coroutines process, TimeSpan limit) : IDeadlineFeeder
{
    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(1);

    public Task<bool> SendDeadlineAsync(long deadlineNanos, CancellationToken cancellationToken = default)
    {
        var until = TimeSpan.FromTicks(deadlineNanos / TimeSpan.NanosecondsPerTick);
        var isAccepted = until <= machine.BootTime + limit;
        if (isAccepted)
            machine.Watchdog.SendDeadline(until);
        return Answer(isAccepted);
    }

    public Task<bool> AllowAsync(TimeSpan ahead, CancellationToken cancellationToken = default)
    {
        limit = ahead;
        return Answer(true);
    }

    public Task<string?> DisarmAsync(CancellationToken cancellationToken = default)
    {
        machine.Watchdog.Disarm();
        return Answer(machine.Watchdog.IsArmed ? "refused: guests live here" : null);
    }

    private Task<T> Answer<T>(T answer) => process.Run(async () =>
    {
        await process.Delay(Latency);
        return answer;
    });
}
