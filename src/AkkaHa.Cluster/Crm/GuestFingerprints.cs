using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers;
using AkkaHa.Protocol.Wire.Guests;
using Google.Protobuf;

namespace AkkaHa.Cluster.Crm;

/// <summary>Hashes what a rehearsal tests of a definition: the hardware, but no policy.</summary>
internal static class GuestFingerprints
{
    private const int Bytes = 8;

    private static readonly ConditionalWeakTable<ResourceDefinition, string> Known = [];

    public static string Of(ResourceDefinition guest) => Known.GetValue(guest, Compute);

    private static string Compute(ResourceDefinition guest)
    {
        var hardware = new ResourceDefinition(guest.Id, guest.Uuid, "", guest.MemoryMib, guest.Cpus, guest.Disks)
        {
            Hardware = guest.Hardware,
            Driver = guest.Driver is { } driver ? new(driver.Name) { Content = DriverContent.Machine(driver) } : null,
        };
        return Convert.ToHexStringLower(SHA256.HashData(hardware.ToWire().ToByteArray()), 0, Bytes);
    }
}
