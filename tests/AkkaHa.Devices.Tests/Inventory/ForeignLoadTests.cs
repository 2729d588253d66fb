using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Tests.Inventory;

[Trait("Tier", "Quick")]
public sealed class ForeignLoadTests
{
    [Theory]
    [InlineData("-m size=921600k -smp 2,sockets=2", 900, 2)]
    [InlineData("-m 900 -object {\"qom-type\":\"memory-backend-ram\",\"id\":\"pc.ram\",\"size\":943718400}", 900, 1)]
    [InlineData(
        "-m size=1024,slots=255,maxmem=4194304M -object memory-backend-ram,id=ram-node0,size=1024M "
            + "-object memory-backend-ram,id=mem-dimm0,size=512M",
        1536,
        1)]
    public void An_unmanaged_guest_has_the_size_of_its_command_line(string arguments, int memoryMib, int cpus)
    {
        var load = ForeignProcesses.LoadOf(new CommandLine(["kvm", .. arguments.Split(' ')]));

        Assert.Equal((memoryMib, cpus), (load.MemoryMib, load.Cpus));
    }

    [Theory]
    [InlineData("--version", false)]
    [InlineData("-spice port=0 -version", false)]
    [InlineData("-M help", false)]
    [InlineData("-device help", false)]
    [InlineData("-cpu ?", false)]
    [InlineData("-name help -M pc", true)]
    public void A_query_of_QEMU_is_no_guest(string arguments, bool isGuest) =>
        Assert.Equal(isGuest, ForeignProcesses.Read(new(["kvm", .. arguments.Split(' ')]), []) is not null);

    [Fact]
    public void A_trial_is_no_guest() =>
        Assert.Null(ForeignProcesses.Read(new(["kvm", "-name", $"guest={Platforms.TrialName}-pve1,debug=on"]), []));
}
