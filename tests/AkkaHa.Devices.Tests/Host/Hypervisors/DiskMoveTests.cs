using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Tests.Host.Hypervisors;

public sealed class DiskMoveTests
{
    private static readonly GuestTraits Guest = new(ResourceId.Vm(100), Guid.Empty, ["/old/d"]);
    private static readonly string[] Closed = ["/old/d"];

    [Fact]
    public void A_guest_writes_the_file_that_its_disk_was_moved_to_last_and_not_the_target_of_a_backup()
    {
        var moved = DiskMove.None.Update(Closed, ["/new/d"], []);

        Assert.Equal(["/new/d"], moved.WrittenBy(Guest));
        Assert.Equal(["/new/d"], moved.Update(Closed, ["/new/d", "/backup/d"], []).WrittenBy(Guest));
        Assert.Equal(["/third/d"], moved.Update(Closed, ["/third/d"], []).WrittenBy(Guest));
    }

    [Fact]
    public void The_target_of_a_backup_is_no_disk_of_a_guest_that_was_moved_to_the_network() =>
        Assert.Empty(DiskMove.None.Update(Closed, [], [Call(1)]).Update(Closed, ["/backup/d"], [Call(1)]).WrittenBy(Guest));

    [Fact]
    public void A_disk_that_comes_back_from_the_network_is_followed_though_other_disks_stay_where_they_are() => Assert.Equal(
        ["/other/d", "/new/d"],
        DiskMove.None.Update(Closed, ["/other/d"], [Call(1), Call(2)]).Update(Closed, ["/other/d", "/new/d"], [Call(2)]).WrittenBy(Guest));

    [Fact]
    public void Every_new_file_counts_if_the_target_of_a_move_is_unknown() =>
        Assert.Equal(["/new/d"], DiskMove.None.Update(Closed, [], []).Update(Closed, ["/new/d"], []).WrittenBy(Guest));

    [Fact]
    public void A_port_still_counts_after_its_connection_closes() =>
        Assert.Equal([4711, 4712], DiskMove.None.Update(Closed, [], [Call(1, 4711)]).Update(Closed, [], [Call(2, 4712)]).Ports);

    private static TcpSocket Call(long inode, int port = 10809) => new("0100007F:C000", FormattableString.Invariant($"0100007F:{port:X4}"), State: 1, Unsent: 0, inode);
}
