using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Hypervisors.Libvirt;

namespace AkkaHa.Devices.Tests.Hypervisors;

/// <summary>What hypervisors tell of guests that HA does not care for.</summary>
[Requires("qemu-system-x86_64")]
public sealed class FoundGuestTests
{
    // As 'virsh dumpxml' describes a guest that virt-manager has made.
    private const string Web = """
        <domain type='kvm' id='3'>
          <name>web01</name>
          <uuid>6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e4711</uuid>
          <memory unit='KiB'>2097152</memory>
          <currentMemory unit='KiB'>2097152</currentMemory>
          <vcpu placement='static'>2</vcpu>
          <os><type arch='x86_64' machine='pc-q35-7.2'>hvm</type><boot dev='hd'/></os>
          <features><acpi/><apic/></features>
          <cpu mode='host-passthrough' check='none' migratable='on'><topology sockets='1' dies='1' cores='2' threads='1'/></cpu>
          <clock offset='localtime'><timer name='rtc' tickpolicy='catchup'/></clock>
          <devices>
            <emulator>/usr/bin/qemu-system-x86_64</emulator>
            <disk type='file' device='disk'>
              <driver name='qemu' type='qcow2' discard='unmap'/>
              <source file='/mnt/vm/web01.qcow2' index='2'/>
              <target dev='vda' bus='virtio'/>
              <serial>WEB01</serial>
            </disk>
            <disk type='network' device='disk'>
              <driver name='qemu' type='raw' cache='none'/>
              <source protocol='rbd' name='pool/web01-data'/>
              <target dev='sda' bus='scsi'/>
              <readonly/>
            </disk>
            <disk type='file' device='cdrom'><driver name='qemu'/><target dev='sdb' bus='sata'/><readonly/></disk>
            <controller type='scsi' index='0' model='virtio-scsi'/>
            <interface type='bridge'>
              <mac address='52:54:00:12:34:56'/>
              <source bridge='vmbr0'/>
              <model type='virtio'/>
              <address type='pci' domain='0x0000' bus='0x01' slot='0x00' function='0x0'/>
            </interface>
            <graphics type='vnc' port='5900' autoport='yes'/>
            <video><model type='virtio' heads='1' primary='yes'/></video>
            <memballoon model='virtio'/>
          </devices>
        </domain>
        """;

    [Fact]
    public void A_domain_of_libvirt_tells_all_that_a_later_start_needs()
    {
        var found = DomainReader.Read(Web);

        Assert.Equal(("web01", false, null), (found.Name, found.HasId, found.Obstacle));
        Assert.Equal(["graphics", "the host's cache of its disks"], found.Losses);
        var guest = found.Definition;
        Assert.Equal((Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e4711"), 2048, 2), (guest.Uuid, guest.MemoryMib, guest.Cpus));
        Assert.Equal(
            [
                new DiskDefinition("", "/mnt/vm/web01.qcow2") { Format = DiskFormat.Qcow2, Bus = DiskBus.Virtio, Options = "discard=unmap,serial=WEB01" },
                new DiskDefinition("", "rbd:pool/web01-data") { Bus = DiskBus.Scsi, Options = "readonly=on" },
            ],
            guest.Disks);
        Assert.Equal(
            new GuestHardware { Nics = [new NicDefinition("vmbr0", "52:54:00:12:34:56")], Machine = "pc-q35-7.2", Cpu = "host", Sockets = 1, Display = "virtio-vga", HasLocalTime = true },
            guest.Hardware);
        Assert.All(guest.Disks, disk => Assert.Null(DeviceOptions.DiskProblem(disk.Options)));
    }

    [Theory]
    [InlineData("<hostdev mode='subsystem' type='pci'/>", "has a device of this host")]
    [InlineData("<disk type='file'><source file='/mnt/vm/data.raw'/><shareable/></disk>", "has a disk that it shares with other guests")]
    [InlineData("<tpm model='tpm-crb'/>", "has a TPM, whose keys lie on this host")]
    [InlineData("<interface type='direct'><mac address='52:54:00:12:34:57'/><source dev='eno1'/></interface>", "has a network card of the type direct")]
    public void What_no_other_node_could_give_it_keeps_a_domain_from_being_taken_over(string device, string reason) =>
        Assert.Contains(reason, DomainReader.Read(Web.Replace("</devices>", device + "</devices>", StringComparison.Ordinal)).Obstacle, StringComparison.Ordinal);

    [Fact]
    public void A_domain_that_is_named_like_a_resource_is_that_resource()
    {
        var found = DomainReader.Read(Web.Replace("<name>web01", "<name>vm-300", StringComparison.Ordinal));

        Assert.Equal((true, ResourceId.Vm(300)), (found.HasId, found.Definition.Id));
    }

    [Theory]
    [InlineData("vm-100", 4096, 4, "-id", "100", "-name", "web,debug-threads=on", "-smp", "4,sockets=1,cores=4,maxcpus=4", "-m", "4096", "-drive", "file=/mnt/vm/100.raw,if=none,id=drive-scsi0")]
    [InlineData("vm-100", 2048, 1, "-name", "guest=vm-100,debug-threads=on", "-m", "size=2G,slots=4,maxmem=8G", "-blockdev", "{\"driver\":\"file\",\"filename\":\"/mnt/vm/100.raw\"}")]
    public void The_command_line_of_QEMU_tells_a_part(string id, int memoryMib, int cpus, params string[] arguments)
    {
        var found = ForeignProcesses.Read(["/usr/bin/kvm", .. arguments, ""], ["/mnt/vm/100.raw", "/dev/net/tun", "/var/log/web.log"])!;

        Assert.Equal((true, true, id), (found.IsPartial, found.HasId, VmDefinition.NameOf(found.Definition.Id)));
        Assert.Equal((memoryMib, cpus), (found.Definition.MemoryMib, found.Definition.Cpus));
        Assert.Equal("/mnt/vm/100.raw", Assert.Single(found.Definition.Disks).Path);
    }

    [Fact]
    public void QEMU_that_is_only_asked_what_it_can_do_is_no_guest() =>
        Assert.Null(ForeignProcesses.Read(["qemu-system-x86_64", "-S", "-machine", "none,accel=kvm:tcg", "-qmp", "unix:/run/x", ""], []));
}
