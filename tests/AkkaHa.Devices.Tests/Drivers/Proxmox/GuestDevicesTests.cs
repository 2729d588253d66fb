using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Storage.Fingerprints;

namespace AkkaHa.Devices.Tests.Drivers.Proxmox;

/// <summary>The files of the node pve2.</summary>
public sealed class GuestDevicesTests : IDisposable
{
    private readonly TempFolder _host = new();

    public GuestDevicesTests()
    {
        Write("etc/pve/.members", """{"nodename": "pve2"}""");
        Write("etc/pve/mapping/pci.cfg", """
            # passed through
            nic
            	map id=8086:10ed,iommugroup=7,node=pve2,path=0000:03:10.0
            	map id=8086:10ed,iommugroup=8,node=pve2,path=0000:03:11
            	map id=8086:10ed,iommugroup=7,node=pve1,path=0000:04:10.0

            gpu
            	description only here
            	map id=10de:2204,node=pve1,path=0000:01:00

            moved
            	map id=10de:2204,node=pve2,path=0000:03:10.0
            """);
        Write("etc/pve/mapping/usb.cfg", "key\n\tmap id=1050:0407,node=pve2\n\ngone\n\tmap id=1050:0001,node=pve2\n");
        Write("etc/pve/mapping/directory.cfg", "www\n\tmap node=pve2,path=/srv\n\nlost\n\tmap node=pve2,path=/lost\n");
        foreach (var address in (string[])["0000:03:10.0", "0000:03:11.0"])
        {
            Write($"sys/bus/pci/devices/{address}/vendor", "0x8086\n");
            Write($"sys/bus/pci/devices/{address}/device", "0x10ed\n");
        }

        Write("sys/bus/usb/devices/1-2/idVendor", "1050\n");
        Write("sys/bus/usb/devices/1-2/idProduct", "0407\n");
        Write("srv/index", "");
        Write("dev/ttyS0", "");
        Write("proc/cpuinfo", "processor\t: 0\n\nprocessor\t: 1\n");
        Write("sys/devices/system/cpu/online", "0-1\n");
        Write("etc/subuid", "root:165536:9000\nroot:100000:65536\nother:1005:1\n");
        Write("var/lib/vz/snippets/hook", "#!/bin/sh\n");
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(_host["var/lib/vz/snippets/hook"], UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    public void Dispose() => _host.Dispose();

    [Theory]
    [InlineData(
        "vm:1", "hostpci0: mapping=nic,pcie=1\nusb0: mapping=key\nvirtiofs0: www\nserial0: socket", null, false)]
    [InlineData("vm:1", "serial0: /dev/ttyS0\nusb0: spice", null, false)]
    [InlineData("vm:1", "hostpci0: mapping=gpu", "hostpci0 needs the PCI mapping gpu, which has no entry", false)]
    [InlineData("vm:1", "virtiofs0: dirid=other,cache=never", "the directory mapping other", false)]
    [InlineData("vm:1", "hostpci0: mapping=moved", "the device 10de:2204 of the PCI mapping moved", false)]
    [InlineData("vm:1", "usb1: mapping=gone", "the device 1050:0001 of the USB mapping gone", false)]
    [InlineData("vm:1", "virtiofs0: lost", "virtiofs0 needs /lost", false)]
    [InlineData("vm:1", "serial1: /dev/ttyUSB0", "serial1 needs /dev/ttyUSB0", false)]
    [InlineData("vm:1", "parallel0: /dev/parport0", "parallel0 needs /dev/parport0", false)]
    [InlineData("ct:1", "dev0: /dev/dri/renderD128,gid=104", "dev0 needs /dev/dri/renderD128", false)]
    [InlineData("ct:1", "mp0: /nas,mp=/data,shared=1", "mp0 needs /nas", false)]
    [InlineData("vm:1", "serial1: /dev/ttyUSB0\nhookscript: local:snippets/hook", "serial1 needs", true)]
    [InlineData("vm:1", "cicustom: user=local:snippets/u\nide2: local:vm-1-cloudinit", "/snippets/u", false)]
    [InlineData("vm:1", "cicustom: user=local:snippets/u", null, false)]
    [InlineData("vm:1", "args: -kernel /boot/own -append root=/dev/vda", "its args needs /boot/own", false)]
    [InlineData("vm:1", "args: -drive file=/srv/a.iso,media=cdrom", "/srv/a.iso", false)]
    [InlineData("vm:1", "args: -chardev file,id=a,path=/srv/new -serial file:/x", null, false)]
    [InlineData("vm:1", "ide2: /srv/a.iso,media=cdrom", "the CD image /srv/a.iso", false)]
    [InlineData("vm:1", "sockets: 2\ncores: 2\nvcpus: 1", "has 2 CPU threads", false)]
    [InlineData("vm:1", "cores: 2\naffinity: 1-9", null, false)]
    [InlineData("vm:1", "affinity: 8,10-11", "none of the CPUs 8,10-11", false)]
    [InlineData("vm:1", "numa0: cpus=0,hostnodes=1,policy=bind", "node/node1", false)]
    [InlineData("vm:1", "hostpci0: mapping=nic,romfile=own.rom", "/usr/share/kvm/own.rom", false)]
    [InlineData("ct:1", "lxc.mount.entry: /dev/ttyUSB0 dev/a none bind,create=file", "needs /dev/ttyUSB0", false)]
    [InlineData("ct:1", "lxc.mount.entry: /dev/ttyUSB0 dev/a none bind,optional", null, false)]
    [InlineData("ct:1", "lxc.mount.entry: /a a none bind\nlxc.mount.entry: /srv b none bind", "needs /a", false)]
    [InlineData("ct:1", "lxc.hook.mount: /srv/index --now", "lxc.hook.mount needs /srv/index", false)]
    [InlineData("ct:1", "lxc.net.1.link: eth7", "the interface eth7", false)]
    [InlineData("ct:1", "lxc.cgroup2.cpuset.cpus: 1-2", "some of the CPUs 1-2", false)]
    [InlineData("ct:1", "lxc.idmap: u 0 100000 70000", null, false)]
    [InlineData("ct:1", "lxc.idmap: u 0 100000 5\nlxc.idmap: u 5 1005 1", "root:1005:1 in /etc/subuid", false)]
    public async Task A_node_needs_the_mappings_and_devices_of_a_guest(
        string id, string config, string? finding, bool isDoubt)
    {
        await using var driver = Driver(id, config);
        var guest = ResourceId.Parse(id);

        var found = (await driver.CheckAsync([new(guest, Guid.Empty, [])])).GetValueOrDefault(guest);

        if (finding is null)
            Assert.Null(found);
        else
            Assert.Contains(finding, found);
        Assert.Equal(isDoubt, driver.IsInDoubt(guest));
    }

    [Fact]
    public async Task A_guest_takes_one_device_of_a_mapping_unless_it_is_mediated()
    {
        const string Config =
            "hostpci0: mapping=nic\nhostpci1: mapping=nic\nhostpci2: mapping=gpu,mdev=a\nargs: -vnc :7";
        await using var driver = Driver("vm:1", Config);

        var claims = Assert.Single(await driver.FindAsync(new HashSet<Guid>())).Definition.Driver!.Claims;

        Assert.Equal([new("TCP port 5907"), new("devices of the PCI mapping nic", 2)], claims.All.ToList());
        Assert.Equal(2, driver.Supplies([])["devices of the PCI mapping nic"]);
    }

    [Theory]
    [InlineData("usb0: host=1050:0407,usb3=1", null)]
    [InlineData("usb0: host=0x046D:0xC52B", "the USB device 046d:c52b (usb0)")]
    public async Task A_USB_device_by_its_model_ties_no_guest_to_its_host(string config, string? lack)
    {
        await using var driver = Driver("vm:1", config);
        VmDefinition guest = new(ResourceId.Vm(1), Guid.Empty, []);

        Assert.Empty(await driver.CheckAsync([guest]));

        Assert.Null(Assert.Single(await driver.FindAsync(new HashSet<Guid>())).Obstacle);
        Assert.Equal(lack, driver.Lacks.GetValueOrDefault(guest.Id));
        Assert.Contains(guest.Id, await driver.CheckLiveMovesAsync([guest]));
    }

    [Fact]
    public async Task A_USB_port_ties_its_guest_because_another_host_has_another_device_there()
    {
        await using var driver = Driver("vm:1", "usb0: host=1-2");

        Assert.Contains("a device of one host", Assert.Single(await driver.FindAsync(new HashSet<Guid>())).Obstacle);
    }

    [Theory]
    [InlineData("vm:1", "args: -drive file=/srv/index,if=virtio", "let it write /srv/index")]
    [InlineData("vm:1", """args: -blockdev '{"driver":"raw","file":{"filename":"/dev/sdb"}}'""", "write /dev/sdb")]
    [InlineData("vm:1", "args: -virtfs local,path=/srv,mount_tag=a", "let it write /srv")]
    [InlineData("vm:1", "args: -device vfio-pci,host=01:00.0", "a device of one host")]
    [InlineData("ct:1", "lxc.mount.entry: /dev/sdb1 mnt ext4 defaults 0 0", "the disk /dev/sdb1")]
    public async Task A_raw_line_that_names_a_disk_or_a_device_ties_its_guest(string id, string config, string tie)
    {
        await using var driver = Driver(id, config);

        Assert.Contains(tie, Assert.Single(await driver.FindAsync(new HashSet<Guid>())).Obstacle);
    }

    [Fact]
    public async Task A_key_that_is_not_understood_refuses_no_host_and_is_reported()
    {
        await using var driver = Driver("vm:1", "cxl0: /dev/dax0.0");

        Assert.Empty(await driver.CheckAsync([new(ResourceId.Vm(1), Guid.Empty, [])]));

        Assert.Equal("cxl0", driver.Unjudged[ResourceId.Vm(1)]);
    }

    [Theory]
    [InlineData("nfs4", "10.0.0.5:/export", "10.0.0.5:/export/www")]
    [InlineData("nfs4", "10.0.0.6:/other", "10.0.0.6:/other/www")]
    [InlineData("ext4", "/dev/sda2", null)]
    [InlineData("ext4", "/dev/sda2", null, "lxc.mount.entry: /nas/www data none bind,create=dir 0 0")]
    [InlineData("nfs4", "10.0.0.5:/export", "10.0.0.5:/export/www", "lxc.mount.entry = /nas/www data none rbind")]
    public async Task A_bind_mount_is_identified_by_its_share_or_binds_its_container(
        string type, string source, string? data, string config = "mp0: /nas/www,mp=/data")
    {
        Write("nas/www/index", "");
        await using var driver = Driver("ct:1", config);
        var guest = Assert.Single(await driver.FindAsync(new HashSet<Guid>())).Definition;
        var sources = await ((IDiskSources)driver.Definitions!).BeginListing()(guest);
        var reader = new FingerprintReader([], [new("1", _host["nas"], type, source, "/")], [], new(_host.Path));

        var found = reader.Read(new(guest, RequestedState.Started, ActualState.Started), sources!)!;

        Assert.Null(guest.Driver!.BoundBecause);
        Assert.Equal((data, data is null), (found.Find("/nas/www")?.Value, found.BoundBecause is not null));
    }

    private ProxmoxHypervisor Driver(string id, string config)
    {
        var isVm = id.StartsWith("vm", StringComparison.Ordinal);
        var type = isVm ? "qemu" : "lxc";
        Write("etc/pve/.vmlist", $$"""{"ids": {"1": {"node": "pve2", "type": "{{type}}", "version": 1} } }""");
        Write($"etc/pve/nodes/pve2/{(isVm ? "qemu-server" : "lxc")}/1.conf", config);
        var node = new StandInNode(Path.GetDirectoryName(_host.Path)!, Path.GetFileName(_host.Path));
        return node.Driver;
    }

    private void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_host[path])!);
        _host.Write(path, text);
    }
}
