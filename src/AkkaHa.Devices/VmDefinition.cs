using System.Text.RegularExpressions;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>What a hypervisor must know to start a guest. The same on every node.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Uuid">The guest's identity, by which reports and adoption recognize it.</param>
/// <param name="Disks">At least one, the boot disk first.</param>
public sealed record VmDefinition(ResourceId Id, Guid Uuid, IReadOnlyList<VmDisk> Disks)
{
    /// <summary>Memory in MiB.</summary>
    public int MemoryMib { get; init; } = 512;

    /// <summary>Virtual CPUs.</summary>
    public int Cpus { get; init; } = 1;

    /// <inheritdoc cref="ResourceDefinition.Driver" />
    public DriverDefinition? Driver { get; init; }

    /// <inheritdoc cref="ResourceDefinition.StartTimeout" />
    public TimeSpan? StartTimeout { get; init; }

    /// <inheritdoc cref="ResourceDefinition.IsCanary" />
    internal bool IsCanary { get; init; }

    /// <inheritdoc cref="Order.Start.MayRestoreMemory" />
    internal bool MayRestoreMemory { get; init; }

    /// <summary>The hard limit for a start that the platform still reports as in progress.</summary>
    internal TimeSpan StartLimit(bool hasHostDevices = false) =>
        StartTimeout ?? GuestTimeouts.Start(MemoryMib, hasHostDevices);

    /// <summary>The guest's hardware record. A new property needs no shortcut below: drivers read it here.</summary>
    public GuestHardware Hardware { get; init; } = GuestHardware.None;

    /// <summary>Whether it gets a guest agent channel (<c>qemu</c> only).</summary>
    public bool HasAgent { get; init; }

    /// <summary>Whether that channel is in <see cref="AgentChannel.SpareSlot"/>.</summary>
    public bool IsAgentInSpareSlot { get; init; }

    /// <summary>Whether both guests write the same disk, however its name is spelled.</summary>
    internal bool SharesDiskWith(VmDefinition other) => Identities.Any(mine => other.Identities.Any(mine.ClashesWith));

    // Any other name is meaningful only together with its storage.
    private IEnumerable<DiskIdentity> Identities =>
        Disks.Where(disk => disk.IsWritten && (disk.IsRemote || disk.Path.StartsWith('/')))
            .SelectMany(disk => DiskUse.Of(new DiskDefinition("", disk.Path))).Select(use => use.Identity);

    /// <summary>The guest's name in process lists and the hypervisor's tools, such as <c>vm-101</c>.</summary>
    public string GuestName => NameOf(Id);

    /// <summary>Its NICs.</summary>
    public IReadOnlyList<NicDefinition> Nics
    {
        get => Hardware.Nics;
        init => Hardware = Hardware with { Nics = [.. value] };
    }

    /// <summary>Its UEFI code file and, if it has one, its variables file; null for BIOS.</summary>
    public (string Code, string? Variables)? Firmware { get; init; }

    /// <summary>The format and the <see cref="DeviceOptions"/> of the UEFI variables file.</summary>
    public (DiskFormat Format, string Options) VariablesLayout { get; init; } = (DiskFormat.Raw, "");

    /// <summary>QEMU's machine type; null for the one in the node's settings.</summary>
    public string? Machine { get => Hardware.Machine; init => Hardware = Hardware with { Machine = value }; }

    /// <summary>The CPU model (see <see cref="CpuModel"/>); null for the hypervisor's default.</summary>
    public string? Cpu { get => Hardware.Cpu; init => Hardware = Hardware with { Cpu = value }; }

    /// <summary>The number of sockets, which share the CPUs evenly; null for the hypervisor's default.</summary>
    public int? Sockets { get => Hardware.Sockets; init => Hardware = Hardware with { Sockets = value }; }

    /// <summary>The SCSI controller as QEMU names it; null for a virtio one.</summary>
    public string? ScsiController
    {
        get => Hardware.ScsiController;
        init => Hardware = Hardware with { ScsiController = value };
    }

    /// <summary>The graphics card as QEMU names it; null for none.</summary>
    public string? Display { get => Hardware.Display; init => Hardware = Hardware with { Display = value }; }

    /// <summary>Whether its clock shows local time.</summary>
    public bool HasLocalTime
    {
        get => Hardware.HasLocalTime;
        init => Hardware = Hardware with { HasLocalTime = value };
    }

    /// <summary>The VM generation ID, by which the guest detects that it is a copy; null for none.</summary>
    public Guid? GenerationId
    {
        get => Hardware.GenerationId;
        init => Hardware = Hardware with { GenerationId = value };
    }

    /// <summary>Additional hypervisor arguments, passed verbatim (<c>qemu</c> only).</summary>
    public IReadOnlyList<string> ExtraArguments
    {
        get => Hardware.ExtraArguments;
        init => Hardware = Hardware with { ExtraArguments = [.. value] };
    }

    /// <summary>The name a resource's guest runs under.</summary>
    public static string NameOf(ResourceId id) => id.ToString().Replace(':', '-');
}

/// <summary>One disk of a guest.</summary>
/// <param name="Path">File or block device, the same path on every node.</param>
public sealed partial record VmDisk(string Path)
{
    /// <summary>The configured name of its storage; empty if unknown.</summary>
    public string Storage { get; init; } = "";

    /// <summary>
    /// Whether the hypervisor itself accesses it over the network (<c>rbd:pool/image</c>, <c>nbd://host/export</c>).
    /// Such a disk has no file and no image lock.
    /// </summary>
    public bool IsRemote => RemotePattern().IsMatch(Path);

    /// <summary>The image format.</summary>
    public DiskFormat Format { get; init; } = DiskFormat.Raw;

    /// <summary>How writes reach the storage.</summary>
    public DiskCache Cache { get; init; } = DiskCache.None;

    /// <summary>The bus that it is attached to.</summary>
    public DiskBus Bus { get; init; } = DiskBus.Virtio;

    /// <summary>Additional QEMU options (see <see cref="DeviceOptions"/>).</summary>
    public string Options { get; init; } = "";

    /// <summary>Whether the guest writes it. Guests may share a read-only disk, such as an ISO image.</summary>
    internal bool IsWritten => DeviceOptions.Value(Options, "readonly") != "on" && DeviceOptions.Value(Options, "snapshot") != "on";

    [GeneratedRegex(@"\A(rbd|nbd|nbd\+unix|nbd\+tcp|iscsi|nfs|gluster|gluster\+tcp|ssh):", RegexOptions.CultureInvariant)]
    private static partial Regex RemotePattern();
}
