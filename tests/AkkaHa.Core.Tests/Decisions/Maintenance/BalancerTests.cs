using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Balancing;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Maintenance;

public sealed class BalancerTests
{
    [Fact]
    public void An_exempt_guest_stays_and_so_does_its_unit()
    {
        var cluster = Crowded(2, 3);
        cluster.Give(new SetResource(Cluster.Definition(3) with { IsExemptFromBalancing = true }));
        cluster.Give(new PutAffinity(Cluster.Rule("pair", AffinityKind.Together, true, 2, 3)));

        Assert.Equal([Cluster.Vm(1)], Assert.Single(Plan(cluster, vm => vm == 1 ? 1 : 3).Moves).Guests);
        Assert.Equal(FeatureLevel.Release06, RequiredLevels.Of(new SetResource(cluster[3].Definition)));

        cluster.Give(new SetResource(cluster[1].Definition with { IsExemptFromBalancing = true }));
        Assert.Empty(Plan(cluster, _ => 3).Moves);
    }

    [Fact]
    public void One_large_guest_moves_instead_of_several_small_ones()
    {
        var plan = Plan(Crowded(2, 5), vm => vm == 3 ? 4 : 1);

        Assert.Equal([Cluster.Vm(3)], Assert.Single(plan.Moves).Guests);
        Assert.True(plan.IsBalanced);
    }

    [Fact]
    public void A_single_busy_guest_stays_and_so_do_its_idle_neighbours() =>
        Assert.Empty(Plan(Crowded(3, 5), vm => vm == 1 ? 8 : 0.01).Moves);

    [Fact]
    public void A_guest_that_would_restart_stays() => Assert.Empty(Plan(Crowded(2, 4, isLive: false), _ => 2).Moves);

    [Fact]
    public void Guests_stay_on_a_preferred_node_and_tied_ones_move_together()
    {
        var cluster = Crowded(2, 3);
        cluster.Give(new PutGroup(Cluster.Group("first", (1, 1), (2, 2))));
        cluster.Give(new SetResource(Cluster.Definition(1) with { Group = new("first") }));
        cluster.Give(new PutAffinity(Cluster.Rule("pair", AffinityKind.Together, true, 2, 3)));

        Assert.Equal([Cluster.Vm(2), Cluster.Vm(3)], Assert.Single(Plan(cluster, vm => vm == 1 ? 4 : 2).Moves).Guests);
    }

    [Fact]
    public void Plans_in_tight_clusters_keep_the_rules_and_every_possible_failover()
    {
        var moves = 0;
        for (var seed = 0; seed < 100; seed++)
        {
            var (random, cluster) = (new Random(seed), Crowded(4, 0));
            for (var vm = 1; vm <= 9; vm++)
                cluster.Add(vm, Cluster.Definition(vm, random.Next(4_000, 30_000)), on: random.Next(1, 4));
            cluster.Give(new PutAffinity(Cluster.Rule("apart", AffinityKind.Apart, true, 1, 2)));
            cluster.Give(new PutAffinity(Cluster.Rule("pair", AffinityKind.Together, true, 3, 4)));
            var before = Stranded(cluster.Run());

            foreach (var move in Plan(cluster, _ => 3 * random.NextDouble()).Moves)
            {
                cluster.Submit(Balancer.Migration(move.Guests[0], move.To));
                Assert.All(move.Guests, id => Assert.Equal(move.To.Value, cluster.Run().Where(id.Number)));
                moves++;
            }

            Assert.Subset(before, Stranded(cluster));
        }

        Assert.True(moves > 50);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 2)]
    public void Automatic_mode_is_opt_in_and_does_not_chase_noise(bool isOn, int expected)
    {
        var (cluster, random, rebalancing) = (Crowded(3, 3), new Random(1), new Rebalancing());
        var settings = cluster.Settings with { Balance = BalanceSettings.Default with { IsAutomatic = isOn } };
        var (loads, moves) = (LoadHistory.Empty, 0);
        for (var now = TimeSpan.Zero; now < TimeSpan.FromHours(6); now += TimeSpan.FromSeconds(20))
        {
            cluster.Clock += TimeSpan.FromSeconds(20);
            var seen = cluster.Seen() with { Now = now };
            loads = Measure(cluster, loads, vm => vm * (1 + random.NextDouble()), now);
            rebalancing.Watch(cluster.State, seen, settings, loads);
            foreach (var command in rebalancing.Next(cluster.State, seen, settings).Commands)
            {
                cluster.Give(command);
                cluster.Run();
                moves++;
            }
        }

        Assert.Equal(expected, moves);
    }

    [Fact]
    public void Guests_are_unprotected_without_fencing_or_a_spare_vote()
    {
        var unfenced = Crowded(3, 1);
        unfenced.HasFenceDevices = false;

        Assert.Equal(Cluster.Node(2), Crowded(3, 1).Verdicts()[0].Target);
        Assert.Contains("fence device", unfenced.Verdicts()[0].Problem, StringComparison.Ordinal);
        Assert.Contains("quorum", Crowded(2, 1).Verdicts()[0].Problem, StringComparison.Ordinal);
    }

    internal static Cluster Crowded(int nodes, int guests, bool isLive = true)
    {
        var cluster = new Cluster(nodes) { MigratesLive = isLive };
        cluster.Change(s => s.Nodes.Values.Aggregate(s, (next, node) => next.With(node with { MigratesLive = isLive })));
        return Enumerable.Range(1, guests).Aggregate(cluster, (next, vm) => next.Add(vm, on: 1)).Run();
    }

    // Also checks the fast forecast against a replay of each failover.
    private static HashSet<ResourceId> Stranded(Cluster cluster)
    {
        var (state, seen) = (cluster.State, cluster.Seen());
        var replayed = (
            from node in state.Nodes.Keys
            let after = WhatIf.After(state, seen, [node])
            from decision in Core.Decisions.Placement.Plan.All(after.State, after.Seen, cluster.Settings)
            where state.Resources[decision.Resource].Owner is not null
            select (decision.Resource, decision.Chosen?.Node)).ToDictionary();
        var forecast = FailoverForecast.Of(state, new PlacementRound(state, seen, cluster.Settings));
        Assert.Equal(replayed, forecast.ToDictionary(guest => guest.Id, guest => guest.Target));
        return [.. replayed.Where(guest => guest.Value is null).Select(guest => guest.Key)];
    }

    private static BalancePlan Plan(Cluster cluster, Func<int, double> cpus) => Balancer.Plan(
        cluster.State, cluster.Seen(), cluster.Settings, Measure(cluster, LoadHistory.Empty, cpus, cluster.Seen().Now));

    private static LoadHistory Measure(Cluster cluster, LoadHistory loads, Func<int, double> cpus, TimeSpan now)
    {
        foreach (var node in cluster.State.Nodes.Keys)
        {
            var guests = cluster.State.Resources.Values.Where(guest => guest.Owner?.Node == node)
                .ToImmutableSortedDictionary(guest => guest.Id, guest => new Usage(cpus(guest.Id.Number), 64));
            var used = guests.Values.Aggregate(default(Usage), (sum, guest) => sum.Plus(guest));
            loads = loads.With(new NodeLoad(node, new Usage(10, 65_536), used, guests), cluster.State, now);
        }

        return loads;
    }
}
