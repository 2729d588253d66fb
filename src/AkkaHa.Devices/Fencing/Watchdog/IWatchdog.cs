namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>A timer that resets the node unless it is fed. Opening it arms it.</summary>
internal interface IWatchdog : IDisposable
{
    string Identity { get; }

    /// <summary>The time from the last feed until it fires, as read back from the driver.</summary>
    TimeSpan Timeout { get; }

    /// <summary>Whether it can be disarmed; with <c>nowayout</c> it cannot.</summary>
    bool CanDisarm { get; }

    void Feed();

    /// <summary>Stops the timer without a reset. Merely closing the watchdog leaves it running.</summary>
    void Disarm();
}
