using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Tests.Inventory;

/// <summary>What hypervisors report about unmanaged guests.</summary>
[Requires("qemu-system-x86_64")]
public sealed class FoundGuestTests
{
    [Theory]
    [InlineData("vm-100", 4096, 4, "-id", "100", "-name", "web,debug-threads=on", "-smp", "4,sockets=1,cores=4,maxcpus=4", "-m", "4096", "-drive", "file=/mnt/vm/100.raw,if=none,id=drive-scsi0")]
    [InlineData("vm-100", 2048, 1, "-name", "guest=vm-100,debug-threads=on", "-m", "size=2G,slots=4,maxmem=8G", "-blockdev", "{\"driver\":\"file\",\"filename\":\"/mnt/vm/100.raw\"}")]
    public void The_QEMU_command_line_yields_a_partial_definition(string id, int memoryMib, int cpus, params string[] arguments)
    {
        var found = ForeignProcesses.Read(new CommandLine(["/usr/bin/kvm", .. arguments, ""]), ["/mnt/vm/100.raw", "/dev/net/tun", "/var/log/web.log"])!;

        Assert.Equal((true, true, id), (found.IsPartial, found.HasId, VmDefinition.NameOf(found.Definition.Id)));
        Assert.Equal((memoryMib, cpus), (found.Definition.MemoryMib, found.Definition.Cpus));
        Assert.Equal("/mnt/vm/100.raw", Assert.Single(found.Definition.Disks).Path);
    }

    [Fact]
    public void A_QEMU_capability_probe_is_not_a_guest() =>
        Assert.Null(ForeignProcesses.Read(new CommandLine(["qemu-system-x86_64", "-S", "-machine", "none,accel=kvm:tcg", "-qmp", "unix:/run/x", ""]), []));
}
