using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>
/// Feeds a watchdog whose driver may block or fail, as IPMI's does while the BMC is busy or restarts. The next
/// keepalive then sets the timer up again, so a failure must not end the feeder.
/// </summary>
internal sealed class Keepalives(IWatchdog watchdog, Action<string> log)
{
    private readonly Lock _device = new();
    private long _lastTicks = HostClock.BootTime().Ticks;
    private bool _isFailing;
    private bool _isDisarmed;
    private volatile bool _isSending;

    /// <summary>Whether a keepalive is waiting for the driver.</summary>
    public bool IsSending => _isSending;

    /// <summary>When the last successful keepalive began, on CLOCK_BOOTTIME.</summary>
    public TimeSpan Last => TimeSpan.FromTicks(Volatile.Read(ref _lastTicks));

    public void Send()
    {
        string? error = null;
        lock (_device)
        {
            if (_isDisarmed)
                return;
            try
            {
                var began = HostClock.BootTime();
                _isSending = true;
                watchdog.Feed();
                Volatile.Write(ref _lastTicks, began.Ticks);
            }
            catch (IOException e)
            {
                error = e.Message;
            }

            _isSending = false;
        }

        if (_isFailing != error is not null)
            log(error ?? "the watchdog accepts keepalives again");
        _isFailing = error is not null;
    }

    public void Disarm()
    {
        lock (_device)
        {
            _isDisarmed = true;
            watchdog.Disarm();
        }
    }
}
