using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Cluster.Lrm;

/// <summary>Translates a guest in the state log into what a hypervisor needs to run it.</summary>
internal static class VmDefinitions
{
    public static VmDefinition Of(ResourceDefinition resource) =>
        new(resource.Id, resource.Uuid, [.. resource.Disks.Select(d => new VmDisk(d.Path)
        {
            Storage = d.Storage, Format = d.Format, Bus = d.Bus, Cache = d.Cache, Options = d.Options,
        })])
        {
            MemoryMib = resource.MemoryMib,
            Cpus = resource.Cpus,
            Driver = resource.Driver,
            StartTimeout = resource.StartTimeout,
            IsCanary = resource.IsCanary,
            Hardware = resource.Hardware,
            Firmware = resource.Hardware.Firmware is { } firmware ? (firmware.Code, firmware.Variables?.Path) : null,
            VariablesLayout = resource.Hardware.Firmware?.Variables is { } variables
                ? (variables.Format, variables.Options)
                : (DiskFormat.Raw, ""),
            // The CPU count may have changed since the sockets were set.
            Sockets = resource.Hardware.Sockets is { } sockets && resource.Cpus % sockets == 0 ? sockets : null,
            HasAgent = AgentChannels.Of(resource) != AgentChannel.None,
            IsAgentInSpareSlot = resource.Hardware.AgentChannel == AgentChannel.SpareSlot,
        };
}
