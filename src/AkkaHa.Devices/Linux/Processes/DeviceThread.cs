namespace AkkaHa.Devices.Linux.Processes;

/// <summary>
/// Runs calls that may block in the kernel forever, as on a dead storage, on threads that can be abandoned. The number
/// of such threads is limited.
/// </summary>
internal sealed class DeviceThread(string name, int abandonedLimit = 4)
{
    private int _busy;

    /// <summary>How many threads are in a call now, abandoned ones included.</summary>
    public int Busy => Volatile.Read(ref _busy);

    /// <summary>
    /// Runs the call, and waits at most for the timeout. The thread continues until the kernel releases it.
    /// </summary>
    /// <exception cref="TimeoutException">The call timed out, or too many earlier ones still hang.</exception>
    public async Task<T> RunAsync<T>(Func<T> call, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken = default)
    {
        var result = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (Start(call, result) is null)
            throw new TimeoutException(
                $"{name}: {abandonedLimit} earlier calls are still hung; new calls are refused until one returns.");
        if (!await result.Task.IsCompletedWithinAsync(timeout, time, cancellationToken).ConfigureAwait(false))
            throw new TimeoutException(FormattableString.Invariant($"{name}: no answer within {timeout.TotalSeconds:0.###} s."));
        return await result.Task.ConfigureAwait(false);
    }

    /// <summary>Runs the call for a caller that cannot await, and returns whether it finished in time.</summary>
    internal bool EndsWithin<T>(Func<T> call, TimeSpan timeout) =>
        Start(call, new TaskCompletionSource<T>())?.Join(timeout) == true;

    private Thread? Start<T>(Func<T> call, TaskCompletionSource<T> result)
    {
        if (Interlocked.Increment(ref _busy) > abandonedLimit)
        {
            Interlocked.Decrement(ref _busy);
            return null;
        }
#pragma warning disable RS0030 // A call into a dead storage blocks its thread forever, so it must not use the pool.
        var thread = new Thread(() => Call(call, result)) { IsBackground = true, Name = name };
#pragma warning restore RS0030
        thread.Start();
        return thread;
    }

    private void Call<T>(Func<T> call, TaskCompletionSource<T> result)
    {
        try
        {
            result.SetResult(call());
        }
#pragma warning disable CA1031 // Every exception is passed to the caller through the task.
        catch (Exception e)
#pragma warning restore CA1031
        {
            result.SetException(e);
        }
        finally
        {
            Interlocked.Decrement(ref _busy);
        }
    }
}
