using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Tests.Linux.Host;

[Trait("Tier", "Quick")]
public sealed class KernelLogTests
{
    private const string Log =
        "<3>[ 4392.722744] Memory cgroup out of memory: Killed process 31989 (qemu-system-x86) total-vm:1311828kB\n";

    [Theory]
    [InlineData(31989, true)]
    [InlineData(3198, false)]
    public void Only_the_killed_process_is_a_victim_of_the_OOM_killer(int process, bool isVictim) =>
        Assert.Equal(isVictim, KernelLog.ShowsOomKill(Log, process));
}
