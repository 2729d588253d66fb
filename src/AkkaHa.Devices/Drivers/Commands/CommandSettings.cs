namespace AkkaHa.Devices.Hypervisors.Commands;

/// <summary>Guests that commands run.</summary>
/// <param name="RunDirectory">Where the records of guests are kept; must be lost with the boot (a tmpfs) or name a folder of this boot.</param>
internal sealed record CommandSettings(string RunDirectory)
{
    /// <summary>Where they are kept as well: a folder of this boot that stays when a service manager empties the run directory.</summary>
    public string? SecondDirectory { get; init; }

    /// <summary>How long the start of a guest without a timeout of its own may take; null to go by its memory.</summary>
    public TimeSpan? StartTimeout { get; init; }

    /// <summary>How long a kill may take.</summary>
    public TimeSpan KillTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>How long a kill is waited for before the guest's processes are killed directly, as far as they can be found.</summary>
    public TimeSpan KillPatience { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>How long a question may take.</summary>
    public TimeSpan StatusTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How often a guest is asked for: a crash is noticed so late.</summary>
    public TimeSpan MonitorInterval { get; init; } = TimeSpan.FromSeconds(1);
}
