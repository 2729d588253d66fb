using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Qmp;
using AkkaHa.Devices.Tests.Drivers.Qemu;

namespace AkkaHa.Devices.Tests.Fencing.Hold;

[Requires("root", "/dev/fuse", "/usr/include/fuse3", "gcc", "qemu-system-x86_64")]
[Collection(SlowFirstOrderer.Slow + nameof(QemuHoldTests))]
public sealed class QemuHoldTests : HoldContract
{
    private protected override IHypervisor Make(string runDirectory) =>
        new QemuHypervisor(QemuHypervisorTests.Settings(runDirectory, "pve1"), Real.Tools, Real.Time);

    private protected override async Task PauseByHandAsync(string runDirectory, Guid uuid)
    {
        using var qmp = await QmpClient.ConnectAsync($"{runDirectory}/vm-131.ops", Real.Patience, Real.Time, _ => { });
        await qmp.ExecuteAsync("stop", null, Real.Patience);
    }
}
