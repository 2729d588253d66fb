using System.Xml.Linq;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Libvirt.Domains;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt;

public sealed class DomainBundleTests
{
    [Theory]
    [InlineData("<disk><source file='/a'/><target dev='vdb'/><shareable/></disk>", "<disk> vdb is <shareable/>")]
    [InlineData("<disk type='nvme'><target dev='vdb'/></disk>", "<disk> vdb of type 'nvme'")]
    [InlineData("<tpm><backend type='passthrough'/></tpm>", "Use <backend type='emulator'>")]
    [InlineData("<hostdev type='usb'><source><address bus='1' device='2'/></source></hostdev>", "by <vendor>")]
    [InlineData("<hostdev type='mdev'/>", "<hostdev type='mdev'>")]
    [InlineData("<filesystem><source dir='/srv'/></filesystem>", "local directory /srv")]
    public void A_device_of_one_host_is_refused_by_name(string device, string text) =>
        Assert.Contains(text, Assert.Single(DomainObstacles.Of(Domain(device), _ => false)), StringComparison.Ordinal);

    [Fact]
    public void An_unknown_device_is_left_to_libvirt() =>
        Assert.Empty(DomainObstacles.Of(Domain("<teleporter/><disk device='cdrom'/>"), _ => false));

    [Fact]
    public void A_hot_plugged_disk_keeps_its_slot_against_a_device_that_was_added_for_the_next_start()
    {
        const string Disk = "<disk><source file='/a'/><target dev='vdb'/><address slot='5'/></disk>";
        var persistent = Domain("<sound><address slot='5'/></sound>");

        var started = LiveChanges.Apply(persistent, LiveChanges.Between(persistent, Domain(Disk)));

        Assert.Equal(Domain($"<sound/>{Disk}").Text(), started.Text());
    }

    [Fact]
    public void Checkpoints_are_stored_and_an_empty_list_changes_no_definition()
    {
        var bundle = new DomainBundle("<domain/>", [], [], [], [], false);
        var content = bundle.With([new("night.0", "<domaincheckpoint/>")]).Encode();

        var decoded = DomainBundle.Decode(new DriverDefinition("libvirt") { Version = 1, Content = content });

        Assert.Equal([new("night.0", "<domaincheckpoint/>")], decoded.Checkpoints);
        Assert.False(decoded.HasMetadataOf(bundle));
        Assert.Equal(bundle.Encode(), decoded.With([]).Encode());
    }

    [Fact]
    public void A_damaged_definition_is_an_ordinary_error()
    {
        var bundle =
            new DomainBundle("<domain/>", ["<disk/>"], [new("a", "<b/>", true)], new() { ["c"] = [1] }, [], true);
        var random = new Random(1);
        for (var round = 0; round < 500; round++)
        {
            var bytes = Convert.FromBase64String(bundle.Encode());
            bytes[random.Next(bytes.Length)] ^= (byte)random.Next(256);
            var damaged = new DriverDefinition("libvirt") { Version = 1, Content = Convert.ToBase64String(bytes) };

            var error = Record.Exception(() => DomainBundle.Decode(damaged).Effective());
            Assert.True(error is null or IOException, error?.ToString());
        }
    }

    [Fact]
    public void A_snapshot_is_redefined_without_the_disks_that_its_domain_lacks()
    {
        var domain = Domain("<disk><target dev='vda'/></disk>");
        var xml = $"<domainsnapshot><disks><disk name='vda'/><disk name='vdb'/></disks>{domain}</domainsnapshot>";

        var redefined = XElement.Parse(new DomainSnapshot("reverted", xml, IsCurrent: true).Redefinable());

        Assert.Equal(["vda"], redefined.Elements("disks").Elements().Select(disk => disk.Get("name")));
    }

    private static XElement Domain(string devices) => XElement.Parse($"<domain><devices>{devices}</devices></domain>");
}
