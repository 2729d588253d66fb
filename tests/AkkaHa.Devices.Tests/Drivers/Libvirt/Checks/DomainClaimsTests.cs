using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drivers.Libvirt.Checks;
using AkkaHa.Devices.Drivers.Libvirt.Domains;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt.Checks;

[Trait("Tier", "Quick")]
public sealed class DomainClaimsTests
{
    [Theory]
    [InlineData(
        "<graphics type='vnc' port='5901' autoport='no' websocket='5701'/>",
        "TCP port 5901, TCP port 5701, display port 5901, display port 5701")]
    [InlineData("<graphics type='vnc' port='5901' autoport='yes' websocket='-1'/>", "")]
    [InlineData("<serial type='tcp'><source mode='bind' service='4555'/></serial>", "TCP port 4555")]
    [InlineData("<serial type='dev'><source path='/dev/ttyUSB0'/></serial>", "device /dev/ttyUSB0")]
    [InlineData("<channel type='unix'><source mode='bind' path='/run/a'/></channel>", "socket /run/a")]
    [InlineData("<channel type='unix'><source mode='bind' path='/run/libvirt/qemu/channel/1-a/b'/></channel>", "")]
    [InlineData("<interface type='bridge'><target dev='vnet3'/></interface>", "")]
    [InlineData("<interface type='ethernet'><target dev='tap3' managed='no'/></interface>", "interface tap3")]
    [InlineData("<interface type='direct'><source dev='eno2' mode='passthrough'/></interface>", "interface eno2")]
    [InlineData("<interface type='direct'><source dev='eno2' mode='bridge'/></interface>", "")]
    [InlineData("<vsock><cid auto='no' address='3'/></vsock>", "vsock address 3")]
    [InlineData(
        "<hostdev type='pci'><source>"
            + "<address domain='0x0000' bus='0x03' slot='0x00' function='0x1'/></source></hostdev>",
        "PCI device 0000:03:00.1")]
    [InlineData(
        "<hostdev type='usb'><source><vendor id='0x046d'/><product id='0xc52b'/></source></hostdev>",
        "USB device 046d:c52b")]
    public void A_domain_claims_what_no_other_can_use_beside_it(string devices, string names)
    {
        var claims = DomainClaims.Of(DomainElements.Parse($"<domain><devices>{devices}</devices></domain>"), 2048);

        Assert.Equal(names, string.Join(", ", claims.All.Select(claim => claim.Name)));
    }

    [Fact]
    public void Managed_guests_can_have_the_huge_pages_that_are_free_or_theirs()
    {
        const string Pool = "sys/kernel/mm/hugepages/hugepages-2048kB";
        using var host = new TempFolder();
        Directory.CreateDirectory(host[Pool]);
        Directory.CreateDirectory(host["proc"]);
        host.Write($"{Pool}/nr_hugepages", "512\n");
        host.Write($"{Pool}/free_hugepages", "100\n");
        host.Write("proc/meminfo", "MemTotal:        4194304 kB\n");
        var domain = "<domain><memory>65536</memory><memoryBacking><hugepages/></memoryBacking></domain>";

        var supplies = new HugePagePools(path => host.Path + path)
            .Supplies(DomainClaims.Of(DomainElements.Parse(domain), 2048).All);

        Assert.Equal(new() { ["huge pages of 2048 KiB"] = 132, [Claim.SmallPages] = 3072 }, supplies);
    }
}
