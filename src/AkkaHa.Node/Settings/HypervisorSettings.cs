using System.Collections.Immutable;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Node.Settings;

/// <summary>The configured hypervisor.</summary>
/// <param name="Type">The default driver, such as <c>qemu</c> or <c>libvirt</c>.</param>
/// <param name="RunDirectory">Pidfiles, sockets and logs of the guests.</param>
internal sealed record HypervisorSettings(string Type, string RunDirectory)
{
    /// <summary>The drivers that run beside the default one.</summary>
    public ImmutableList<string> AdditionalTypes { get; init; } = [];

    /// <summary>All configured drivers, the default one first.</summary>
    public IEnumerable<string> Types => AdditionalTypes.Prepend(Type);

    /// <summary>Whether a driver is configured.</summary>
    public bool Has(string type) => Types.Contains(type);

    /// <summary>The limits of live migrations.</summary>
    public MigrationLimits Migration { get; init; } = new();

    /// <summary>The directory of the administrator's own certificates for migrations; null if there is none.</summary>
    public string? MigrationTlsFolder { get; init; }

    /// <summary>Whether migrations are encrypted if the cluster uses TLS.</summary>
    public bool IsMigrationTlsAuto { get; init; }

    /// <summary>What each driver has read of its own keys.</summary>
    public ImmutableList<object> Options { get; init; } = [];
}
