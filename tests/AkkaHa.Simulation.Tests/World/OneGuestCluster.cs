using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>Three nodes that are online, unless more are asked for, and one guest that runs.</summary>
internal sealed class OneGuestCluster
{
    public static readonly ResourceId Vm = ResourceId.Vm(101);

    private static readonly NodeName[] _nodes = [new("n1"), new("n2"), new("n3")];

    public OneGuestCluster(
        bool hasBmcs, bool hasSbd = false, bool hasWatchdogs = false, Func<WorldSettings, WorldSettings>? shape = null,
        ResourceDefinition? guest = null)
    {
        var settings = new WorldSettings { Seed = 1, Nodes = [.. _nodes], HasBmcs = hasBmcs, HasSbd = hasSbd, NodeConfiguration = hasWatchdogs ? "watchdog.device = simulated" : "" };
        World = new SimulatedWorld(shape?.Invoke(settings) ?? settings);
        Client = new OperatorClient(World);
        World.PowerOn();
        Assert.True(World.RunUntil(() => Client.Status(_nodes[0]) is { IsStale: false } s && s.Nodes.Count(n => n.Condition == "online") == World.Machines.Count, TimeSpan.FromSeconds(60)));
        Client.Submit(_nodes[0], new AddResource(guest ?? OperatorClient.Definition(Vm, 512), RequestedState.Started));
        World.RunFor(TimeSpan.FromSeconds(10));
        Home = World.Machines.Values.Single(machine => machine.Guests.ContainsKey(Vm));
        Guest = Home.Guests[Vm];
    }

    public SimulatedWorld World { get; }

    public OperatorClient Client { get; }

    /// <summary>Where the guest was started first.</summary>
    public Machine Home { get; }

    /// <summary>Its first process.</summary>
    public Guest Guest { get; }

    public NodeName Other => _nodes.First(node => node != Home.Name);

    public NodeName Third => _nodes.Last(node => node != Home.Name);

    public ResourceRecord Resource => World.Oracles.State.Resources[Vm];

    public bool Runs => World.Machines.Values.Any(machine => machine.Guests.ContainsKey(Vm));

    /// <summary>Makes nodes kill their guests when the lease ends.</summary>
    public static WorldSettings WithoutFreeze(WorldSettings settings) =>
        settings with { NodeConfiguration = $"{settings.NodeConfiguration}\nlease.on-quorum-loss = stop" };

    /// <summary>For a test that decides when a fenced host returns.</summary>
    public static WorldSettings LeavingFencedOff(WorldSettings settings) =>
        settings with { NodeConfiguration = $"{settings.NodeConfiguration}\nfencing.after-fence = off" };

    public void CutOff(NodeName node) => LinksOf(node).ForEach(link => World.Links.Cut(link.From, link.To));

    public void Reconnect(NodeName node) => LinksOf(node).ForEach(link => World.Links.Restore(link.From, link.To));

    private List<(NodeName From, NodeName To)> LinksOf(NodeName node) =>
        [.. from one in World.Machines.Keys from other in World.Machines.Keys where one != other && (one == node || other == node) select (one, other)];
}
