using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Maintenance;

public sealed class RollingTests
{
    private static readonly BeginRolling Request = new([Cluster.Node(1), Cluster.Node(2)], "", Reboots: true);

    [Theory]
    [InlineData(2, true, "would lose quorum")]
    [InlineData(3, false, "--allow-downtime")]
    public void An_unsafe_run_is_refused(int nodes, bool isLive, string expected)
    {
        var cluster = BalancerTests.Crowded(nodes, 1, isLive);

        Assert.Contains(expected, cluster.Refusal(Request), StringComparison.Ordinal);
    }

    [Fact]
    public void Guests_return_once_the_rebooted_node_has_its_storage()
    {
        var cluster = BalancerTests.Crowded(3, 1);
        cluster.Give(Request);
        Assert.Equal("pve1 to reboot and rejoin", Advance(cluster));

        cluster.PowerOn(Cluster.Node(1));
        cluster.Storages(1, ("nfs", false));
        Assert.Equal(("nfs to be available on pve1", "pve2"), (Advance(cluster), cluster.Where(1)));

        cluster.Storages(1, ("nfs", true));
        Assert.Equal(("pve2 to reboot and rejoin", "pve1"), (Advance(cluster), cluster.Where(1)));

        Advance(cluster, Request.Timeout);
        Assert.StartsWith("timed out", cluster.State.Rolling!.Problem, StringComparison.Ordinal);
        Assert.True(cluster.State.Nodes[Cluster.Node(2)].Maintenance);
    }

    [Fact]
    public void A_run_waits_for_a_backup_and_names_it()
    {
        var cluster = BalancerTests.Crowded(3, 1);
        cluster.Operate(1, node: 1, new(OperationKind.Backup, "a backup"));
        cluster.Give(Request);

        Assert.Equal(("vm:1 to leave pve1; vm:1 waits for a backup", "pve1"), (Advance(cluster), cluster.Where(1)));
        Assert.Equal(0, cluster[1].FailedMoves);

        cluster.Operate(1, node: 1, null);
        Assert.Equal(("pve1 to reboot and rejoin", "pve2"), (Advance(cluster), cluster.Where(1)));
    }

    [Fact]
    public void A_late_reboot_order_spares_a_new_boot_and_a_node_with_guests()
    {
        var job = new HostJob(1, new(Cluster.Node(1), new("old")), RollingPhase.Rebooting, "", true);

        Assert.True(job.MayRunOn(job.Boot, []));
        Assert.False(job.MayRunOn(job.Boot with { Id = new("new") }, []));
        Assert.False(job.MayRunOn(job.Boot, [new(Cluster.Vm(1), Guid.Empty, GuestState.Running, Token.None)]));
    }

    private static string? Advance(Cluster cluster, TimeSpan elapsed = default)
    {
        while (cluster.Run().State.Rolling is { IsActive: true } run)
        {
            var decision = new RollingSteps(cluster.State, run, cluster.Seen(), cluster.Settings)
            {
                Result = new(HostJob.IdOf(run), null),
                Elapsed = elapsed,
            }.Decide();
            if (decision.Command is null)
                return decision.WaitsFor;
            cluster.Give(decision.Command);
        }

        return null;
    }
}
