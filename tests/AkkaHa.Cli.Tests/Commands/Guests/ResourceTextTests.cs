using AkkaHa.Core.Model;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Tests.Commands.Guests;

public sealed class ResourceTextTests
{
    private static readonly DiskDefinition _disk =
        new("nfs", "/mnt/vm/100.vmdk") { Format = DiskFormat.Vmdk, Bus = DiskBus.Scsi, Cache = DiskCache.DirectSync, Options = "serial=DATA01" };

    private static readonly GuestHardware _hardware = new()
    {
        Nics = [new NicDefinition("vmbr0", "52:54:00:00:00:01") { Model = "e1000", IsUnplugged = true, Options = "bootindex=100" }],
        Firmware = new FirmwareDefinition("/usr/share/OVMF/OVMF_CODE.fd", new DiskDefinition("nfs", "/mnt/vm/100.fd")),
        ExtraArguments = ["-device", "usb-tablet"],
        Machine = "pc-i440fx-7.2",
        Cpu = "x86-64-v2",
        Sockets = 2,
        ScsiController = "lsi",
        Display = "VGA",
        AgentChannel = AgentChannel.SpareSlot,
        HasLocalTime = true,
        GenerationId = Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0101"),
    };

    [Fact]
    public void Every_stored_hardware_property_is_shown()
    {
        IsShown(_hardware, GuestHardware.None, hardware => Text(_disk, hardware));
        IsShown(_hardware.Nics[0], new NicDefinition("", ""), nic => Text(_disk, _hardware with { Nics = [nic] }));
        IsShown(_disk, new DiskDefinition("", ""), disk => Text(disk, _hardware));
    }

    /// <summary>Removing any property changes the text.</summary>
    private static void IsShown<T>(T whole, T nothing, Func<T, string> text)
        where T : notnull
    {
        foreach (var property in typeof(T).GetProperties().Where(p => p.CanWrite))
        {
            var copy = (T)typeof(T).GetMethod("<Clone>$")!.Invoke(whole, null)!;
            Assert.NotEqual(property.GetValue(nothing), property.GetValue(whole));
            property.SetValue(copy, property.GetValue(nothing));
            Assert.True(text(whole) != text(copy), $"{property.Name} is not shown");
        }
    }

    private static string Text(DiskDefinition disk, GuestHardware hardware) =>
        string.Join('\n', ResourceText.Hardware(new ResourceDefinition(ResourceId.Vm(100), Guid.Empty, "web", 512, 1, [disk]) { Hardware = hardware }));
}
