namespace AkkaHa.Devices.Linux.Processes;

/// <summary>Ends the sleep of one loop early. A call while the loop works ends its next sleep.</summary>
internal sealed class Wakeup
{
    private volatile TaskCompletionSource _set = New();

    public void Set() => _set.TrySetResult();

    /// <summary>Sleeps, and returns whether it was woken.</summary>
    public async Task<bool> WaitAsync(TimeSpan timeout, TimeProvider time, CancellationToken stop = default)
    {
        var isSet = await _set.Task.IsCompletedWithinAsync(timeout, time, stop).ConfigureAwait(false);
        if (isSet)
            _set = New();
        return isSet;
    }

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
