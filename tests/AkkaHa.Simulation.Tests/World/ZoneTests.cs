using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>Zones a and b have two hosts each, and n5 is an arbiter.</summary>
public sealed class ZoneTests
{
    private static readonly NodeName _zone = new("a");

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_zone_recovers_as_planned_and_its_dead_devices_add_no_wait(bool hasManualTools)
    {
        var without = Recovery(Start(hasManualTools: hasManualTools, shape: w => w with { HasBmcs = false }));
        var with = Recovery(Start(hasManualTools: hasManualTools, shape: w => w with { HasPdus = true }));

        Assert.InRange(with.TotalSeconds, 10, without.TotalSeconds + 2);
    }

    [SimulatedFact]
    public void The_verdict_and_the_drill_know_that_an_arbiter_fails_with_its_zone()
    {
        var cluster = Start(arbiterZone: "a");

        var verdict = cluster.Ask<StatusReply>(StatusRequest.Instance).Resources[0].Verdict!;

        Assert.Equal(ProtectionState.Protected, verdict.State);
        Assert.Equal("no-quorum", verdict.Zone?.Objection?.Reason.Name);
        Assert.False(cluster.Ask<PlanReply>(new PlanRequest([_zone])).IsSurvived);
        var drill = new BeginDrill(DrillKind.PowerOff, _zone) { RisksAll = true, IsForced = true };
        Assert.Contains("without this zone the cluster would lose quorum", cluster.Refusal(drill));
    }

    [SimulatedTheory]
    [InlineData("a", "PowerOff", false)]
    [InlineData("b", "PowerOff", false)]
    [InlineData("a", "PowerOff", true)]
    [InlineData("a", "Partition", false)]
    [InlineData("b", "ServiceStop", false)]
    public void A_drill_takes_down_all_hosts_of_a_zone_and_brings_them_back(string zone, string kind, bool byWatchdog)
    {
        var cluster = Start(
            firstHost: zone == "a" ? 0 : 2,
            // A host that is back within the tolerance is never declared lost.
            shape: world => byWatchdog ? world with { BootTime = TimeSpan.FromSeconds(45) } : world);

        cluster.Commit(new BeginDrill(Enum.Parse<DrillKind>(kind), new(zone))
        {
            RisksAll = true,
            UsesWatchdog = byWatchdog,
            Rto = TimeSpan.FromSeconds(90),
        });

        cluster.Await(() => cluster.State.Drills is [{ IsOpen: false }], 400);
        var drill = cluster.State.Drills[0];
        Assert.True(drill.HasPassed, $"{drill.Interrupted} {string.Join("; ", drill.Issues)}");
        Assert.Equal(drill.Hosts, cluster.Log.OfType<LoseNode>().Select(loss => loss.Boot.Node).Order());
        Assert.Equal([drill.Index, drill.Index], cluster.State.Outages.Select(outage => outage.Drill));
        Assert.Equal(4, drill.Guests.Count(guest => guest.To is { } to && !drill.Hits(to)));
        Assert.All(cluster.State.Nodes.Values, node => Assert.True(node is { IsOnline: true, Losses.IsEmpty: true }));
    }

    [SimulatedTheory]
    [InlineData("n1", "n2")]
    [InlineData("n3", "n4")]
    public void When_the_link_between_zones_fails_the_side_with_the_storage_keeps_its_guests(string one, string two)
    {
        var cluster = Start();
        cluster.Add(2, ScriptedCluster.Vm(200));
        var faults = new FaultInjector(cluster.World);
        var kept = ResourceId.Vm(one == "n1" ? 200 : 100);

        foreach (var (near, far) in from a in new[] { "n1", "n2" } from b in new[] { "n3", "n4" } select (a, b))
            faults.Schedule(new(FaultKind.LinkCut, 0, 200, [near, far]));
        foreach (var node in new[] { one, two })
            faults.Schedule(new(FaultKind.StorageHangs, 0, 200, [node]));
        cluster.Run(150);

        Assert.Contains(kept.Number, cluster.Running);
        faults.Heal();
        cluster.Await(() => cluster.Running.Count == 5, 240);
    }

    private static TimeSpan Recovery(ScriptedCluster cluster)
    {
        var plan = cluster.Ask<PlanReply>(new PlanRequest([_zone]));
        Assert.True(plan.IsSurvived, string.Join("; ", plan.Resources.Select(guest => guest.Why)));
        var cutAt = cluster.World.Elapsed;

        new FaultInjector(cluster.World).Schedule(new(FaultKind.ZoneLoss, 0, 3600, ["n1", "n2"]));
        cluster.Run(1);
        cluster.Await(() => cluster.Running.Count == 4, 200);

        Assert.All(plan.Resources, planned => Assert.Equal(
            planned.Verdict.Target, cluster.State.Resources[planned.Verdict.Id].Owner?.Node));
        return cluster.World.Elapsed - cutAt;
    }

    private static ScriptedCluster Start(
        string arbiterZone = "c", int firstHost = 0, bool hasManualTools = false,
        Func<WorldSettings, WorldSettings>? shape = null)
    {
        var cluster = new ScriptedCluster(hasManualTools, shape: world => (shape?.Invoke(world) ?? world) with
        {
            Nodes = [.. Enumerable.Range(1, 5).Select(n => new NodeName($"n{n}"))],
            Arbiters = [new("n5")],
            Zones = ["a", "a", "b", "b", arbiterZone],
            HasStorage = true,
            BaseConfiguration = "",
            NodeConfiguration = "watchdog.device = simulated",
        });
        for (var vm = 0; vm < 4; vm++)
            cluster.Add(firstHost + (vm % 2), ScriptedCluster.Vm(100 + vm));
        cluster.Run(20);
        return cluster;
    }
}
