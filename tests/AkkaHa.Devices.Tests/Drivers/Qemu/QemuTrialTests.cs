using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Tests.Drivers.Qemu;

[Requires("qemu-system-x86_64")]
public sealed class QemuTrialTests
{
    private static readonly QemuSettings _settings = new(Real.Pve1, "/run") { Sandbox = true, User = "auto" };

    [Fact]
    public async Task A_trial_passes_only_with_a_QEMU_that_starts()
    {
        Task<string?> RunAsync(QemuSettings settings) => new QemuTrial(settings, Real.Tools).RunAsync(default);

        Assert.Null(await RunAsync(_settings));
        Assert.Contains("nothing", await RunAsync(_settings with { Accelerator = "nothing" }));
        Assert.Contains("qemu-system-none", await RunAsync(_settings with { Program = "qemu-system-none" }));
    }

    [Fact]
    public async Task A_disk_that_QEMU_may_only_read_is_a_doubt_unless_the_guest_only_reads_it()
    {
        // Not even root may write to it.
        var disk = new VmDisk("/proc/sys/kernel/ostype");
        var check = new QemuCheck(_settings, Real.Tools, Real.Time);
        var guest = new VmDefinition(ResourceId.Vm(1), Guid.Empty, [disk]);

        var (missing, doubts) = await check.ProblemsAsync(guest);
        var reader = await check.ProblemsAsync(guest with { Disks = [disk with { Options = "readonly=on" }] });

        Assert.Empty(missing);
        Assert.Contains("closed to QEMU's user", Assert.Single(doubts));
        Assert.Empty(reader.Doubts);
    }
}
