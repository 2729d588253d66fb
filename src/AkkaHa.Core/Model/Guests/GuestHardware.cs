using System.Collections.Immutable;
using AkkaHa.Core.Model.Guests;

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

/// <summary>
/// How a guest's writes reach the storage. There is no mode with a host cache, because a node failure would lose
/// acknowledged writes.
/// </summary>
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
    /// <summary>IDE, which every guest supports.</summary>
    Ide,

    /// <summary>Paravirtualised.</summary>
    Virtio,

    /// <summary>SCSI on the guest's controller, virtio by default.</summary>
    Scsi,

    /// <summary>SATA on a controller of its own.</summary>
    Sata,
}

/// <summary>A guest's NIC.</summary>
/// <param name="Bridge">
/// The host bridge, with the same name on every node; <c>user</c> for user-mode networking.
/// </param>
/// <param name="Mac">Its address, such as <c>52:54:00:12:34:56</c>; the same on every node.</param>
public sealed record NicDefinition(string Bridge, string Mac)
{
    /// <summary>The hypervisor's user-mode network, for tests.</summary>
    public const string UserNetwork = "user";

    /// <summary>The NIC model as QEMU names it.</summary>
    public string Model { get; init; } = "virtio-net-pci";

    /// <summary>Whether its link is down. The guest still sees the NIC.</summary>
    public bool IsUnplugged { get; init; }

    /// <summary>Extra QEMU options, such as <c>host_mtu=9000</c> (<see cref="DeviceOptions"/>).</summary>
    public string Options { get; init; } = "";
}

/// <summary>The firmware of a guest that boots by UEFI.</summary>
/// <param name="Code">The file with its code, the same path on every node.</param>
/// <param name="Variables">The guest's variable store, on shared storage; null if it has none.</param>
public sealed record FirmwareDefinition(string Code, DiskDefinition? Variables);

/// <summary>
/// A guest's hardware besides memory, CPUs and disks. An unset value gives the hardware that guests had before that
/// setting existed.
/// </summary>
public sealed record GuestHardware
{
    /// <summary>No additional hardware.</summary>
    public static GuestHardware None { get; } = new();

    /// <summary>Its NICs.</summary>
    public ImmutableList<NicDefinition> Nics { get; init; } = [];

    /// <summary>Its firmware; null for the BIOS.</summary>
    public FirmwareDefinition? Firmware { get; init; }

    /// <summary>Extra hypervisor arguments, passed unchanged (<c>qemu</c> only).</summary>
    public ImmutableList<string> ExtraArguments { get; init; } = [];

    /// <summary>
    /// QEMU's machine type, such as <c>pc-i440fx-7.2</c>, which is stable across QEMU upgrades; null for the node's
    /// setting.
    /// </summary>
    public string? Machine { get; init; }

    /// <summary>A QEMU CPU model, or a level such as <c>x86-64-v2</c>; null for QEMU's default.</summary>
    public string? Cpu { get; init; }

    /// <summary>The number of CPU sockets; null for the default. Desktop Windows uses at most two.</summary>
    public int? Sockets { get; init; }

    /// <summary>The SCSI controller as QEMU names it; null for <c>virtio-scsi-pci</c>.</summary>
    public string? ScsiController { get; init; }

    /// <summary>The graphics card as QEMU names it; null for none.</summary>
    public string? Display { get; init; }

    /// <summary>Whether its clock uses local time, as Windows expects, instead of UTC.</summary>
    public bool HasLocalTime { get; init; }

    /// <summary>The VM generation ID, by which a guest detects that it was cloned; null for none.</summary>
    public Guid? GenerationId { get; init; }

    /// <summary>Where its guest agent's device is. The cluster sets this when the health check changes.</summary>
    public AgentChannel AgentChannel { get; init; }

    /// <summary>Compares by value, including the contents of lists.</summary>
    public bool Equals(GuestHardware? other) => other is not null
        && Nics.SequenceEqual(other.Nics) && ExtraArguments.SequenceEqual(other.ExtraArguments) && Firmware == other.Firmware
        && AgentChannel == other.AgentChannel
        && (Machine, Cpu, Sockets, ScsiController, Display, HasLocalTime, GenerationId)
            == (other.Machine, other.Cpu, other.Sockets, other.ScsiController, other.Display, other.HasLocalTime,
                other.GenerationId);

    /// <inheritdoc />
    public override int GetHashCode() => HashCode.Combine(
        Nics.Count, ExtraArguments.Count, Firmware, Machine, Cpu, ScsiController, Display, GenerationId);
}
