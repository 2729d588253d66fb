using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Engine;
using AkkaHa.Simulation.Network;
using AkkaHa.Simulation.Oracles;

namespace AkkaHa.Simulation.World;

/// <summary>
/// A whole cluster in this process: the real actors on simulated machines, in virtual time, on one thread. Everything that happens follows
/// from the seed, and the oracles look at everything that happens.
/// </summary>
internal sealed class SimulatedWorld
{
    private readonly Dictionary<ResourceId, GuestBehaviour> _behaviours = [];
    private readonly GuestBehaviour _wellBehaved = new();

    /// <param name="settings">What it is made of.</param>
    /// <param name="sink">Gets every line of the trace; null for none.</param>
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

    /// <summary>The world outside of the machines.</summary>
    public Coroutines Loop { get; }

    public Chance Chance { get; }

    public Trace Trace { get; }

    public WorldConfiguration Configuration { get; }

    public OracleBoard Oracles { get; }

    /// <summary>The content of the heartbeat areas by storage.</summary>
    public Dictionary<string, byte[]> HeartbeatAreas { get; } = [];

    /// <summary>The client that each guest instance has registered on the storage.</summary>
    public Dictionary<GuestInstance, string> StorageClients { get; } = [];

    public ImmutableSortedDictionary<NodeName, Machine> Machines { get; }

    public TimeSpan Elapsed => EventLoop.Elapsed;

    public Machine Machine(NodeName node) => Machines[node];

    /// <summary>The node that a plan names: by its name, or as <c>crm</c> or <c>crm+N</c>, the CRM's node at that moment and those after it.</summary>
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

    /// <summary>Switches every machine on.</summary>
    public void PowerOn()
    {
        foreach (var machine in Machines.Values)
            machine.PowerOn();
    }

    /// <summary>Lets time pass, or stops at the first violation, or when it is ended from outside.</summary>
    /// <returns>Whether all of the time has passed.</returns>
    public bool RunFor(TimeSpan span)
    {
        try
        {
            return !EventLoop.RunUntil(IsOver, span);
        }
        catch (BusyForEverException e)
        {
            Oracles.Violated("L1", e.Message);
            return false;
        }
    }

    /// <summary>Lets time pass until a condition holds, or a violation happens.</summary>
    /// <param name="condition">Looked at every so often.</param>
    /// <param name="atMost">How long.</param>
    /// <returns>Whether it holds.</returns>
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

    /// <summary>A person looks twice a second until something is so, or the patience ends, and then acts on which of the two it was.</summary>
    public void When(Func<bool> isSo, TimeSpan patience, Action<bool> then)
    {
        var pause = TimeSpan.FromSeconds(0.5);
        Loop.After(pause, () =>
        {
            if (isSo() || patience <= TimeSpan.Zero)
                then(isSo());
            else
                When(isSo, patience - pause, then);
        });
    }

    /// <summary>Where a resource's guest runs now.</summary>
    public ImmutableList<NodeName> RunningOn(ResourceId id) =>
        [.. Machines.Values.Where(m => m.Guests.TryGetValue(id, out var g) && g.State == RunState.Running).Select(m => m.Name)];

    private bool IsOver()
    {
        Oracles.Stepped();
        Oracles.Availability.Look();
        return Oracles.Violation is not null || Settings.Stop.IsCancellationRequested;
    }
}
