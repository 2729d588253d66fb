using AkkaHa.Core.Model;
using Google.Protobuf;

namespace AkkaHa.Protocol.Wire.Guests;

/// <summary>
/// Carries the guest hardware settings that earlier versions do not know. Such a node drops unknown fields, even as the
/// leader, and would start the guest without them: a read-only disk could become writable. Settings that matter
/// therefore travel as two extra QEMU arguments. An earlier node keeps those, and its QEMU refuses to start.
/// </summary>
internal static class HardwareDetails
{
    // QEMU quotes it in its error: "-needs-a-newer-akkaha: invalid option".
    private const string Argument = "-needs-a-newer-akkaha";

    /// <summary>Adds the details to a wire definition whose disks and hardware are already set.</summary>
    public static void Add(ResourceDefinitionPb wire, ResourceDefinition definition)
    {
        var hardware = definition.Hardware;
        var details = new HardwareDetailsPb { LocalTime = hardware.HasLocalTime };
        if (hardware.ScsiController is { } controller)
            details.ScsiController = controller;
        if (hardware.Display is { } display)
            details.Display = display;
        if (hardware.GenerationId is { } generation)
            details.GenerationId = generation.ToWire();
        if (definition.AllDisks.Any(d => d.Options.Length > 0 || d.Format > DiskFormat.Qcow2 || d.Bus > DiskBus.Scsi))
            details.Disks.AddRange(definition.AllDisks.Select(
                d => new DiskDetailsPb { Options = d.Options, Format = (int)d.Format, Bus = (int)d.Bus }));
        if (hardware.Nics.Any(n => n.IsUnplugged || n.Options.Length > 0))
            details.Nics.AddRange(hardware.Nics.Select(n => new NicDetailsPb { Unplugged = n.IsUnplugged, Options = n.Options }));
        var matters = details.CalculateSize() > 0;
        if (hardware.Machine is { } machine)
            details.Machine = machine;
        if (hardware.Cpu is { } cpu)
            details.Cpu = cpu;
        details.Sockets = hardware.Sockets ?? 0;
        details.AgentChannel = (int)hardware.AgentChannel;
        if (matters)
        {
            wire.Hardware.ExtraArguments.Insert(0, Argument);
            wire.Hardware.ExtraArguments.Insert(1, details.ToByteString().ToBase64());
        }
        else if (details.CalculateSize() > 0)
        {
            wire.Hardware.Details = details;
        }
    }

    /// <summary>Merges the received details into the definition.</summary>
    public static ResourceDefinition Read(GuestHardwarePb? wire, ResourceDefinition definition)
    {
        var hardware = definition.Hardware;
        var details = wire?.Details;
        if (hardware.ExtraArguments is [Argument, var carried, ..])
        {
            details = HardwareDetailsPb.Parser.ParseFrom(ByteString.FromBase64(carried));
            hardware = hardware with { ExtraArguments = hardware.ExtraArguments.RemoveRange(0, 2) };
        }

        if (details is null)
            return definition;
        var disks = definition.Disks.Select((disk, i) => WithDetails(disk, i, details));
        return definition with
        {
            Disks = [.. disks],
            Hardware = hardware with
            {
                Nics = [.. hardware.Nics.Select((nic, i) => i < details.Nics.Count
                    ? nic with { IsUnplugged = details.Nics[i].Unplugged, Options = details.Nics[i].Options }
                    : nic)],
                Firmware = hardware.Firmware is { Variables: { } variables } firmware
                    ? firmware with { Variables = WithDetails(variables, definition.Disks.Count, details) }
                    : hardware.Firmware,
                Machine = details.HasMachine ? details.Machine : null,
                Cpu = details.HasCpu ? details.Cpu : null,
                Sockets = details.Sockets > 0 ? details.Sockets : null,
                ScsiController = details.HasScsiController ? details.ScsiController : null,
                Display = details.HasDisplay ? details.Display : null,
                AgentChannel = ModelMapping.Enum<AgentChannel>(details.AgentChannel),
                HasLocalTime = details.LocalTime,
                GenerationId = details.GenerationId.IsEmpty ? null : ModelMapping.Uuid(details.GenerationId),
            },
        };
    }

    private static DiskDefinition WithDetails(DiskDefinition disk, int index, HardwareDetailsPb details) => index >= details.Disks.Count
        ? disk
        : disk with
        {
            Options = details.Disks[index].Options,
            Format = ModelMapping.Enum<DiskFormat>(details.Disks[index].Format),
            Bus = ModelMapping.Enum<DiskBus>(details.Disks[index].Bus),
        };
}
