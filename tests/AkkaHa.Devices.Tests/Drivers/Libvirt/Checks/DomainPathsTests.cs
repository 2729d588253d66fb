using System.Xml.Linq;
using AkkaHa.Devices.Drivers.Libvirt.Checks;
using AkkaHa.Devices.Host.Hypervisors;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt.Checks;

/// <summary>The paths that a domain misses on a host whose root is an empty directory.</summary>
[Trait("Tier", "Quick")]
public sealed class DomainPathsTests : IDisposable
{
    private readonly TempFolder _root = new();

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData("<serial type='file'><source path='/a/b'/><log file='/c/d'/></serial>", "/c /a")]
    [InlineData("<serial type='pty'><source path='/dev/pts/3'/></serial>", "")]
    [InlineData("<parallel type='dev'><source path='/dev/parport0'/></parallel>", "/dev/parport0")]
    [InlineData("<channel type='pipe'><source path='/a'/></channel>", "/a")]
    [InlineData("<channel type='unix'><source mode='bind' path='/a/b'/></channel>", "/a")]
    [InlineData("<channel type='unix'><source mode='bind' path='/run/libvirt/qemu/channel/1-a/b'/></channel>", "")]
    [InlineData("<rng><backend model='egd' type='unix'><source mode='connect' path='/a'/></backend></rng>", "/a")]
    [InlineData("<rng><backend model='random'>/dev/hwrng</backend></rng>", "/dev/hwrng")]
    [InlineData("<input type='evdev'><source dev='/dev/input/event3'/></input>", "/dev/input/event3")]
    [InlineData("<vsock/>", "/dev/vhost-vsock")]
    [InlineData("<graphics><listen socket='/a/b'/><gl enable='yes' rendernode='/c'/></graphics>", "/a /c")]
    [InlineData("<graphics><gl enable='no' rendernode='/c'/></graphics>", "")]
    [InlineData("<filesystem><binary path='/a'/><source socket='/b'/></filesystem>", "/a /b")]
    [InlineData("<interface type='bridge'><driver name='vhost'/><rom file='/a'/></interface>", "/a /dev/vhost-net")]
    [InlineData("<interface type='bridge'><rom file='efi-virtio.rom'/></interface>", "")]
    [InlineData("<interface type='bridge'><virtualport type='openvswitch'/></interface>", "/usr/bin/ovs-vsctl")]
    [InlineData("<interface type='user'><backend type='passt' logFile='/a/b'/></interface>", "/usr/bin/passt /a")]
    [InlineData("<interface type='vhostuser'><source mode='server' path='/a/b'/></interface>", "/a")]
    [InlineData("<interface type='vhostuser'><source path='/a'><reconnect enabled='yes'/></source></interface>", "")]
    [InlineData("<disk><source><reservations managed='no'><source path='/a'/></reservations></source></disk>", "/a")]
    public async Task A_device_needs_the_paths_that_a_start_does_not_create(string device, string expected)
    {
        var domain = XElement.Parse($"<domain type='kvm'><devices>{device}</devices></domain>");

        var needed = DomainPaths.Installed(domain).Concat(DomainPaths.Volatile(domain, changesOwners: true));

        Assert.Equal(expected, await MissingAsync(needed));
    }

    [Fact]
    public async Task The_template_is_needed_only_for_UEFI_variables_that_exist_nowhere()
    {
        var domain = XElement.Parse("<domain><os><nvram template='/template'>/variables</nvram></os></domain>");
        Assert.Equal("/template", await MissingAsync(DomainPaths.Variables(domain, [])));
        Assert.Equal("", await MissingAsync(DomainPaths.Variables(domain, ["/variables"])));

        _root.Write("variables", "");

        Assert.Equal("", await MissingAsync(DomainPaths.Variables(domain, [])));
    }

    [Fact]
    public async Task A_dangling_link_and_a_program_that_is_not_executable_are_missing()
    {
        NeededPath[] needed =
        [
            new("link", File.CreateSymbolicLink(_root["link"], "gone").FullName),
            new("text", _root.Write("text", ""), PathNeed.Program),
            new("script", _root.Script("script", ""), PathNeed.Program),
        ];

        var missing = await new PathCheck(path => path, Real.Time).MissingAsync(needed);

        Assert.Equal(["link", "text"], missing.Select(problem => problem.Split(' ')[0]));
    }

    private async Task<string> MissingAsync(IEnumerable<NeededPath> needed) => string.Join(
        ' ',
        from problem in await new PathCheck(path => _root.Path + path, Real.Time).MissingAsync([.. needed])
        select problem.Split(' ').First(word => word.StartsWith('/')));
}
