using System.Xml.Linq;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Tests.Drivers.Libvirt;
using AkkaHa.Devices.Tests.Drivers.Qemu;

namespace AkkaHa.Devices.Tests.Host.Hypervisors;

public sealed class GuestPortTests
{
    private static readonly ResourceId Id = ResourceId.Vm(101);

    [Theory]
    [InlineData("bridge", "<source bridge='br0'/>", "br0")]
    [InlineData("network", "<source network='lan'/><actual type='bridge'><source bridge='br1'/></actual>", "br1")]
    [InlineData("bridge", "<source bridge='br0'/><vlan><tag id='7'/></vlan>", null)]
    [InlineData("bridge", "<source bridge='br0'/><virtualport type='openvswitch'/>", null)]
    [InlineData("bridge", "<source bridge='br0'/><port isolated='yes'/>", null)]
    public void Only_a_port_without_settings_of_its_own_is_put_back(string type, string nic, string? bridge) =>
        Assert.Equal([new GuestPort(Id, "vnet3", bridge)], PortsOf(type, nic));

    [Fact]
    public void A_routed_tap_belongs_on_no_bridge() => Assert.Empty(PortsOf("ethernet", ""));

    [Fact]
    public void The_ports_of_Proxmox_are_known_by_name_and_only_reported()
    {
        string[] own = ["tap101i0", "veth101i1", "fwpr101p0", "fwln101i0"];

        var found = ProxmoxPorts.Among([.. own, "tap1010i0", "tap0"], [new(Id, Guid.NewGuid(), "a", 16, 1, [])]);

        Assert.Equal(own.Select(name => new GuestPort(Id, name, null)), found);
    }

    private static IEnumerable<GuestPort> PortsOf(string type, string nic) => DomainPorts.Of(Id, XElement.Parse(
        $"<domain><devices><interface type='{type}'>{nic}<target dev='vnet3'/></interface></devices></domain>"));
}

[Collection(LibvirtCollection.Name)]
[Trait("Tier", "System")]
[Requires("root", "ip", "libvirtd", "virsh", "qemu-system-x86_64")]
public sealed class PortRepairTests(LibvirtDaemons daemons) : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly string _bridge = $"ak{Guid.NewGuid():N}"[..12];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("qemu")]
    [InlineData("libvirt")]
    public async Task A_tap_is_reported_while_its_bridge_is_gone_and_put_back_when_that_returns(string kind)
    {
        GuestHardware hardware = new() { Nics = [new(_bridge, "52:54:00:00:00:01")] };
        var guest = new ResourceDefinition(ResourceId.Vm(187), Guid.NewGuid(), "a", 16, 1, []) { Hardware = hardware };
        await using var driver = await DriverAsync(kind);
        var repair = new PortRepair([(IGuestPorts)driver], new BridgePorts());
        List<string?> Poll(bool mayRepair = true) => repair.Poll([guest], _ => mayRepair).ConvertAll(p => p.Obstacle);

        await AddBridgeAsync();
        try
        {
            CanaryDisk.Create(_folder["disk"]);
            var definition = new VmDefinition(guest.Id, guest.Uuid, [new VmDisk(_folder["disk"])])
            {
                MemoryMib = 16,
                Nics = [.. hardware.Nics],
            };
            var spawned = await driver.SpawnPausedAsync(definition, Real.Token(1));
            Assert.True(spawned.Runs, spawned.Detail);
            var ports = Ports();
            Assert.Empty(Poll());

            await Real.RunAsync("ip", "link", "delete", _bridge);
            Assert.Empty(Poll());
            Assert.Equal([$"this host has no Linux bridge {_bridge}"], Poll());
            await AddBridgeAsync();
            Assert.NotNull(Assert.Single(Poll(mayRepair: false)));
            Assert.Empty(Ports());

            Assert.Null(Assert.Single(Poll()));
            Assert.Equal([Assert.Single(ports)], Ports());
            Assert.Empty(Poll());
        }
        finally
        {
            await driver.KillAsync(guest.Id);
            await Real.Tools.RunAsync(new("ip", ["link", "delete", _bridge], Real.Patience));
        }
    }

    private Task AddBridgeAsync() => Real.RunAsync("ip", "link", "add", _bridge, "up", "type", "bridge");

    private string[] Ports() => Directory.GetFileSystemEntries($"/sys/class/net/{_bridge}/brif");

    private async Task<IHypervisor> DriverAsync(string kind)
    {
        if (kind == "qemu")
        {
            var qemu = QemuHypervisorTests.Settings(_folder["run"], "pve1") with { Program = "qemu-system-x86_64" };
            return new QemuHypervisor(qemu, Real.Tools, Real.Time);
        }

        await daemons.ReadyAsync("pve1");
        var settings = new LibvirtSettings(new NodeName("pve1"), daemons.UriOf("pve1"), _folder["run"])
        {
            Accelerator = "tcg",
            Timeouts = new() { Command = Real.Patience },
        };
        return new LibvirtHypervisor(settings, Real.Tools, Real.Time);
    }
}
