using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Engine;
using AkkaHa.Simulation.Network;
using AkkaHa.Simulation.Oracles;

namespace AkkaHa.Simulation.World;

/// <summary>
/// A whole cluster in this process: the real actors on simulated machines, in virtual time, on one thread. The seed
/// determines every event, and the oracles check each one.
/// </summary>
internal sealed class SimulatedWorld
{
    private readonly Dictionary<ResourceId, GuestBehaviour> _behaviours = [];
    private readonly GuestBehaviour _wellBehaved = new();

    public SimulatedWorld(WorldSettings settings, Action<string>? sink = null)
    {
        Settings = settings;
        EventLoop = new EventLoop(settings.Seed);
        Trace = new Trace(() => EventLoop.Elapsed, sink);
        if (settings.HashSteps)
            EventLoop.Trace = Trace.AddToHash;
        Loop = new Coroutines(EventLoop.Outside);
        Network = new SimulatedNetwork(EventLoop);
        Chance = new Chance(settings.Seed, "world");
        Configuration = new WorldConfiguration(settings);
        Oracles = new OracleBoard(this);
        Machines = settings.Nodes.ToImmutableSortedDictionary(n => n, n => new Machine(this, n));
    }

    public WorldSettings Settings { get; }

    public EventLoop EventLoop { get; }

    public SimulatedNetwork Network { get; }

    public Links Links => field ??= new Links(this);

    /// <summary>Runs the work that belongs to no machine.</summary>
    public Coroutines Loop { get; }

    public Chance Chance { get; }

    public Trace Trace { get; }

    public WorldConfiguration Configuration { get; }

    public OracleBoard Oracles { get; }

    public StorageContent Share { get; } = new();

    public ReplicatedDisks? Replicated { get; set; }

    public List<Intervention> Interventions { get; } = [];

    public Dictionary<string, byte[]> HeartbeatAreas { get; } = [];

    /// <summary>Null unless the first storage keeps its heartbeat on a LUN.</summary>
    public SimulatedLun? HeartbeatLun => Settings.HasHeartbeatLun ? field ??= new() : null;

    /// <summary>The client that each guest instance has registered on the storage.</summary>
    public Dictionary<GuestInstance, string> StorageClients { get; } = [];

    /// <summary>Null unless the disks are on NFS.</summary>
    public SimulatedNfs? Nfs => Settings.HasNfs ? field ??= new(this) : null;

    /// <summary>Null unless the machines run Ceph.</summary>
    public SimulatedCeph? Ceph => Settings.HasCeph ? field ??= new(this) : null;

    public ImmutableSortedDictionary<NodeName, Machine> Machines { get; }

    public TimeSpan Elapsed => EventLoop.Elapsed;

    public Machine Machine(NodeName node) => Machines[node];

    /// <summary>
    /// Resolves a node name in a plan. <c>crm</c> is the CRM's current node, and <c>crm+N</c> the Nth node after it.
    /// </summary>
    public NodeName NodeOf(string name)
    {
        if (!name.StartsWith("crm", StringComparison.Ordinal))
            return new NodeName(name);
        var nodes = Settings.Nodes;
        var behind = name.Length > 4 ? int.Parse(name.AsSpan(4), System.Globalization.CultureInfo.InvariantCulture) : 0;
        return nodes[((Oracles.Log.Crm is { } crm ? nodes.IndexOf(crm) : 0) + behind) % nodes.Count];
    }

    public GuestBehaviour BehaviourOf(ResourceId id) => _behaviours.GetValueOrDefault(id, _wellBehaved);

    public void Misbehave(ResourceId id, GuestBehaviour behaviour) => _behaviours[id] = behaviour;

    public void PowerOn()
    {
        foreach (var machine in Machines.Values)
            machine.PowerOn();
    }

    /// <summary>Advances time. Returns false if a violation or a cancellation stopped it early.</summary>
    public bool RunFor(TimeSpan span)
    {
        try
        {
            return !EventLoop.RunUntil(IsOver, span);
        }
        catch (LivelockException e)
        {
            Oracles.Violated("L1", e.Message);
            return false;
        }
    }

    /// <summary>
    /// Advances time, polling the condition. Returns false on a timeout, a violation or a cancellation.
    /// </summary>
    public bool RunUntil(Func<bool> condition, TimeSpan atMost)
    {
        var step = TimeSpan.FromMilliseconds(100);
        for (var end = Elapsed + atMost; Elapsed < end && RunFor(step);)
        {
            if (condition())
                return true;
        }

        return false;
    }

    /// <summary>
    /// Polls twice a second, as an operator would, until the condition holds or the time is up. Then calls back with
    /// its value.
    /// </summary>
    public void When(Func<bool> condition, TimeSpan timeout, Action<bool> then)
    {
        var pause = TimeSpan.FromSeconds(0.5);
        Loop.After(pause, () =>
        {
            if (condition() || timeout <= TimeSpan.Zero)
                then(condition());
            else
                When(condition, timeout - pause, then);
        });
    }

    public ImmutableList<NodeName> RunningOn(ResourceId id) =>
        [.. Machines.Values.Where(m => m.Guests.TryGetValue(id, out var g) && g.Executes).Select(m => m.Name)];

    private bool IsOver()
    {
        Oracles.Stepped();
        Oracles.Availability.Poll();
        Oracles.Problems.Poll();
        return Oracles.Violation is not null || Settings.Stop.IsCancellationRequested;
    }
}
