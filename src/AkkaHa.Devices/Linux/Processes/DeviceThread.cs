namespace AkkaHa.Devices.Linux.Processes;

/// <summary>
/// Runs calls that may block in the kernel forever, as on a dead storage, on threads that can be abandoned. The number
/// of such threads is limited.
/// </summary>
internal sealed class DeviceThread(string name, int abandonedLimit = 4)
{
    private int _busy;

    /// <summary>Gives a call its thread. The simulation has only one.</summary>
    public Action<Action> Start { get; init; } = BlockingThreads.Run;

    /// <summary>How many threads are in a call now, abandoned ones included.</summary>
    public int Busy => Volatile.Read(ref _busy);

    /// <summary>
    /// Runs the call, and waits at most for the timeout. The thread continues until the kernel releases it.
    /// </summary>
    /// <exception cref="TimeoutException">The call timed out, or too many earlier ones still hang.</exception>
    public async Task<T> RunAsync<T>(Func<T> call, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken = default)
    {
        var result = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (!TryStart(call, result))
            throw new TimeoutException(
                $"{name}: {abandonedLimit} earlier calls are still hung; new calls are refused until one returns.");
        if (!await result.Task.IsCompletedWithinAsync(timeout, time, cancellationToken).ConfigureAwait(false))
            throw new TimeoutException(FormattableString.Invariant($"{name}: no answer within {timeout.TotalSeconds:0.###} s."));
        return await result.Task.ConfigureAwait(false);
    }

    /// <summary>Runs the call for a caller that cannot await, and returns whether it finished in time.</summary>
    internal bool EndsWithin<T>(Func<T> call, TimeSpan timeout)
    {
        var result = new TaskCompletionSource<T>();
        return TryStart(call, result) && ((IAsyncResult)result.Task).AsyncWaitHandle.WaitOne(timeout);
    }

    private bool TryStart<T>(Func<T> call, TaskCompletionSource<T> result)
    {
        if (Interlocked.Increment(ref _busy) > abandonedLimit)
        {
            Interlocked.Decrement(ref _busy);
            return false;
        }

        Start(() => Call(call, result));
        return true;
    }

    // The call stops counting first, because the caller may begin the next one at once.
    private void Call<T>(Func<T> call, TaskCompletionSource<T> result)
    {
        try
        {
            var value = call();
            Interlocked.Decrement(ref _busy);
            result.SetResult(value);
        }
#pragma warning disable CA1031 // Every exception is passed to the caller through the task.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Interlocked.Decrement(ref _busy);
            result.SetException(e);
        }
    }
}
