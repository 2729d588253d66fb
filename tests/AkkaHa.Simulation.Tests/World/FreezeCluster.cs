using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>What can prove a node dead.</summary>
public enum Fencing
{
    None,
    Bmcs,
    Watchdogs,
    Both,
}

/// <summary>Three nodes with default times, two shared storages, and one guest on each node.</summary>
internal sealed class FreezeCluster
{
    private readonly OneGuestCluster _cluster;
    private readonly Dictionary<Machine, Guest> _guests;

    public FreezeCluster(
        Fencing fencing, string settings = "", bool hasStorage = true, bool usesBothStorages = true, bool hasLun = false,
        Func<WorldSettings, WorldSettings>? shape = null)
    {
        ResourceDefinition Define(ResourceId id)
        {
            var guest = OperatorClient.Definition(id, 512);
            var second = new DiskDefinition(SimulatedHeartbeatArea.Second, SharedDisks.Name($"vm-9{id.Number}"));
            return usesBothStorages ? guest with { Disks = guest.Disks.Add(second) } : guest;
        }

        _cluster = new OneGuestCluster(
            hasBmcs: fencing is Fencing.Bmcs or Fencing.Both,
            hasWatchdogs: fencing is Fencing.Watchdogs or Fencing.Both,
            guest: Define(OneGuestCluster.Vm),
            shape: world => (shape?.Invoke(world) ?? world) with
            {
                HasSecondStorage = hasStorage,
                HasHeartbeatLun = hasLun,
                NodeConfiguration = $"{world.NodeConfiguration}\n{settings}",
            });
        foreach (var id in (ResourceId[])[ResourceId.Vm(102), ResourceId.Vm(103)])
            _cluster.Client.Submit(Home.Name, new AddResource(Define(id), RequestedState.Started));
        Run(15);
        _guests = World.Machines.Values.ToDictionary(machine => machine, machine => machine.Guests.Values.Single());
    }

    public SimulatedWorld World => _cluster.World;

    public Machine Home => _cluster.Home;

    public Machine Second => World.Machine(_cluster.Other);

    public Machine Third => World.Machine(_cluster.Third);

    public Machine[] All => [Home, Second, Third];

    public IEnumerable<string> Alerts => World.Oracles.Availability.Alerts.Select(alert => alert.Kind);

    public NodeRecord HomeRecord => World.Oracles.State.Nodes[Home.Name];

    public bool HasFailedOver => World.RunningOn(OneGuestCluster.Vm) is [var node] && node != Home.Name;

    public void Run(double seconds) => World.RunFor(TimeSpan.FromSeconds(seconds));

    /// <summary>Starts a second guest on each node.</summary>
    public void DoubleGuests()
    {
        foreach (var id in Enumerable.Range(104, 3).Select(number => ResourceId.Vm(number)))
            _cluster.Client.Submit(Home.Name, new AddResource(OperatorClient.Definition(id, 512), RequestedState.Started));
        Run(15);
    }

    public void CutOff(params Machine[] machines) => Array.ForEach(machines, m => _cluster.CutOff(m.Name));

    public void Reconnect(params Machine[] machines) => Array.ForEach(machines, m => _cluster.Reconnect(m.Name));

    /// <summary>Cuts machines off from each other and from the storages, as the loss of their only switch does.</summary>
    public void Unplug(params Machine[] machines)
    {
        CutOff(machines);
        Array.ForEach(machines, machine => machine.Storage = machine.SecondStorage = StorageState.Hanging);
    }

    public void PlugIn(params Machine[] machines)
    {
        Reconnect(machines);
        Array.ForEach(machines, machine => machine.Storage = machine.SecondStorage = StorageState.Healthy);
    }

    public bool IsUntouched(Machine machine) => machine.Guests.ContainsValue(_guests[machine]);

    public object? Ask(Machine machine, object request)
    {
        object? reply = null;
        machine.Daemon!.Ask(request, answer => reply = answer);
        World.RunUntil(() => reply is not null, TimeSpan.FromSeconds(30));
        return reply;
    }

    public StatusReply Status(Machine machine) => Assert.IsType<StatusReply>(Ask(machine, StatusRequest.Instance));

    /// <summary>The simulated seconds until the guest of <see cref="Home"/> runs elsewhere.</summary>
    public double Failover()
    {
        var began = World.Elapsed;
        Assert.True(World.RunUntil(() => HasFailedOver, TimeSpan.FromMinutes(2)), string.Join('\n', World.Trace.Tail));
        return (World.Elapsed - began).TotalSeconds;
    }

    public void AssertUntouched(params Machine[] machines)
    {
        Assert.Null(World.Oracles.Violation);
        Assert.True(machines.All(IsUntouched), string.Join('\n', World.Trace.Tail));
    }

    public void AssertWhole()
    {
        AssertUntouched(Home, Second, Third);
        Assert.All(Status(Home).Nodes, node => Assert.Equal(("online", true), (node.Condition, node.IsReachable)));
    }
}
