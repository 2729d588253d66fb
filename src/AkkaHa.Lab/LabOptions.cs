namespace AkkaHa.Lab;

/// <summary>
/// The command-line options for a new lab; see <see cref="LabPlan"/>. <paramref name="Hypervisor"/> is <c>auto</c>,
/// <c>qemu</c> or <c>embedded</c>. <paramref name="Power"/> is <c>auto</c>, <c>ipmi</c>, <c>redfish</c>,
/// <c>plugs</c>, <c>controller</c> or <c>none</c>.
/// </summary>
internal sealed record LabOptions(string DirectoryPath, int Nodes, int Vms, bool HasArbiter, string Hypervisor, string Power)
{
    /// <summary>In bytes per second; null for no limit.</summary>
    public long? MigrationBandwidth { get; init; }

    public bool HasNamespaces { get; init; }

    public bool UsesCeph { get; init; }

    public int Osds { get; init; } = 1;

    public bool HasTls { get; init; }

    /// <summary>A settings file that every node includes; null for the defaults.</summary>
    public string? Settings { get; init; }

    /// <summary>Whether flapping nodes are quarantined. The migration soak turns this off.</summary>
    public bool HasQuarantine { get; init; } = true;

    /// <summary>Whether a fenced machine stays off. A drill checks that it is off, and powers it on itself.</summary>
    public bool LeavesFencedOff { get; init; }

    public bool HasWatchdogs { get; init; }
}
