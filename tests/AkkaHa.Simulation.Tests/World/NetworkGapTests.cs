using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>A host with the default settings loses its cables, and gets them back.</summary>
public sealed class NetworkGapTests
{
    private const double Tolerance = 35;

    [SimulatedTheory]
    [InlineData(Fencing.Watchdogs, true)]
    [InlineData(Fencing.Watchdogs, false)]
    [InlineData(Fencing.Bmcs, true)]
    [InlineData(Fencing.Both, true)]
    public void Any_host_that_returns_within_the_tolerance_keeps_its_guests(Fencing fencing, bool hasStorage)
    {
        var cluster = new FreezeCluster(fencing, RunPlan.DefaultTolerance, hasStorage);

        foreach (var host in cluster.All)
        {
            Gap(cluster, Tolerance - 0.5, host);
            cluster.AssertWhole();
        }
    }

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_guest_that_cannot_be_held_outlives_the_tolerance(bool hasStorage)
    {
        var cluster = WithUnholdableGuest(hasStorage);

        Gap(cluster, Tolerance - 0.5, cluster.Home);
        Gap(cluster, Tolerance - 0.5, cluster.All);

        cluster.AssertWhole();
    }

    [SimulatedFact]
    public void Only_the_host_of_such_a_guest_fails_over_later_and_its_verdict_says_so()
    {
        var cluster = WithUnholdableGuest(hasStorage: true);
        var reply = Assert.IsType<ProtectionReply>(cluster.Ask(cluster.Second, new ProtectionQuery()));
        var later = reply.Guests
            .Where(guest => guest.Answers.Any(a => a.Text.Contains("32 s later", StringComparison.Ordinal)));
        Assert.Equal([OneGuestCluster.Vm], later.Select(guest => guest.Id));

        cluster.Unplug(cluster.Home);

        Assert.InRange(cluster.Failover(), 66, 71);
        Assert.Null(cluster.World.Oracles.Violation);
    }

    [SimulatedFact]
    public void A_guest_in_a_migration_outlives_the_tolerance_and_the_bound_is_short_again_afterwards()
    {
        var cluster = new FreezeCluster(Fencing.Watchdogs, RunPlan.DefaultTolerance);
        var source = cluster.Home.Guests[OneGuestCluster.Vm];
        var move = new MoveResource(OneGuestCluster.Vm, cluster.Second.Name, MoveKind.Migrate, "a test");
        Assert.IsType<CommandAccepted>(cluster.Ask(cluster.Home, new Submit(move)));
        Assert.True(cluster.World.RunUntil(() => source.Stage == MigrationStage.Copying, TimeSpan.FromSeconds(10)));
        source.IsCopyStalled = true;
        cluster.Run(3);

        Gap(cluster, Tolerance - 0.5, cluster.All);

        cluster.AssertWhole();
        source.IsCopyStalled = false;
        cluster.Run(15);
        Assert.Null(cluster.World.Oracles.State.Resources[OneGuestCluster.Vm].Migration);
        Assert.Equal(TimeSpan.Zero, cluster.HomeRecord.Freeze!.Overrun);
    }

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_dead_host_with_only_a_watchdog_fails_over_right_after_the_tolerance(bool hasStorage)
    {
        var cluster = new FreezeCluster(Fencing.Watchdogs, RunPlan.DefaultTolerance, hasStorage);
        cluster.Run(60);

        cluster.Home.CutMains();

        // The simulated guest needs up to 0.9 s to start.
        Assert.InRange(cluster.Failover(), Tolerance, Tolerance + 2.9);
    }

    [SimulatedFact]
    public void A_host_whose_watchdog_resets_late_is_not_denied_before_that_can_help()
    {
        var cluster = new FreezeCluster(Fencing.Watchdogs, $"{RunPlan.DefaultTolerance}, watchdog.timeout = 23s");

        Gap(cluster, 55, cluster.Home);

        cluster.AssertWhole();
    }

    [SimulatedFact]
    public void The_time_without_quorum_does_not_count_as_silence()
    {
        var cluster = new FreezeCluster(Fencing.Bmcs, RunPlan.DefaultTolerance);
        cluster.CutOff(cluster.All);
        cluster.Run(4);
        cluster.Reconnect(cluster.Second, cluster.Third);

        cluster.Run(Tolerance - 2);
        cluster.Reconnect(cluster.Home);
        cluster.Run(60);

        cluster.AssertWhole();
    }

    [SimulatedTheory]
    [InlineData(Fencing.Watchdogs, true, true)]
    [InlineData(Fencing.Watchdogs, true, false)]
    [InlineData(Fencing.Watchdogs, false, true)]
    [InlineData(Fencing.Both, true, true)]
    public void A_guest_that_HA_does_not_manage_is_left_alone(Fencing fencing, bool isRemoved, bool losesStorage)
    {
        var cluster = new FreezeCluster(fencing, RunPlan.DefaultTolerance);
        Submit(cluster, isRemoved ? new RemoveResource(OneGuestCluster.Vm) : Request(RequestedState.Ignored));

        Action<Machine[]> cut = losesStorage ? cluster.Unplug : cluster.CutOff;
        cut([cluster.Home]);
        cluster.Run(120);
        Assert.True(cluster.Home.Guests[OneGuestCluster.Vm].Executes);
        cluster.PlugIn(cluster.Home);
        cluster.Run(30);

        cluster.AssertWhole();
    }

    [SimulatedTheory]
    [InlineData(1)]
    [InlineData(36.5)]
    [InlineData(60)]
    public void Such_a_guest_does_not_run_twice_if_it_is_managed_again_while_its_host_is_away(double after)
    {
        var cluster = new FreezeCluster(Fencing.Watchdogs, RunPlan.DefaultTolerance);
        Submit(cluster, Request(RequestedState.Ignored));
        cluster.Unplug(cluster.Home);
        cluster.Run(after);

        while (cluster.Ask(cluster.Second, new Submit(Request(RequestedState.Started))) is not CommandAccepted)
            cluster.Run(1);
        cluster.Run(120);
        cluster.PlugIn(cluster.Home);
        cluster.Run(30);

        cluster.AssertWhole();
        Assert.Equal(ActualState.Started, cluster.World.Oracles.State.Resources[OneGuestCluster.Vm].Actual);
        Assert.Empty(cluster.HomeRecord.Freeze!.Spared);
    }

    private static SetRequested Request(RequestedState state) => new(OneGuestCluster.Vm, state);

    private static void Submit(FreezeCluster cluster, LogCommand command)
    {
        Assert.IsType<CommandAccepted>(cluster.Ask(cluster.Second, new Submit(command)));
        cluster.Run(5);
    }

    private static FreezeCluster WithUnholdableGuest(bool hasStorage) => new(
        Fencing.Watchdogs, RunPlan.DefaultTolerance, hasStorage,
        shape: world => world with { Unholdable = [OneGuestCluster.Vm] });

    private static void Gap(FreezeCluster cluster, double seconds, params Machine[] hosts)
    {
        cluster.Unplug(hosts);
        cluster.Run(seconds);
        cluster.PlugIn(hosts);
        cluster.Run(70.3);
    }
}
