using System.Security.Cryptography;

namespace AkkaHa.Devices.Fencing;

/// <summary>
/// Serializes this daemon's queries to a device that may allow only one session at a time. A query that is refused
/// quickly is retried, because other nodes use the device too, unless its answer is final. Power commands bypass this
/// queue; <see cref="PowerSwitch"/> retries them.
/// </summary>
internal sealed class DeviceQueryQueue(TimeProvider time)
{
    // A call to an unreachable device takes longer than this to fail.
    private static readonly TimeSpan QuickRefusalLimit = TimeSpan.FromSeconds(2);
    private const int MaxRetries = 2;
    private const int ShortestPauseMs = 200;
    private const int LongestPauseMs = 800;

    private readonly Lock _lock = new();
    private Task _last = Task.CompletedTask;

    /// <summary>Runs a query after all earlier ones have finished.</summary>
    public Task<T> AskAsync<T>(Func<Task<T>> ask, Predicate<T> isFinal, CancellationToken stop)
    {
        lock (_lock)
        {
            var answer = AskAfterAsync(_last, ask, isFinal, stop);
            _last = answer;
            return answer;
        }
    }

    private async Task<T> AskAfterAsync<T>(Task before, Func<Task<T>> ask, Predicate<T> isFinal, CancellationToken stop)
    {
        await before.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.ThrowIfCancellationRequested();
        for (var retries = 0; ; retries++)
        {
            var started = time.GetTimestamp();
            var answer = await ask().ConfigureAwait(false);
            if (isFinal(answer) || retries == MaxRetries || time.GetElapsedTime(started) > QuickRefusalLimit)
                return answer;
            var pause = TimeSpan.FromMilliseconds(RandomNumberGenerator.GetInt32(ShortestPauseMs, LongestPauseMs));
            await Task.Delay(pause, time, stop).ConfigureAwait(false);
        }
    }
}
