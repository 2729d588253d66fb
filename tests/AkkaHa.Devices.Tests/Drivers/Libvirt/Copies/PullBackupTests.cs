using System.Xml.Linq;
using AkkaHa.Devices.Drivers.Libvirt.Copies;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt.Copies;

[Trait("Tier", "Quick")]
public sealed class PullBackupTests
{
    [Theory]
    [InlineData("apparmor", "<interface type='direct'><source network='lan' dev='eth1'/></interface>", true)]
    [InlineData("apparmor", "<interface type='ethernet'><target dev='macvtap0' managed='no'/></interface>", true)]
    [InlineData("apparmor", "<interface type='bridge'><target dev='vnet0'/></interface>", false)]
    [InlineData("selinux", "<interface type='direct'/>", false)]
    public void Only_a_macvtap_NIC_under_AppArmor_prevents_an_export(string model, string nic, bool isPrevented)
    {
        var domain = $"<domain><devices>{nic}</devices><seclabel type='dynamic' model='{model}'/></domain>";

        Assert.Equal(isPrevented, PullBackup.WouldLoseMacvtap(XElement.Parse(domain)));
    }
}
