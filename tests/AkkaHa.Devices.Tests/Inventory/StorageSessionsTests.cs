using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Tests.Inventory;

[Trait("Tier", "Quick")]
public sealed class StorageSessionsTests
{
    [Theory]
    [InlineData("rbd:vms//1", 6789, false, 60)]
    [InlineData("rbd:vms//1", 6803, false, 1)]
    [InlineData("rbd:vms//1", 3260, false, 60)]
    [InlineData("iscsi:iqn/1", 3260, false, 1)]
    [InlineData("iscsi:iqn/1", 6803, false, 60)]
    [InlineData("nbd:10809/1", 6803, false, 0)]
    [InlineData("nbd:10809/1", 6803, true, 60)]
    public void Only_a_server_that_may_have_the_disk_counts_and_only_a_client_that_asks_can_be_cut_off(
        string disk, int answeringPort, bool hasAsked, int seconds)
    {
        OwnConnection[] connections =
        [
            new(RemotePort: 9000, TimeSpan.FromSeconds(60), hasAsked),
            new(answeringPort, TimeSpan.FromSeconds(1), HasUnacknowledged: false),
        ];

        Assert.Equal(TimeSpan.FromSeconds(seconds), StorageSessions.Silence(new DiskIdentity(disk, []), connections));
    }
}
