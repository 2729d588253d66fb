namespace AkkaHa.Devices.Drivers.Commands;

/// <summary>Settings of the drivers that run guests through commands.</summary>
/// <param name="RunDirectory">Holds the guest records. It must be a tmpfs or a per-boot directory.</param>
internal sealed record CommandSettings(string RunDirectory)
{
    /// <summary>
    /// Holds copies of the records: a per-boot directory that survives when a service manager empties the run
    /// directory.
    /// </summary>
    public string? SecondDirectory { get; init; }

    /// <summary>The start timeout of a guest that has none of its own; null to derive it from its memory.</summary>
    public TimeSpan? StartTimeout { get; init; }

    public TimeSpan KillTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>How long to wait for the kill command before the guest's known processes are killed directly.</summary>
    public TimeSpan ForceKillAfter { get; init; } = TimeSpan.FromSeconds(3);

    public TimeSpan StatusTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How often a guest is polled, and so how late a crash may be noticed.</summary>
    public TimeSpan MonitorInterval { get; init; } = TimeSpan.FromSeconds(1);
}
