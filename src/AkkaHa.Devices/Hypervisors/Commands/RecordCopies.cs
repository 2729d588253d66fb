using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Commands;

/// <summary>
/// Keeps the copies of the records up to date on a disk that may hang. That is done in rounds on a thread of their own, one after the other, so that no
/// older copy comes after a newer. What piles up behind a round that hangs is one more round.
/// </summary>
/// <param name="round">Makes the copies like the records as they are then, and tells for which guests it could not.</param>
/// <param name="time">The clock.</param>
internal sealed class RecordCopies(Func<IReadOnlyList<ResourceId>> round, TimeProvider time)
{
    private readonly Lock _turn = new();
    private readonly DeviceThread _thread = new("the copies of the guests' records", abandonedLimit: int.MaxValue);
    private Task<IReadOnlyList<ResourceId>> _last = Task.FromResult<IReadOnlyList<ResourceId>>([]);
    private bool _isWaiting;

    /// <summary>Ends with the rounds that were asked for so far.</summary>
    public Task Done => Volatile.Read(ref _last);

    /// <summary>Ends with a round that begins after this call.</summary>
    public Task<IReadOnlyList<ResourceId>> UpdateAsync()
    {
        lock (_turn)
        {
            if (_isWaiting)
                return _last;
            _isWaiting = true;
            return _last = AfterAsync(_last);
        }
    }

    private async Task<IReadOnlyList<ResourceId>> AfterAsync(Task before)
    {
        await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_turn)
            _isWaiting = false;
        return await _thread.RunAsync(round, Timeout.InfiniteTimeSpan, time).ConfigureAwait(false);
    }
}
