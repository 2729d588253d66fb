using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Libvirt.Domains;

namespace AkkaHa.Devices.Drivers;

internal static class DriverContent
{
    /// <summary>
    /// The part of a definition that describes the machine, without state that a running guest writes.
    /// </summary>
    public static string Machine(DriverDefinition definition) =>
        DomainBundle.MachineIn(definition) ?? definition.Content;
}
