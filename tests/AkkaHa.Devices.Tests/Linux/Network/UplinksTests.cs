using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Tests.Linux.Network;

/// <summary>Each interface is written as NAME:CARRIER:LOWER,LOWER, and laid out as in sysfs.</summary>
[Trait("Tier", "Quick")]
public sealed class UplinksTests
{
    [Theory]
    [InlineData(false, "br0:1:eth0,tap0 eth0:1: tap0:1:")]
    [InlineData(true, "br0:1:eth0,tap0,veth200i0,fwpr100p0 eth0:0: tap0:1: veth200i0:1: fwpr100p0:1:")]
    [InlineData(false, "br0:0:")]
    [InlineData(false, "br0:0:tap0 tap0:0:")]
    [InlineData(false, "br0:1:bond0.7 bond0.7:1:bond0 bond0:1:eth0,eth1 eth0:0: eth1:1:")]
    [InlineData(true, "br0:1:bond0.7 bond0.7:1:bond0 bond0:1:eth0,eth1 eth0:0: eth1:0:")]
    [InlineData(true, "br0:1:bond0 bond0:0:eth0 eth0:1:")]
    [InlineData(true, "br0:1:br1.7 br1.7:1:br1 br1:1:eth0,tap0 eth0:0: tap0:1:")]
    [InlineData(false, "eth0:0:")]
    public void A_bridge_is_dead_if_it_has_uplinks_and_none_has_a_carrier(bool isDead, string interfaces)
    {
        using var sysfs = new TempFolder();
        foreach (var parts in interfaces.Split(' ').Select(each => each.Split(':')))
        {
            Directory.CreateDirectory(sysfs[parts[0] is "br0" or "br1" ? $"{parts[0]}/bridge" : parts[0]]);
            sysfs.Write($"{parts[0]}/carrier", $"{parts[1]}\n");
            if (parts[0] == "tap0")
                sysfs.Write("tap0/tun_flags", "");
            foreach (var lower in parts[2].Split(',', StringSplitOptions.RemoveEmptyEntries))
                Directory.CreateSymbolicLink(sysfs[$"{parts[0]}/lower_{lower}"], $"../{lower}");
        }

        Assert.Equal(isDead, new Uplinks(sysfs.Path).IsDead("br0"));
    }

    [Fact]
    public void The_internal_port_of_an_Open_vSwitch_bridge_says_nothing_about_its_uplinks()
    {
        using var sysfs = new TempFolder();
        // The carrier of an interface that is down cannot be read.
        foreach (var directory in new[] { "ovs-system", "vmbr0", "eth0/device" })
            Directory.CreateDirectory(sysfs[directory]);
        var uplinks = new Uplinks(sysfs.Path);

        Assert.False(uplinks.IsDead("vmbr0"));
        Assert.True(uplinks.IsDead("eth0"));
    }
}
