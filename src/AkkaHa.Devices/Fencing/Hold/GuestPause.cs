using AkkaHa.Devices.Inventory;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>
/// Stops a guest's clock for a hold, so that its kernel sees no timeouts, and starts it again. Safety does not depend
/// on it: the calls wait for the guest's I/O, and so may end only after the hold.
/// </summary>
internal sealed class GuestPause(KnownProcess process, IGuestMonitor monitor, TimeProvider time)
{
    private const int ClockAttempts = 12;

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private Task _last = Task.CompletedTask;
    private volatile bool _isHeld;
    private volatile bool _isPaused;

    /// <summary>Whether it was paused for a hold, and has not been resumed. One that was paused before never is.</summary>
    public bool IsPaused => _isPaused && process.Exists();

    /// <summary>Completes once the guest's I/O has drained.</summary>
    public Task PauseAsync()
    {
        _isHeld = true;
        return _last = AfterAsync(_last, () => monitor.PauseAsync(() => _isHeld && (_isPaused = true)));
    }

    public void Resume()
    {
        _isHeld = false;
        _last = AfterAsync(_last, ResumeAsync);
    }

    private static async Task AfterAsync(Task before, Func<Task> step)
    {
        await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        await step().ConfigureAwait(false);
    }

    private async Task ResumeAsync()
    {
        while (IsPaused && !_isHeld)
        {
            if (await monitor.ResumeAsync().ConfigureAwait(false))
            {
                _isPaused = false;
                _ = SetClockAsync();
                return;
            }

            await Task.Delay(RetryPause, time).ConfigureAwait(false);
        }
    }

    // The agent may have to wait for the guest's storage first.
    private async Task SetClockAsync()
    {
        for (var attempt = 0; attempt < ClockAttempts && !_isHeld && process.Exists(); attempt++)
        {
            if (await monitor.SetClockAsync().ConfigureAwait(false))
                return;
            await Task.Delay(RetryPause, time).ConfigureAwait(false);
        }
    }
}
