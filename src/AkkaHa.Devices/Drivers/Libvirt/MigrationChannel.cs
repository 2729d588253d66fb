using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Host.Migration;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>How a guest's memory travels. By default directly, with the administrator's certificates if any.</summary>
internal sealed record MigrationChannel : IDisposable
{
    /// <summary>The name in the destination's <see cref="MigrationIdentity"/>, if that is used.</summary>
    public string? ServerName { get; init; }

    /// <summary>Keeps the ticket in place. Disposed as soon as QEMU has loaded it.</summary>
    public IDisposable? Ticket { get; init; }

    /// <summary>Whether it goes through the connection between the libvirt daemons, which is slower.</summary>
    public bool IsTunnelled { get; init; }

    /// <summary>Why it cannot be encrypted although it must be; null if the guest may be sent.</summary>
    public string? Refusal { get; init; }

    /// <summary>The channel for one domain. A QEMU that runs as a user of its own cannot read the ticket.</summary>
    public MigrationChannel For(string domainXml, LibvirtDestination target)
    {
        var hasOwnUser = ServerName is not null && DomainElements.Parse(domainXml).Elements("seclabel")
            .Any(label => (string?)label.Attribute("model") == "dac" && (string?)label.Attribute("type") == "static");
        if (!hasOwnUser)
            return this;
        Dispose();
        return Without("its domain runs as a user of its own", target);
    }

    /// <summary>The channel that remains if QEMU cannot use TLS.</summary>
    public static MigrationChannel Without(string reason, LibvirtDestination target) =>
        target.Uri.StartsWith("qemu+tcp:", StringComparison.Ordinal)
            ? new()
            {
                Refusal = $"its memory cannot be encrypted, because {reason}. Use qemu+ssh or qemu+tls in "
                    + "akkaha.hypervisor.libvirt.migration-uri, or set akkaha.hypervisor.migration.tls",
            }
            : new() { IsTunnelled = true };

    public void Dispose() => Ticket?.Dispose();
}
