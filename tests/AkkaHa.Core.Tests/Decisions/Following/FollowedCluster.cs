using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Following;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Following;

/// <summary>Three nodes that follow a platform, whose guests 100 to 103 are configured on the first.</summary>
public abstract class FollowedCluster
{
    private protected FollowedCluster()
    {
        Cluster.Amend = report => report with { Drivers = [DriverDefinition.Proxmox] };
        foreach (var node in Cluster.State.Nodes.Values)
            Cluster.Change(state => state.With(node with { MigratesLive = true }));
        Cluster.Give(new RaiseFeatureLevel(FeatureLevel.Current));
        Config = new()
        {
            UsesRules = true,
            Nodes = [.. Cluster.State.Nodes.Keys],
            Online = [.. Cluster.State.Nodes.Keys],
            Configured = Guests,
            Exists = Guests.ContainsKey,
        };
        foreach (var number in Enumerable.Range(100, 4))
            Configure(number);
    }

    private protected Cluster Cluster { get; } = new(3) { MigratesLive = true };

    private protected Dictionary<ResourceId, ConfiguredGuest> Guests { get; } = [];

    private protected HaConfig Config { get; set; }

    private protected HaStatus Status => HaStatus.Of(Cluster.Node(1), Cluster.State, Config, Cluster.Seen());

    private protected void Configure(int vm, int node = 1, string? boundBecause = null) =>
        Guests[Cluster.Vm(vm)] = new(Cluster.Node(node), () => Cluster.Definition(vm) with
        {
            Driver = new(DriverDefinition.Proxmox) { Source = Cluster.Node(node), BoundBecause = boundBecause },
        });

    private protected void List(int vm, ListedState state = ListedState.Started, string? group = null) =>
        List(new ListedGuest(Cluster.Vm(vm), state) { Failback = true, Group = group is null ? null : new(group) });

    private protected void List(ListedGuest guest) =>
        Config = Config with { Guests = Config.Guests.SetItem(guest.Id, guest) };

    private protected void Unlist(int vm) => Config = Config with { Guests = Config.Guests.Remove(Cluster.Vm(vm)) };

    private protected void SetGroups(params ResourceGroup[] groups) =>
        Config = Config with { Groups = groups.ToImmutableSortedDictionary(group => group.Name, group => group) };

    private protected void SetRules(params AffinityRule[] rules) =>
        Config = Config with { Rules = rules.ToImmutableSortedDictionary(rule => rule.Name, rule => rule) };

    private protected bool IsManaged(int vm) =>
        Cluster.State.Resources.GetValueOrDefault(Cluster.Vm(vm)) is { Removed: false };

    private protected FollowPlan Plan() =>
        Follower.Plan(Cluster.State, Config, Cluster.Seen(), Cluster.Manager, guest => guest);

    /// <summary>One pass, which must leave nothing for a second one. Then the nodes obey.</summary>
    private protected ImmutableList<Problem> Follow()
    {
        var plan = Plan();
        foreach (var command in plan.Batches.SelectMany(batch => batch))
            Cluster.Give(command);
        Assert.Empty(Plan().Batches);
        Cluster.Run();
        return plan.Problems;
    }
}
