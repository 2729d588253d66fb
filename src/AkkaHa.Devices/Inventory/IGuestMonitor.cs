namespace AkkaHa.Devices.Inventory;

/// <summary>
/// Pauses and resumes one QEMU guest without its driver. A call waits as long as the guest's process takes, and throws
/// no external failure.
/// </summary>
internal interface IGuestMonitor
{
    /// <summary>Pauses the guest if it runs, unless it is migrating: a resume could then run it twice.</summary>
    /// <param name="begin">Called just before the command is sent, which it can refuse.</param>
    Task PauseAsync(Func<bool> begin);

    /// <summary>Resumes the guest, unless something else has stopped it meanwhile.</summary>
    /// <returns>False if the call must be repeated.</returns>
    Task<bool> ResumeAsync();

    /// <summary>Sets the guest's clock to the host's, if it has an agent.</summary>
    /// <returns>False if the agent did not answer.</returns>
    Task<bool> SetClockAsync();
}
