using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Core.Model;

/// <summary>The driver that runs a guest, and that driver's own definition of it. The core does not read it.</summary>
/// <param name="Name">The driver, such as <c>libvirt</c>.</param>
public sealed record DriverDefinition(string Name)
{
    /// <summary>The longest <see cref="Content"/> that the cluster accepts, in characters.</summary>
    public const int MaxContentLength = 512 * 1024;

    /// <summary>The name of the driver for Proxmox VE.</summary>
    public const string Proxmox = "proxmox";

    internal const string Exec = "exec";
    internal const string Ocf = "ocf";

    /// <summary>The <see cref="Content"/> of a Proxmox guest that may fail over to a ZFS replica.</summary>
    internal const string Replicated = "replicated";

    /// <summary>The format of <see cref="Content"/>. A driver refuses a version that it does not know.</summary>
    public int Version { get; init; }

    /// <summary>The definition. It can hold passwords and keys.</summary>
    public string Content { get; init; } = "";

    /// <summary>Grows by one with each update that a node reads from its platform.</summary>
    public long Revision { get; init; }

    /// <summary>The node whose platform this revision was read from; null if an operator supplied it.</summary>
    public NodeName? Source { get; init; }

    /// <summary>Why only <see cref="Source"/> can run the guest, with the remedy; null if it can move.</summary>
    public string? BoundBecause { get; init; }

    /// <summary>What the platform says about its start and shutdown; null if nothing.</summary>
    public PlatformStartup? Startup { get; init; }

    /// <summary>Null for other platforms, and until a node with 0.4.0 or later has read the guest.</summary>
    internal PlatformFacts? Platform { get; init; }

    /// <summary>The paths of the disks that the running guest gets only at its next start, one per line.</summary>
    internal string PendingDisks { get; init; } = "";

    /// <summary>Its ports, devices and huge pages. Empty until a node with 0.6.0 or later has read the guest.</summary>
    internal ClaimSet Claims { get; init; } = ClaimSet.None;

    /// <summary>Whether the guest is edited with the platform's tools, and the cluster follows.</summary>
    public bool IsFollowed => Source is not null;

    /// <inheritdoc cref="DriverCapabilities.SharesDefinitions" />
    internal bool IsShared => DriverCapabilities.Of(this).SharesDefinitions;

    /// <summary>Whether a failover may lose the writes since the last replication.</summary>
    internal bool AcceptsDataLoss => DriverCapabilities.Of(this).Replicates && Content == Replicated;

    /// <summary>The weight of a log entry that carries it: 1, plus 1 for each KiB.</summary>
    internal int LogWeight => 1 + (Content.Length / 1024);

    /// <summary>Leaves the content out, so that it cannot reach a log file.</summary>
    public override string ToString() => FormattableString.Invariant($"{Name}, revision {Revision}");
}
