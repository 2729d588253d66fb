using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Decisions.Protection;
using AkkaHa.Core.Decisions.Rules;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Decisions.Placement;

/// <summary>A cluster is given as one letter for each node, its zone.</summary>
public sealed class ZoneTests
{
    [Fact]
    public void A_strict_rule_separates_zones_and_says_why_its_guest_waits_for_one()
    {
        var cluster = Zoned("aaab").Add(1, on: 1).Add(2, on: 2).Run();
        cluster.Give(new PutAffinity(Apart(isStrict: true, 1, 2)));
        Assert.Contains("are both in zone a", Assert.Single(RuleProblems.Of(cluster.State)).Text);
        Assert.Equal(("pve1", "pve4"), (cluster.Run().Where(1), cluster.Where(2)));

        cluster.Kill(4);

        Assert.Null(cluster.Run().Where(2));
        Assert.Contains("pve2: its zone a hosts vm:1", cluster.Blocker(2)!.Text);
        cluster.PowerOn(Cluster.Node(4));
        Assert.Equal("pve4", cluster.Run().Where(2));
    }

    [Fact]
    public void A_soft_rule_gives_way_in_the_last_zone_and_still_separates_the_hosts()
    {
        var cluster = Zoned("aaab").Add(1, on: 1).Add(2, requested: RequestedState.Stopped);
        cluster.Add(3, on: 2).Add(4, on: 2).Add(5, on: 3).Add(6, on: 3).Add(7, on: 4).Add(8, on: 4).Add(9, on: 4).Run();
        cluster.Give(new PutAffinity(Apart(isStrict: false, 1, 2)));
        cluster.Give(new SetRequested(Cluster.Vm(2), RequestedState.Started));
        Assert.Equal("pve4", cluster.Run().Where(2));

        cluster.Kill(4);

        Assert.Equal("pve2", cluster.Run().Where(2));
    }

    [Fact]
    public void A_unit_stays_out_of_the_zone_that_one_member_must_avoid()
    {
        var cluster = Zoned("aab").Add(1, on: 1).Add(2, on: 2).Add(3, on: 2).Run();
        cluster.Give(new PutAffinity(Cluster.Rule("pair", AffinityKind.Together, true, 2, 3)));
        cluster.Give(new PutAffinity(Apart(isStrict: true, 1, 3)));

        Assert.Equal(["pve1", "pve3", "pve3"], Enumerable.Range(1, 3).Select(cluster.Run().Where));
    }

    [Theory]
    [InlineData("aabb", "too few zones")]
    [InlineData("---", "no node has a zone")]
    [InlineData("aab-", null)]
    public void A_rule_needs_a_zone_for_each_guest_and_a_node_without_one_counts(string zones, string? refusal)
    {
        var given = Zoned(zones).Add(1).Add(2).Add(3).Run().TryGive(new PutAffinity(Apart(isStrict: true, 1, 2, 3)));

        Assert.True(refusal is null ? given is null : given?.Contains(refusal) == true, given);
    }

    [Theory]
    [InlineData("aabbc", true, 1_000, null)]
    [InlineData("aabba", true, 1_000, "no-quorum")]
    [InlineData("aabbc", false, 1_000, "device-in-zone")]
    [InlineData("aabbc", true, 30_000, "no-room")]
    public void The_verdict_and_the_plan_judge_a_zone_apart_from_its_hosts(
        string zones, bool hasWatchdogs, int othersMib, string? reason)
    {
        var cluster = Zoned(zones).Add(1, Cluster.Definition(1, 40_000), on: 1);
        for (var node = 3; node <= 5; node++)
            cluster.Add(node, Cluster.Definition(node, othersMib), on: node);
        cluster.Run();
        if (hasWatchdogs)
            Arm(cluster);

        var verdict = cluster.Verdicts()[0];
        var plan = new Verdicts(cluster.State, cluster.Seen(), cluster.Manager).If([new("a")]);

        Assert.NotEqual(ProtectionState.Unprotected, verdict.State);
        Assert.Equal(reason, Certain(verdict.Zone!.Objection));
        Assert.Equal(reason, Certain(plan.Moves.Single(move => move.Verdict.Id == verdict.Id).Verdict.Objection));

        // This cluster has no times of reports.
        static string? Certain(Answer? objection) =>
            objection?.Reason is { State: ProtectionState.Unprotected } certain ? certain.Name : null;
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Admission_control_can_keep_room_for_a_zone(bool reservesZone)
    {
        var cluster = Zoned("aab").Add(1, Cluster.Definition(1, 40_000), on: 1).Run();
        cluster.Give(new SetOptions(AdmissionControl: true, ReservesZone: reservesZone));
        var add = new AddResource(Cluster.Definition(2, 40_000), RequestedState.Started) { Node = Cluster.Node(2) };

        var refusal = AdmissionControl.Refusal(cluster.State, [add], cluster.Seen(), cluster.Settings);

        Assert.Equal(reservesZone, refusal?.Contains("no failover target outside its zone") ?? false);
        Assert.Equal(reservesZone, refusal is not null);
    }

    [Fact]
    public void An_important_guest_keeps_its_room_until_the_watchdog_of_its_host_has_fired_too()
    {
        var cluster = Zoned("aabbc").Add(1, Cluster.Definition(1, 60_000), on: 1);
        cluster.Add(2, Cluster.Definition(2, 60_000) with { Priority = 5 }, on: 2);
        cluster.Add(3, Cluster.Definition(3, 60_000), on: 3).Add(4, Cluster.Definition(4, 60_000), on: 4).Run();
        Arm(cluster);
        foreach (var node in new[] { 1, 2 })
        {
            cluster.CutOff(node);
            var boot = cluster.State.Nodes[Cluster.Node(node)].Admitted!.Value;
            cluster.Give(new LoseNode(boot, "it is dead") { At = cluster.Clock, Since = cluster.Clock });
        }

        cluster.Clock += TimeSpan.FromSeconds(45);
        cluster.SwitchOff(1);
        cluster.Run();
        cluster.SwitchOff(2);

        Assert.Equal(("pve5", null), (cluster.Run().Where(2), cluster.Where(1)));
    }

    [Fact]
    public void Rolling_maintenance_goes_zone_by_zone_and_leaves_one_alone_while_another_lacks_a_host()
    {
        var cluster = Zoned("abcab");
        var all = RollingChecks.Complete(cluster.State, new([], "patch", Reboots: false), cluster.Seen());
        Assert.Equal([2, 5, 3, 4, 1], all.Nodes.Select(node => node.Value[^1] - '0'));

        cluster.Kill(4);

        Assert.Contains("pve4 in zone a is offline", cluster.Refusal(all with { Nodes = [Cluster.Node(2)] }));
        Assert.Null(cluster.Refusal(all with { Nodes = [Cluster.Node(1)] }));
    }

    [Theory]
    [InlineData("aabbc", null)]
    [InlineData("aabba", "Zone a holds 3 of 5 votes, so its loss stops the cluster. Move the arbiter pve5")]
    [InlineData("aabb", "Zone a holds 2 of 4 votes, so its loss stops the cluster. An arbiter outside a and b")]
    [InlineData("aaab", "Zone a holds 3 of 4 votes, so its loss stops the cluster. Give two zones the same")]
    public void A_zone_with_half_of_the_votes_is_found(string zones, string? advice)
    {
        var map = Map(zones);

        var found = ZoneVotes.Advice(map, [.. map.Labels.Keys], [Cluster.Node(5)]).FirstOrDefault().Text;

        Assert.Equal(advice, found?[..advice!.Length]);
    }

    private static ZoneMap Map(string zones) => new(
        from zone in zones.Index()
        where zone.Item != '-'
        select KeyValuePair.Create(Cluster.Node(zone.Index + 1), new ZoneName($"{zone.Item}")));

    private static Cluster Zoned(string zones) => new Cluster(zones.Length) { Zones = Map(zones) }.Run();

    private static AffinityRule Apart(bool isStrict, params int[] vms) =>
        Cluster.Rule("zones", AffinityKind.Apart, isStrict, vms) with { ByZone = true };

    private static void Arm(Cluster cluster)
    {
        var terms = new LeaseTerms(TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(10), true);
        cluster.Change(state => state.Nodes.Values.Aggregate(state, (next, n) => next.With(n with { Terms = terms })));
    }
}
