using AkkaHa.Cli.Commands.Doctor;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Cli.Tests.Commands.Doctor;

public sealed class PanicCheckTests
{
    [Theory]
    [InlineData(true, false, true, 100, "without a grace period", false)]
    [InlineData(true, false, true, null, "without a grace period", false)]
    [InlineData(false, false, true, null, "waits 15 s.*modprobe ipmi_si", true)]
    [InlineData(true, false, true, 0, "waits 15 s.*ipmitool sel clear", true)]
    [InlineData(true, true, true, 100, "waits 15 s.*wait-for-crash-dump", false)]
    [InlineData(true, true, false, 100, "waits 15 s.*crash_kexec_post_notifiers=1", true)]
    public void Doctor_names_what_prevents_a_shorter_grace_period_after_a_panic(
        bool isLogged, bool hasCrashKernel, bool waitsForDump, int? freeRecords, string expected, bool isOpen)
    {
        var kernel = new KernelPanic(isLogged, hasCrashKernel, LogsBeforeCrashKernel: false);

        var finding = PanicCheck.Judge(kernel, waitsForDump, freeRecords, TimeSpan.FromSeconds(15));

        Assert.Matches(expected, finding.Text);
        Assert.Equal(isOpen, finding.IsOpen);
    }
}
