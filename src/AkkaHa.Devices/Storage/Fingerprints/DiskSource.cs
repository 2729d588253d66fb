using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Storage.Fingerprints;

internal enum DiskRole
{
    Written,
    ReadOnly,
    Backing,

    /// <summary>A directory of the host that is mounted into the guest.</summary>
    Directory,
}

/// <summary>A file or device that a start would open.</summary>
/// <param name="Name">What the guest's definition calls it.</param>
/// <param name="Path">What that means on this host; null if it is unknown here.</param>
/// <param name="Role">How the guest uses it.</param>
/// <param name="HasHeader">Whether its header is asked for further files.</param>
internal sealed record DiskSource(string Name, string? Path, DiskRole Role, bool HasHeader)
{
    /// <summary>The hypervisor's root directory, if it runs in a container; otherwise empty.</summary>
    public string Root { get; init; } = "";

    public static DiskSource Of(DiskDefinition disk)
    {
        var role = new Hypervisors.VmDisk(disk.Path) { Options = disk.Options }.IsWritten
            ? DiskRole.Written
            : DiskRole.ReadOnly;
        return new(disk.Path, disk.Path, role, disk.Format != DiskFormat.Raw);
    }
}

/// <summary>Lists a guest's sources; null if they are just the disks in its summary.</summary>
/// <exception cref="IOException">The platform cannot say now.</exception>
internal delegate Task<IReadOnlyList<DiskSource>?> ListSources(ResourceDefinition guest);

/// <summary>A driver whose definitions name more than the disks in a guest's summary.</summary>
internal interface IDiskSources
{
    /// <summary>Begins a pass over the guests, which share the platform's answers.</summary>
    ListSources BeginListing();
}
