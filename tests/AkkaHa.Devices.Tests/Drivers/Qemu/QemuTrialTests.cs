using AkkaHa.Devices.Drivers.Qemu;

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
}
