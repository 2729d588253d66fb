namespace AkkaHa.Devices.Host.Qemu;

/// <summary>How long a guest's process may take to answer.</summary>
internal sealed record QmpTimeouts
{
    /// <summary>The timeout of a command that reads or writes files. A start uses its guest's limit.</summary>
    public TimeSpan Spawn { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>The timeout of an ordinary command.</summary>
    public TimeSpan Command { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>How long one kill waits for the exit. Kills are repeated up to the guest's limit.</summary>
    public TimeSpan Death { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The interval between presses of the power button, which a booting guest may miss.</summary>
    public TimeSpan PowerButtonAgain { get; init; } = TimeSpan.FromSeconds(1);
}
