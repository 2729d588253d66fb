using System.Text.RegularExpressions;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>What a hypervisor must know to start a guest. The same on every node.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Uuid">The identity of the guest: what reports and adoption go by.</param>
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

    /// <summary>The last limit for a start that the platform reports as under way.</summary>
    internal TimeSpan StartLimit(bool hasHostDevices = false) =>
        StartTimeout ?? GuestTimeouts.Start(MemoryMib, hasHostDevices);

    /// <summary>The guest's hardware record. A new property needs no shortcut below: drivers read it here.</summary>
    public GuestHardware Hardware { get; init; } = GuestHardware.None;

    /// <summary>Whether it gets a channel to an agent inside it (<c>qemu</c> only).</summary>
    public bool HasAgent { get; init; }

    /// <summary>Whether that channel is in <see cref="AgentChannel.SpareSlot"/>.</summary>
    public bool IsAgentInSpareSlot { get; init; }

    /// <summary>Whether both have one disk, in whatever spelling.</summary>
    internal bool SharesDiskWith(VmDefinition other) => Identities.Any(mine => other.Identities.Any(mine.ClashesWith));

    // Any other name means something only with its storage.
    private IEnumerable<DiskIdentity> Identities =>
        Disks.Where(disk => disk.IsWritten && (disk.IsRemote || disk.Path.StartsWith('/'))).SelectMany(disk => DiskUse.Of(new DiskDefinition("", disk.Path))).Select(use => use.Identity);

    /// <summary>The name the guest runs under, <c>vm-101</c>: process lists and the hypervisor's own tools show it.</summary>
    public string GuestName => NameOf(Id);

    /// <summary>Its network cards.</summary>
    public IReadOnlyList<NicDefinition> Nics
    {
        get => Hardware.Nics;
        init => Hardware = Hardware with { Nics = [.. value] };
    }

    /// <summary>Its UEFI firmware: the file with the code, and the one with this guest's variables if it keeps any; null for the BIOS.</summary>
    public (string Code, string? Variables)? Firmware { get; init; }

    /// <summary>How the file with the firmware's variables is laid out, and what else is said of it (<see cref="DeviceOptions"/>).</summary>
    public (DiskFormat Format, string Options) VariablesLayout { get; init; } = (DiskFormat.Raw, "");

    /// <summary>QEMU's machine type; null for that of the node's settings.</summary>
    public string? Machine { get => Hardware.Machine; init => Hardware = Hardware with { Machine = value }; }

    /// <summary>The processor's model, as <see cref="CpuModel"/> knows it; null for the hypervisor's own choice.</summary>
    public string? Cpu { get => Hardware.Cpu; init => Hardware = Hardware with { Cpu = value }; }

    /// <summary>In how many sockets the processors are, evenly; null for the hypervisor's own choice.</summary>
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

    /// <summary>By which the guest knows that it is no copy of itself; null where it is not told.</summary>
    public Guid? GenerationId
    {
        get => Hardware.GenerationId;
        init => Hardware = Hardware with { GenerationId = value };
    }

    /// <summary>Further arguments for the hypervisor, given as they stand (<c>qemu</c> only).</summary>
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
    /// <summary>The storage it lies on, by its configured name; empty where that is not known.</summary>
    public string Storage { get; init; } = "";

    /// <summary>Whether it is reached over the network by the hypervisor itself (<c>rbd:pool/image</c>, <c>nbd://host/export</c>): no file, and no image lock.</summary>
    public bool IsRemote => RemotePattern().IsMatch(Path);

    /// <summary>The layout of the image.</summary>
    public DiskFormat Format { get; init; } = DiskFormat.Raw;

    /// <summary>How writes reach the storage.</summary>
    public DiskCache Cache { get; init; } = DiskCache.None;

    /// <summary>How the guest sees it.</summary>
    public DiskBus Bus { get; init; } = DiskBus.Virtio;

    /// <summary>What else QEMU is told of it (<see cref="DeviceOptions"/>).</summary>
    public string Options { get; init; } = "";

    /// <summary>Whether the guest writes it. Others may read one that it only reads, such as an ISO image.</summary>
    internal bool IsWritten => DeviceOptions.Value(Options, "readonly") != "on" && DeviceOptions.Value(Options, "snapshot") != "on";

    [GeneratedRegex(@"\A(rbd|nbd|nbd\+unix|nbd\+tcp|iscsi|nfs|gluster|gluster\+tcp|ssh):", RegexOptions.CultureInvariant)]
    private static partial Regex RemotePattern();
}
