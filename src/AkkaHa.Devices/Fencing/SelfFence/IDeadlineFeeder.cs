namespace AkkaHa.Devices.Fencing.SelfFence;

/// <summary>Feeds the watchdog until the last deadline that it received.</summary>
internal interface IDeadlineFeeder
{
    /// <summary>Sends the end of the lease (CLOCK_BOOTTIME nanoseconds).</summary>
    /// <returns>False if the feeder does not answer or refuses.</returns>
    Task<bool> SendDeadlineAsync(long deadlineNanos, CancellationToken cancellationToken = default);

    /// <summary>Sets how far ahead later deadlines may be.</summary>
    /// <returns>False if the feeder does not answer or refuses.</returns>
    Task<bool> AllowAsync(TimeSpan ahead, CancellationToken cancellationToken = default);

    /// <summary>Disarms the watchdog and stops the feeder.</summary>
    /// <returns>Null if it is disarmed, else why not.</returns>
    Task<string?> DisarmAsync(CancellationToken cancellationToken = default);
}
