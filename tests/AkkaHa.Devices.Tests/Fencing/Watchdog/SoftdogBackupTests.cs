using AkkaHa.Devices.Fencing.Watchdog;

namespace AkkaHa.Devices.Tests.Fencing.Watchdog;

[Requires("root", "/dev/fuse", "/usr/include/fuse3", "gcc")]
public sealed class SoftdogBackupTests
{
    [Fact]
    public async Task Softdog_is_fed_while_the_keepalive_of_a_BMC_blocks()
    {
        await using var bmc = await FuseWatchdog.StartAsync(identity: "IPMI");
        await using var softdog = await FuseWatchdog.StartAsync(identity: WatchdogDriver.Softdog.Identity);
        using var hardware = LinuxWatchdog.Open(bmc.Device, TimeSpan.FromSeconds(30));
        using var backup = new SoftdogBackup(LinuxWatchdog.Open(softdog.Device, TimeSpan.FromSeconds(30)), _ => { });
        using var stop = new CancellationTokenSource();
        var keepalives = new Keepalives(hardware, _ => { });
        backup.FeedWhile(() => keepalives.IsSending, TimeSpan.FromMilliseconds(20), stop.Token);
        var marker = bmc.Folder.Write("mnt.blocks", "");

        var sending = Task.Run(keepalives.Send);

        await softdog.FedAsync(times: 3);
        File.Delete(marker);
        await sending;
        Assert.False(keepalives.IsSending);
        await stop.CancelAsync();
        backup.Disarm();
        await softdog.DisarmedAsync();
    }
}
