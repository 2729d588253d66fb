using System.Xml.Linq;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Drivers.Libvirt.Domains;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt;

/// <summary>Reads what libvirt prints, also on hosts that the tests do not have.</summary>
[Trait("Tier", "Quick")]
public sealed class LibvirtOutputTests
{
    [Theory]
    [InlineData("  <job type='none' async='migration out' phase='confirm3' flags='0x43' asyncStarted='1'>", true)]
    [InlineData("  <job type='none' async='migration out' phase='confirm3_cancelled' flags='0x43'>", false)]
    [InlineData("  <job type='none' async='migration out' phase='perform3_done' flags='0x43'>", false)]
    [InlineData("  <domain type='kvm'>\n  <job async='migration out' phase='confirm3'>", false)]
    public void Only_the_confirmed_phase_releases_the_target(string lines, bool isConfirmed) =>
        Assert.Equal(isConfirmed, SourceWatch.IsConfirmed(["<domstatus state='paused'>", .. lines.Split('\n')]));

    [Theory]
    [InlineData(1024, 3, "")]
    [InlineData(1023, 3, "1024 free pages of 2048 KiB, and the host has 1023")]
    [InlineData(1024, 2, "3 free pages of 1048576 KiB, and the host has 2")]
    public void Each_cell_of_a_guest_needs_pages_of_its_own_size(int small, int large, string expected)
    {
        var domain = XElement.Parse("""
            <domain>
              <memoryBacking><hugepages><page size='2048'/><page size='1048576' nodeset='1'/></hugepages></memoryBacking>
              <cpu><numa><cell id='0' memory='2097152'/><cell id='1' memory='3145728'/></numa></cpu>
            </domain>
            """);
        var free = $"Node 0:\n4KiB: 9\n2048KiB: {small - 1}\n1048576KiB: 0\n\nNode 1:\n2048KiB: 1\n1048576KiB: {large}\n";

        var missing = string.Concat(HostResources.MissingPages(domain, free, defaultKib: 2048));

        Assert.Equal(expected.Length == 0 ? "" : $"<hugepages> needs {expected} (virsh allocpages)", missing);
    }

    [Theory]
    [InlineData(2_000_400_000, "no", true)]
    [InlineData(2_001_000_000, "no", false)]
    [InlineData(3_000_000_000, "yes", true)]
    public void A_TSC_frequency_needs_a_host_that_has_it_or_scales(long hostHz, string scaling, bool fits)
    {
        var host = XElement.Parse(
            $"<capabilities><host><cpu><counter name='tsc' frequency='{hostHz}' scaling='{scaling}'/></cpu></host></capabilities>");
        var domain = XElement.Parse("<domain><clock><timer name='tsc' frequency='2000000000'/></clock></domain>");

        Assert.Equal(fits, !new HostResources(host).Problems(domain).Any());
    }
}
