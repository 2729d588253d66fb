using System.Xml.Linq;
using AkkaHa.Devices.Drivers.Libvirt.Domains;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt;

/// <summary>What needs a newer libvirt than Debian has, or KVM.</summary>
public sealed class NewerLibvirtTests
{
    [Fact]
    public void Features_that_QEMU_derives_from_the_topology_are_not_asked_of_a_target()
    {
        var compared = XElement.Parse(RunningCpu.FeaturesOf("""
            <cpu mode='custom'><model>EPYC</model><feature policy='require' name='ht'/>
            <feature policy='require' name='cmp_legacy'/><feature policy='require' name='x2apic'/></cpu>
            """));

        Assert.Equal(["x2apic"], compared.Elements("feature").Select(feature => feature.Get("name")));
    }

    [Theory]
    [InlineData("<varstore path='/var/lib/own.json'/>", "/var/lib/own.json")]
    [InlineData("<varstore/>", "/var/lib/libvirt/qemu/varstore/web.json")]
    public void A_variable_store_is_replicated_in_place_of_the_NVRAM(string store, string path)
    {
        var domain = XElement.Parse($"<domain><name>web</name><os firmware='efi'>{store}</os></domain>");

        var state = new FirmwareState(new(new(new("pve1"), "qemu:///system", "/run/none")), domain);

        Assert.Equal([path], state.Paths.Values);
    }
}
