using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Drills;

/// <summary>
/// Evacuating a node for a drill may take minutes. If a guest that is not part of the drill remains there, the drill
/// ends before the fault.
/// </summary>
public class DrillBystanderTests
{
    private static readonly ResourceDefinition _canary = Cluster.Definition(9) with { IsCanary = true };

    [Theory]
    [InlineData("nothing", false, true)]
    [InlineData("ignored", false, false)]
    [InlineData("stranger", false, false)]
    [InlineData("ignored", true, true)]
    public void A_fault_on_a_node_with_a_remaining_guest_requires_force(string meanwhile, bool isForced, bool isStruck)
    {
        var cluster = new Cluster(3) { MigratesLive = true };
        cluster.Change(state => state.Nodes.Values.Aggregate(state, (next, node) => next.With(node with { MigratesLive = true })));
        cluster.Add(1, on: 2).Add(9, _canary, on: 2).Run();
        cluster.Submit(new BeginDrill(DrillKind.PowerOff, Cluster.Node(2)) { IsForced = isForced });
        cluster.Canaries = CanaryDuties.Count(cluster.State.OpenDrill!, 0, "");

        if (meanwhile == "ignored")
            cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Ignored));
        if (meanwhile == "stranger")
            cluster.Foreign[Cluster.Node(2)] = new ForeignLoad(1, 0, 0);
        cluster.Run();

        var drill = cluster.State.Drills[^1];
        Assert.Equal(isStruck, drill.StruckAt is not null);
        Assert.Equal(!isStruck, drill.Interrupted?.Contains("would go down there", StringComparison.Ordinal) == true);
    }

    [Fact]
    public void The_fault_waits_for_a_scan_that_would_show_a_guest_started_just_before_the_drill()
    {
        var cluster = new Cluster(3);
        cluster.Add(1, on: 2).Run();
        cluster.Submit(new BeginDrill(DrillKind.PowerOff, Cluster.Node(2)) { RisksAll = true });
        var began = cluster.State.OpenDrill!.Index;

        cluster.Amend = report => report.AsOf >= began ? report with { Foreign = new ForeignLoad(1, 0, 0) } : report;
        cluster.Run();

        Assert.Null(cluster.State.Drills[^1].StruckAt);
        Assert.StartsWith("An unmanaged guest", cluster.State.Drills[^1].Interrupted, StringComparison.Ordinal);
    }

    [Fact]
    public void The_fault_waits_until_the_source_process_of_a_migrated_guest_has_exited()
    {
        var cluster = new Cluster(3) { MigratesLive = true };
        cluster.Change(state => state.Nodes.Values.Aggregate(state, (next, node) => next.With(node with { MigratesLive = true })));
        cluster.Add(1, on: 2).Add(9, _canary, on: 2).Run();
        cluster.Submit(new BeginDrill(DrillKind.PowerOff, Cluster.Node(2)));
        cluster.Canaries = CanaryDuties.Count(cluster.State.OpenDrill!, 0, "");
        cluster.KeepSending(1, node: 2);

        Assert.NotEqual("pve2", cluster.Run().Where(1));
        Assert.True(cluster.State.OpenDrill is { Phase: DrillPhase.Preparing, Interrupted: null });

        cluster.Amend = report => report;
        Assert.True(cluster.Run().State.Drills[^1] is { StruckAt: not null, Interrupted: null });
    }

    [Theory]
    [InlineData("same", null)]
    [InlineData("other", "vm:1 would stay down (no other node can run it; pve1: its /base is")]
    [InlineData(null, "vm:1 would stay down (no other node can run it; pve1: it has not yet compared")]
    public void The_fault_waits_until_another_node_has_compared_the_disks_of_a_new_guest(string? found, string? ending)
    {
        var cluster = new Cluster(3);
        cluster.Add(1, on: 2).Run();
        ReportOnOthers(null);
        cluster.Submit(new BeginDrill(DrillKind.PowerOff, Cluster.Node(2)) { RisksAll = true });
        Assert.True(cluster.Run().State.OpenDrill is { Phase: DrillPhase.Preparing, Interrupted: null });

        cluster.Clock += TimeSpan.FromSeconds(found is null ? 61 : 3);
        ReportOnOthers(found);

        var drill = cluster.State.Drills[^1];
        Assert.Equal(ending is null, drill.StruckAt is not null);
        Assert.Equal(ending, drill.Interrupted?[..(ending?.Length ?? 0)]);

        void ReportOnOthers(string? value)
        {
            cluster.Amend = report => (report.Session.Node == Cluster.Node(2) ? "same" : value) is { } hash
                ? report with
                {
                    Disks = report.Disks.Add(Cluster.Vm(1), new([new("/base", FingerprintKind.BackingFile, hash)])),
                }
                : report;
            cluster.Run();
        }
    }

    [Theory]
    [InlineData(25, false)]
    [InlineData(121, true)]
    public void A_guest_added_during_a_storage_drill_is_killed_only_for_an_outage_that_outlasts_the_injected_one(int seconds, bool isKilled)
    {
        var cluster = new Cluster(2);
        cluster.Storages(1, ("nfs", true));
        cluster.Storages(2, ("nfs", true));
        cluster.Add(1, on: 2).Run();
        cluster.Submit(new BeginDrill(DrillKind.Storage, Cluster.Node(2)) { IsForced = true, RisksAll = true });
        var drill = cluster.State.OpenDrill! with { RisksAll = false, Phase = DrillPhase.Struck, StruckAt = cluster.Clock };

        cluster.Clock += TimeSpan.FromSeconds(seconds);
        cluster.See(2, "nfs", new StorageSight(IsUp: false, HasFailed: true));

        Assert.Equal(isKilled, StorageFailures.Decide(cluster.State with { Drills = [drill] }, cluster.Seen(), cluster.Settings).Any());
    }
}
