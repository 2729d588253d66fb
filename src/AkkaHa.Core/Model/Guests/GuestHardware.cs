using System.Collections.Immutable;

namespace AkkaHa.Core.Model;

/// <summary>The layout of a disk image.</summary>
public enum DiskFormat
{
    /// <summary>Plain bytes.</summary>
    Raw,

    /// <summary>QEMU's copy-on-write format.</summary>
    Qcow2,

    /// <summary>VMware's format.</summary>
    Vmdk,
}

/// <summary>How a guest's writes reach the storage. Caching in the host would lose acknowledged writes with the node, so there is no such mode.</summary>
public enum DiskCache
{
    /// <summary>No host cache; the guest's flushes reach the storage.</summary>
    None,

    /// <summary>No host cache, and every write is on the storage before it is acknowledged.</summary>
    DirectSync,
}

/// <summary>How the guest sees a disk.</summary>
public enum DiskBus
{
    /// <summary>IDE: any guest knows it.</summary>
    Ide,

    /// <summary>Paravirtualised.</summary>
    Virtio,

    /// <summary>SCSI on the guest's SCSI controller, a virtio one where none is named.</summary>
    Scsi,

    /// <summary>SATA on a controller of its own.</summary>
    Sata,
}

/// <summary>A network card of a guest.</summary>
/// <param name="Bridge">The bridge of the host it is plugged into, the same name on every node; <c>user</c> for the hypervisor's own network behind the host.</param>
/// <param name="Mac">Its address: <c>52:54:00:12:34:56</c>. The same wherever the guest runs.</param>
public sealed record NicDefinition(string Bridge, string Mac)
{
    /// <summary>The network of the hypervisor itself, for trying.</summary>
    public const string UserNetwork = "user";

    /// <summary>The card's model as QEMU names it.</summary>
    public string Model { get; init; } = "virtio-net-pci";

    /// <summary>Whether its cable is pulled: the guest sees the card, and no link.</summary>
    public bool IsUnplugged { get; init; }

    /// <summary>What else QEMU is told of it, in its own words: <c>host_mtu=9000</c> (<see cref="DeviceOptions"/>).</summary>
    public string Options { get; init; } = "";
}

/// <summary>The firmware of a guest that boots by UEFI.</summary>
/// <param name="Code">The file with its code, the same path on every node.</param>
/// <param name="Variables">The file with this guest's variables, on shared storage; null for a guest that keeps none.</param>
public sealed record FirmwareDefinition(string Code, DiskDefinition? Variables);

/// <summary>What a guest has beside memory, processors and disks. Where a value is missing, the guest has what guests had before there was such a value.</summary>
public sealed record GuestHardware
{
    /// <summary>Nothing.</summary>
    public static GuestHardware None { get; } = new();

    /// <summary>Its network cards.</summary>
    public ImmutableList<NicDefinition> Nics { get; init; } = [];

    /// <summary>Its firmware; null for the BIOS.</summary>
    public FirmwareDefinition? Firmware { get; init; }

    /// <summary>Further arguments for the hypervisor, given as they stand (<c>qemu</c> only).</summary>
    public ImmutableList<string> ExtraArguments { get; init; } = [];

    /// <summary>QEMU's machine type, <c>pc-i440fx-7.2</c>: the same after an upgrade of QEMU. Null for that of the node's settings.</summary>
    public string? Machine { get; init; }

    /// <summary>The processor's model as QEMU names it, or a level such as <c>x86-64-v2</c>; null for QEMU's own choice.</summary>
    public string? Cpu { get; init; }

    /// <summary>In how many sockets its processors are: Windows for desktops uses two at most. Null for the hypervisor's own choice.</summary>
    public int? Sockets { get; init; }

    /// <summary>The SCSI controller as QEMU names it; null for <c>virtio-scsi-pci</c>.</summary>
    public string? ScsiController { get; init; }

    /// <summary>The graphics card as QEMU names it; null for none.</summary>
    public string? Display { get; init; }

    /// <summary>Whether its clock shows local time, as Windows expects it, instead of UTC.</summary>
    public bool HasLocalTime { get; init; }

    /// <summary>By which the guest knows that it is no copy of itself (VM generation ID); null where it is not told.</summary>
    public Guid? GenerationId { get; init; }

    /// <summary>Where its guest agent's device is. The cluster sets this when the health check changes.</summary>
    public AgentChannel AgentChannel { get; init; }

    /// <summary>Whether the other says the same; lists are compared by what is in them.</summary>
    public bool Equals(GuestHardware? other) => other is not null
        && Nics.SequenceEqual(other.Nics) && ExtraArguments.SequenceEqual(other.ExtraArguments) && Firmware == other.Firmware
        && AgentChannel == other.AgentChannel
        && (Machine, Cpu, Sockets, ScsiController, Display, HasLocalTime, GenerationId)
            == (other.Machine, other.Cpu, other.Sockets, other.ScsiController, other.Display, other.HasLocalTime, other.GenerationId);

    /// <inheritdoc />
    public override int GetHashCode() => HashCode.Combine(Nics.Count, ExtraArguments.Count, Firmware, Machine, Cpu, ScsiController, Display, GenerationId);
}
