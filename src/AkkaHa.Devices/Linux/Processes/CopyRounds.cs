namespace AkkaHa.Devices.Processes;

/// <summary>
/// Keeps copies of files up to date on a disk that may hang. That is done in rounds on a thread of their own, one after the other, so that no
/// older copy comes after a newer. What piles up behind a round that hangs is one more round.
/// </summary>
/// <typeparam name="T">What a round tells.</typeparam>
/// <param name="name">What is copied.</param>
/// <param name="round">Makes the copies like the files as they are then.</param>
/// <param name="time">The clock.</param>
internal sealed class CopyRounds<T>(string name, Func<T> round, TimeProvider time)
{
    private readonly Lock _turn = new();
    private readonly DeviceThread _thread = new(name, abandonedLimit: int.MaxValue);
    private Task<T> _last = Task.FromResult(default(T)!);
    private bool _isWaiting;

    /// <summary>Ends with the rounds that were asked for so far.</summary>
    public Task Done => Volatile.Read(ref _last);

    /// <summary>Ends with a round that begins after this call.</summary>
    public Task<T> UpdateAsync()
    {
        lock (_turn)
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
        lock (_turn)
            _isWaiting = false;
        return await _thread.RunAsync(round, Timeout.InfiniteTimeSpan, time).ConfigureAwait(false);
    }
}
