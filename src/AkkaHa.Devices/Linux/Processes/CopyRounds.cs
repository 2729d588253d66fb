namespace AkkaHa.Devices.Linux.Processes;

/// <summary>
/// Keeps copies of files up to date on a disk that may hang. Rounds run one at a time on a separate thread, so an older
/// copy never overwrites a newer one. Requests that queue behind a hung round are merged into one.
/// </summary>
/// <typeparam name="T">The result of a round.</typeparam>
/// <param name="name">What is copied.</param>
/// <param name="round">Updates the copies from the current files.</param>
/// <param name="time">The clock.</param>
internal sealed class CopyRounds<T>(string name, Func<T> round, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly DeviceThread _thread = new(name, abandonedLimit: int.MaxValue);
    private Task<T> _last = Task.FromResult(default(T)!);
    private bool _isWaiting;

    /// <summary>Completes when all rounds requested so far have finished.</summary>
    public Task Done => Volatile.Read(ref _last);

    /// <summary>Completes when a round that starts after this call has finished.</summary>
    public Task<T> UpdateAsync()
    {
        lock (_lock)
        {
            if (_isWaiting)
                return _last;
            _isWaiting = true;
            return _last = AfterAsync(_last);
        }
    }

    private async Task<T> AfterAsync(Task before)
    {
        await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
            _isWaiting = false;
        return await _thread.RunAsync(round, Timeout.InfiniteTimeSpan, time).ConfigureAwait(false);
    }
}
