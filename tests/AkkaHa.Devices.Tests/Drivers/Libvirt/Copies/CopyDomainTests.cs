using System.Xml.Linq;
using AkkaHa.Devices.Drivers;
using AkkaHa.Devices.Drivers.Libvirt.Copies;
using AkkaHa.Devices.Drivers.Libvirt.Domains;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt.Copies;

[Trait("Tier", "Quick")]
public sealed class CopyDomainTests
{
    [Theory]
    [InlineData("<disk type='file'><source file='REAL'/><backingStore><source file='REAL'/></backingStore></disk>", true)]
    [InlineData("<disk type='block' device='lun'><source dev='REAL'/><mirror file='REAL'/></disk>", true)]
    [InlineData("<disk type='file' device='floppy'><source file='REAL'/></disk>", true)]
    [InlineData("<interface type='bridge'><source bridge='REAL'/><target dev='REAL'/></interface>", true)]
    [InlineData("<serial type='file'><source path='REAL'/><log file='REAL'/></serial>", true)]
    [InlineData("<channel type='unix'><source path='REAL'/><target name='org.qemu.guest_agent.0'/></channel>", true)]
    [InlineData("<graphics type='vnc' port='REAL'><listen address='REAL'/></graphics>", true)]
    [InlineData("<audio id='1' type='file' path='REAL'/>", true)]
    [InlineData("<tpm><backend type='emulator'><source path='REAL'/></backend></tpm>", true)]
    [InlineData("<tpm><backend type='passthrough'><device path='REAL'/></backend></tpm>", false)]
    [InlineData("<interface type='hostdev'><source>REAL</source></interface>", false)]
    [InlineData("<hostdev><source>REAL</source></hostdev>", false)]
    [InlineData("<filesystem><source dir='REAL'/></filesystem>", false)]
    [InlineData("<memory model='nvdimm'><source><path>REAL</path></source></memory>", false)]
    [InlineData("<input type='evdev'><source dev='REAL'/></input>", false)]
    [InlineData("<redirdev type='tcp'><source host='REAL'/></redirdev>", false)]
    [InlineData("<vsock><cid address='REAL'/></vsock>", false)]
    [InlineData("<unknown path='REAL'/>", false)]
    public void A_device_is_isolated_or_reported_as_omitted(string device, bool isKept)
    {
        var copy = CopyOf($"<devices>{device}</devices>");

        Assert.DoesNotContain("REAL", copy.Xml.Text(), StringComparison.Ordinal);
        Assert.Equal(isKept ? (1, 0) : (0, 1), (copy.Xml.Devices().Count(), copy.Omitted.Count));
    }

    [Fact]
    public void A_copy_shares_no_identity_firmware_or_raw_drive_and_keeps_the_guest_visible_hardware()
    {
        var copy = CopyOf("""
            <metadata>REAL</metadata><os><nvram type='file'><source file='REAL'/></nvram></os>
            <commandline xmlns='http://libvirt.org/schemas/domain/qemu/1.0'>
              <arg value='-drive'/><arg value='file=REAL'/><arg value='-cpu'/><arg value='KEPT'/></commandline>
            <devices>
              <disk><target dev='KEPT'/><serial>KEPT</serial><boot order='KEPT'/></disk>
              <disk device='cdrom'><source file='KEPT'/></disk>
              <interface><mac address='KEPT'/><address slot='KEPT'/><link state='up'/></interface>
            </devices>
            """).Xml;

        Assert.DoesNotContain("REAL", copy.Text(), StringComparison.Ordinal);
        Assert.Equal(7, copy.Text().AsSpan().Count("KEPT"));
        Assert.Equal("down", copy.Descendants("link").Single().Get("state"));
    }

    [Fact]
    public void A_write_to_the_TPM_is_no_change_of_the_machine()
    {
        static string Machine(string xml, byte tpm) => DriverContent.Machine(new("libvirt")
        {
            Version = DomainBundle.Version,
            Source = new("pve1"),
            Content = new DomainBundle(xml, [], [], new() { ["TPM state"] = [tpm] }, [], false).Encode(),
        });

        Assert.Equal(Machine("<domain/>", 1), Machine("<domain/>", 2));
        Assert.NotEqual(Machine("<domain/>", 1), Machine("<domain type='kvm'/>", 1));
    }

    private static CopyDomain CopyOf(string content) =>
        new(XElement.Parse($"<domain><name>web</name><uuid>REAL</uuid>{content}</domain>"), new("pve2"), "/scratch");
}
