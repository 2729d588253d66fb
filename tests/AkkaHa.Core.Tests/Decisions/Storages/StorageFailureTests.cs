using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Storages;

public sealed class StorageFailureTests
{
    private static readonly StorageSight Up = new(IsUp: true);
    private static readonly StorageSight Down = new(IsUp: false);
    private static readonly StorageSight Failed = new(IsUp: false, HasFailed: true);

    [Fact]
    public void A_guest_whose_node_loses_its_storage_fails_over_and_the_other_guests_keep_running()
    {
        var cluster = Nodes(3);
        cluster.Add(1, on: 1).Add(2, On(2, "rbd"), on: 1).Run();
        cluster.See(1, "nfs", Failed);
        cluster.Run();

        Assert.NotEqual("pve1", cluster.Where(1));
        Assert.NotNull(cluster.Where(1));
        Assert.Equal("pve1", cluster.Where(2));
        Assert.Null(cluster[1].LostStorage);
        Assert.Null(cluster[1].Reason);
    }

    [Fact]
    public void A_short_outage_keeps_new_guests_away_and_moves_none()
    {
        var cluster = Nodes(2);
        cluster.Add(1, on: 1).Run();
        cluster.See(1, "nfs", Down);
        cluster.Add(2, on: 1).Run();

        Assert.Equal("pve1", cluster.Where(1));
        Assert.Equal("pve2", cluster.Where(2));
    }

    [Fact]
    public void Failing_owner_records_are_a_problem_that_keeps_new_guests_away_and_moves_none()
    {
        var cluster = Nodes(2);
        cluster.Add(1, on: 1).Run();
        cluster.See(1, "nfs", Down with { RecordsFail = true });
        cluster.Add(2, on: 1).Run();

        Assert.Equal(("pve1", "pve2"), (cluster.Where(1), cluster.Where(2)));
        Assert.StartsWith(
            "pve1 cannot keep owner records for storage nfs",
            Assert.Single(StorageFailures.Problems(cluster.State, cluster.Seen()).Texts()));
    }

    [Fact]
    public void A_guest_that_hangs_with_its_storage_is_killed_and_not_asked_to_shut_down()
    {
        var cluster = Nodes(2);
        cluster.Add(1, on: 1).Run();
        cluster.See(1, "nfs", Failed);

        cluster.Give(Assert.IsType<LeaveStorage>(Assert.Single(Manager.Decide(cluster.State, cluster.Seen(), ManagerSettings.Default))));

        var stop = Assert.IsType<Order.Stop>(Assert.Single(Orders.Outstanding(cluster.State, cluster.Seen())));
        Assert.Equal(TimeSpan.Zero, stop.Within);
        Assert.Equal(Cluster.Node(1), stop.Session.Node);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_operators_hard_stop_is_left_to_the_platform_unless_the_storage_has_failed(bool hasFailed)
    {
        var cluster = Nodes(2);
        cluster.Add(1, on: 1).Run();
        if (hasFailed)
            cluster.See(1, "nfs", Failed);
        DecideOnce();

        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Stopped) { StopWithin = TimeSpan.Zero });
        DecideOnce();

        var stop = Assert.IsType<Order.Stop>(Assert.Single(Orders.Outstanding(cluster.State, cluster.Seen())));
        Assert.Equal((TimeSpan.Zero, !hasFailed), (stop.Within, stop.IsPowerOff));

        void DecideOnce()
        {
            foreach (var command in Manager.Decide(cluster.State, cluster.Seen(), ManagerSettings.Default))
                cluster.Give(command);
        }
    }

    [Fact]
    public void A_storage_that_answers_before_the_order_arrives_is_no_reason_for_a_kill()
    {
        var cluster = Nodes(2);
        cluster.Give(new RaiseFeatureLevel(FeatureLevel.Current));
        cluster.Add(1, on: 1).Run();
        cluster.See(1, "nfs", Failed);
        cluster.Give(Assert.Single(Manager.Decide(cluster.State, cluster.Seen(), ManagerSettings.Default)));
        var stop = Assert.IsType<Order.Stop>(Assert.Single(Orders.Outstanding(cluster.State, cluster.Seen())));
        var report = cluster.Seen().Reports[Cluster.Node(1)];
        var guest = report.Of(stop.Id)!;
        Assert.Same(stop, stop.Rechecked(guest, report.Storages));

        var storages = report.Storages.SetItem("nfs", Down);
        Assert.IsType<Order.Attest>(stop.Rechecked(guest, storages));

        var guests = report.Guests.SetItem(stop.Id, guest with { Token = stop.Token });
        var answer = report with { Storages = storages, Guests = guests };
        var seen = cluster.Seen() with { Reports = cluster.Seen().Reports.SetItem(Cluster.Node(1), answer) };
        cluster.Give(Assert.IsType<WithdrawStop>(
            Assert.Single(Manager.Decide(cluster.State, seen, ManagerSettings.Default))));
        Assert.Equal((ActualState.Started, null), (cluster[1].Actual, cluster[1].LostStorage));
    }

    [Fact]
    public void A_guest_waits_in_place_if_no_node_reaches_its_storage()
    {
        var cluster = Nodes(2);
        cluster.Add(1, on: 1).Run();
        cluster.See(1, "nfs", Failed);
        cluster.See(2, "nfs", Down);
        cluster.Run();

        Assert.Equal("pve1", cluster.Where(1));
        Assert.Equal(["vm:1 remains on pve1, which cannot access storage nfs: no other node can run it now"],
            StorageFailures.Problems(cluster.State, cluster.Seen()).Texts());

        cluster.See(2, "nfs", Up);
        cluster.Run();
        Assert.Equal("pve2", cluster.Where(1));
    }

    [Fact]
    public void A_guest_that_is_to_be_stopped_waits_for_an_operator_and_starts_where_the_storage_is_reached()
    {
        var cluster = Nodes(2);
        cluster.Add(1, Cluster.Definition(1) with { OnStorageFailure = StorageFailurePolicy.Stop }, on: 1).Run();
        cluster.See(1, "nfs", Failed);
        cluster.Run();

        Assert.Equal(ActualState.Error, cluster[1].Actual);
        Assert.Contains("lost access to storage nfs", cluster[1].Reason, StringComparison.Ordinal);
        Assert.Empty(cluster[1].MayRun);
        Assert.Null(cluster[1].RetryAt);

        cluster.Give(new ClearError(Cluster.Vm(1)));
        Assert.Equal("pve2", cluster.Run().Where(1));
    }

    [Theory]
    [InlineData(false, "nfs", ActualState.Error)]
    [InlineData(false, "rbd", ActualState.Started)]
    [InlineData(true, "nfs", ActualState.Started)]
    [InlineData(true, "rbd", ActualState.Error)]
    internal void A_guest_that_was_given_another_disk_depends_on_the_storage_that_it_really_writes(bool isMovedLive, string failed, ActualState expected)
    {
        var cluster = Nodes(2);
        cluster.Add(1, On(1, "nfs") with { OnStorageFailure = StorageFailurePolicy.Stop }, on: 1).Run();
        cluster.Give(new SetResource(On(1, "rbd") with { OnStorageFailure = StorageFailurePolicy.Stop }));
        if (isMovedLive)
            cluster.MoveDisk(1, 1);

        cluster.See(1, failed, Failed);

        Assert.Equal(expected, cluster.Run()[1].Actual);
    }

    [Fact]
    public void A_storage_loss_on_a_node_without_guests_is_reported()
    {
        var cluster = Nodes(2);
        cluster.Add(1, on: 1).Run();
        cluster.See(2, "nfs", Down);
        Assert.Empty(StorageFailures.Problems(cluster.State, cluster.Seen()));

        cluster.See(2, "nfs", Failed);

        Assert.StartsWith("pve2 cannot access storage nfs",
            Assert.Single(StorageFailures.Problems(cluster.State, cluster.Seen()).Texts()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_guest_whose_policy_is_to_leave_it_alone_is_only_reported()
    {
        var cluster = Nodes(2);
        cluster.Add(1, Cluster.Definition(1) with { OnStorageFailure = StorageFailurePolicy.Nothing }, on: 1).Run();
        cluster.See(1, "nfs", Failed);
        cluster.Run();

        Assert.Equal("pve1", cluster.Where(1));
        Assert.Contains("its on-storage-failure is nothing",
            Assert.Single(StorageFailures.Problems(cluster.State, cluster.Seen()).Texts()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_guest_that_is_leaving_a_failed_storage_still_starts_elsewhere_if_its_node_dies()
    {
        var cluster = Nodes(3);
        cluster.Add(1, on: 1).Run();
        cluster.See(1, "nfs", Failed);
        cluster.Give(Manager.Decide(cluster.State, cluster.Seen(), ManagerSettings.Default)[0]);
        cluster.Kill(1);
        cluster.Run();

        Assert.NotNull(cluster.Where(1));
        Assert.Null(cluster[1].LostStorage);
    }

    [Fact]
    public void A_disk_on_unshared_storage_is_refused_with_a_remedy()
    {
        var cluster = Nodes(2);
        cluster.See(1, "local", new StorageSight(IsUp: true, IsShared: false));
        string? Refusal(string storage) => Submissions.Refusal(
            cluster.State, new AddResource(On(1, storage), RequestedState.Started), cluster.Seen(), cluster.Manager);

        Assert.Null(Refusal("nfs"));
        Assert.Contains("is on storage local, which is not shared", Refusal("local"), StringComparison.Ordinal);
        Assert.Contains("Move the disk to a shared storage (nfs, rbd)", Refusal("local"), StringComparison.Ordinal);
        Assert.Contains("no node has a storage nsf; expected one of local, nfs, rbd", Refusal("nsf"), StringComparison.Ordinal);
    }

    private static Cluster Nodes(int count)
    {
        var cluster = new Cluster(count);
        for (var node = 1; node <= count; node++)
        {
            cluster.See(node, "nfs", Up);
            cluster.See(node, "rbd", Up);
        }

        return cluster;
    }

    private static ResourceDefinition On(int vm, string storage) => Cluster.Definition(vm) with { Disks = [new DiskDefinition(storage, $"/{vm}")] };
}
