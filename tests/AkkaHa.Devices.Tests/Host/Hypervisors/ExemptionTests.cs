using System.Xml.Linq;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Drivers.Proxmox;

namespace AkkaHa.Devices.Tests.Host.Hypervisors;

[Trait("Tier", "Quick")]
public sealed class ExemptionTests
{
    private const string Cd = "<devices><disk type='file' device='cdrom'><source file='/a.iso'/></disk></devices>";

    [Theory]
    [InlineData("<on_reboot>restart</on_reboot>", false)]
    [InlineData("<on_reboot>destroy</on_reboot>", true)]
    [InlineData("<metadata><x:no-ha xmlns:x='urn:akkaha:no-ha'/></metadata>", true)]
    [InlineData("<metadata><x:guest xmlns:x='urn:akkaha:guest:1'/></metadata>", false)]
    [InlineData("<os><boot dev='cdrom'/><boot dev='hd'/></os>" + Cd, true)]
    [InlineData("<os><boot dev='hd'/><boot dev='cdrom'/></os>" + Cd, false)]
    [InlineData("<os><boot dev='cdrom'/></os><devices><disk type='file' device='cdrom'/></devices>", false)]
    public void A_domain_is_left_alone_by_its_live_definition(string xml, bool isExempt)
    {
        var (persistent, live) = (new XElement("domain"), XElement.Parse($"<domain>{xml}</domain>"));

        Assert.Equal(isExempt, DomainExemptions.Of(persistent, live, isPersistent: true, isRunning: true) is not null);
        Assert.NotNull(DomainExemptions.Of(persistent, live, isPersistent: false, isRunning: true));
        Assert.NotNull(DomainExemptions.Of(persistent, live, isPersistent: true, isRunning: false));
    }

    [Theory]
    [InlineData("tags: prod;no-ha", true)]
    [InlineData("tags: no-hats", false)]
    [InlineData("boot: order=scsi0;ide2;net0|ide2: local:iso/debian.iso,media=cdrom,size=600M", false)]
    [InlineData("boot: order=net0;ide2;scsi0|ide2: local:iso/debian.iso,media=cdrom,size=600M", true)]
    [InlineData("ide2: local:iso/debian.iso,media=cdrom", false)]
    [InlineData("boot: dcn|ide2: local:iso/debian.iso,media=cdrom", true)]
    [InlineData("boot: order=scsi0|ide2: local:iso/virtio-win.iso,media=cdrom", false)]
    [InlineData("boot: order=scsi0;ide2|ide2: none,media=cdrom", false)]
    [InlineData("args: -a b=1,b=2|ide2: ceph:vm-100-cloudinit,media=cdrom", false)]
    public void A_Proxmox_guest_is_left_alone_by_its_configuration(string lines, bool isExempt) =>
        Assert.Equal(isExempt, ProxmoxExemptions.Of(ProxmoxFile.Guest(lines.Split('|'))) is not null);
}
