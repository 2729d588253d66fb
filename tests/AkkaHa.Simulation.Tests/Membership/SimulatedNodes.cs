using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using AkkaHa.Cluster;
using AkkaHa.Cluster.Downing;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Tests;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Protocol;
using AkkaHa.Simulation.Engine;
using AkkaHa.Simulation.Network;
using AkkaHa.Simulation.World;
using AkkaCluster = Akka.Cluster.Cluster;

namespace AkkaHa.Simulation.Tests.Membership;

/// <summary>
/// Nodes with only the membership actors (bootstrap, resolver, replica, observer), as real actor systems in virtual
/// time on a simulated network. A node whose actor system terminates starts a new one, as the daemon does. The seed
/// determines the run.
/// </summary>
internal sealed class SimulatedNodes : IDisposable
{
    private const int Port = 4400;

    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly ImmutableSortedDictionary<NodeName, Address> _addresses;
    private readonly ImmutableSortedSet<NodeName> _voters;
    private readonly ImmutableSortedSet<NodeName> _arbiters;
    private readonly string _provider;
    private readonly SortedDictionary<NodeName, SimulatedProcess> _machines = [];
    private readonly SortedDictionary<NodeName, ActorSystem> _systems = [];
    private readonly SortedDictionary<NodeName, int> _starts = [];

    public SimulatedNodes(int count, int arbiters = 0, long seed = 1, string provider = VoteMajorityProvider.ClassName)
    {
        _provider = provider;
        Loop = new EventLoop(seed);
        Network = new SimulatedNetwork(Loop);
        var names = Enumerable.Range(1, count).Select(i => new NodeName($"n{i}")).ToList();
        _addresses = names.ToImmutableSortedDictionary(n => n, n => new Address("akka.tcp", "akkaha", n.Value, Port));
        _voters = [.. names];
        _arbiters = [.. names.TakeLast(arbiters)];
    }

    public EventLoop Loop { get; }

    public SimulatedNetwork Network { get; }

    public IEnumerable<NodeName> Names => _addresses.Keys;

    /// <summary>Everything that a node runs besides the membership actors.</summary>
    public Action<ActorSystem, NodeContext, IActorRef, IActorRef> AlsoStart { get; init; } = (_, _, _, _) => { };

    public Func<NodeContext, NodeContext> Adjust { get; init; } = n => n;

    public static NodeName Name(int number) => new($"n{number}");

    public AkkaCluster this[int number] => AkkaCluster.Get(_systems[Name(number)]);

    public ActorSystem System(NodeName name) => _systems[name];

    /// <summary>How many actor systems a node has had.</summary>
    public int Starts(int number) => _starts[Name(number)];

    public void StartAll()
    {
        foreach (var name in Names)
            Start(name);
    }

    public void Start(NodeName name)
    {
        if (!_machines.TryGetValue(name, out var machine) || machine.IsDead)
        {
            _machines[name] = machine = Loop.StartProcess(name.Value);
            Network.PowerOn(name.Value);
        }

        var node = Adjust(ContextOf(name, machine));
        var setup = BootstrapSetup.Create().WithConfig(Configuration(name))
            .And(new NodeSetup(node)).And(new ProcessSetup(machine)).And(new NetworkSetup(Network));
        // Created within a step of its process, because Akka.NET takes its clock and randomness from there.
        ActorSystem? made = null;
        machine.Execute(() => made = ActorSystem.Create("akkaha", setup));
        Loop.RunUntil(() => made is not null, TimeSpan.Zero);
        var system = made!;
        _systems[name] = system;
        _starts[name] = _starts.GetValueOrDefault(name) + 1;
        var events = system.ActorOf(Props.Create(() => new EventLog(name)), ActorNames.Events);
        var membership = system.ActorOf(new NodeProps(node).Membership(events), ActorNames.Membership);
        system.ActorOf(Props.Create(() => new ResolverProxy()), ActorNames.Resolver);
        system.ActorOf(new NodeProps(node).Replica(ActorRefs.Nobody), ActorNames.Replica);
        system.ActorOf(new NodeProps(node).Bootstrap(membership), ActorNames.Bootstrap);
        AlsoStart(system, node, events, membership);
    }

    public void PowerOff(int number)
    {
        _machines[Name(number)].Kill();
        Network.PowerOff($"n{number}");
        _systems.Remove(Name(number));
    }

    public void Freeze(int number) => _machines[Name(number)].Suspend();

    public void Thaw(int number) => _machines[Name(number)].Resume();

    public void Cut(int one, int other)
    {
        Network.Partition([$"n{one}"], [$"n{other}"]);
    }

    public void Partition(int[] left, int[] right) => Network.Partition([.. left.Select(n => $"n{n}")], [.. right.Select(n => $"n{n}")]);

    /// <summary>
    /// Advances virtual time until a condition holds. Nodes whose actor system has terminated restart meanwhile.
    /// </summary>
    public TimeSpan Await(Func<bool> condition, string what)
    {
        var start = Loop.Elapsed;
        while (!condition())
        {
            Assert.True(
                Loop.Elapsed - start < Patience,
                $"Within {Patience.TotalSeconds} s of virtual time it did not come to it that {what} (seed {Loop.Seed}).\n{this}");
            Pass(0.1);
        }

        return Loop.Elapsed - start;
    }

    public void Pass(double seconds)
    {
        for (var left = seconds; left > 0.001; left -= 0.1)
        {
            Loop.RunFor(TimeSpan.FromSeconds(Math.Min(left, 0.1)));
            foreach (var (name, system) in _systems.Where(s => s.Value.WhenTerminated.IsCompleted).ToList())
                Start(name);
        }
    }

    /// <summary>Whether exactly these nodes form one cluster, each seeing all of them as up and reachable.</summary>
    public bool AreCluster(params int[] numbers) => numbers.All(n => this[n].State is { Unreachable.IsEmpty: true } state
        && state.Members.Count == numbers.Length
        && numbers.All(o => state.Members.Any(m => m.Status == MemberStatus.Up && m.UniqueAddress == this[o].SelfUniqueAddress)));

    public override string ToString() => $"At {Loop.Elapsed}:\n" + string.Join("\n", _systems.Select(s =>
        $"{s.Key} (start {_starts[s.Key]}): [{string.Join(' ', AkkaCluster.Get(s.Value).State.Members.Select(m => $"{m.Address.Host}:{m.Status}"))}] unreachable "
        + $"[{string.Join(' ', AkkaCluster.Get(s.Value).State.Unreachable.Select(m => m.Address.Host))}]"));

    public void Dispose()
    {
        foreach (var machine in _machines.Values)
            machine.Kill();
    }

    private NodeContext ContextOf(NodeName name, SimulatedProcess machine)
    {
        var chance = Loop.CreateChance($"{name}/uuids");
        var leaderships = 0L;
        return TestNode.Context() with
        {
            Self = name,
            Nodes = _addresses,
            Voters = _voters,
            Arbiters = _arbiters,
            Identity = $"machine-{name}",
            NewSession = () => new Session(new Boot(name, new BootId($"boot-{name}")), machine.Time.GetTimestamp()),
            FenceLevels = ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<IFenceDevice>>>.Empty,
            NewUuid = chance.NextGuid,
            NewEpochUid = () => machine.Time.GetTimestamp() + ++leaderships,
            Times = ClusterTimes.Default,
            Resolver = ResolverSettings.Default,
        };
    }

    private Config Configuration(NodeName name) => ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          loggers = []
          remote.dot-netty.tcp { hostname = {{name}}, port = {{Port}}, dial-timeout = 0.9s }
          remote.retry-gate-closed-for = 0.5s
          persistence.journal.plugin = "akka.persistence.journal.inmem"
          persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
          coordinated-shutdown { exit-clr = off, run-by-clr-shutdown-hook = off, terminate-actor-system = on }
          cluster {
            log-info = off
            roles = [voter{{(_arbiters.Contains(name) ? ", arbiter" : ", crm")}}]
            downing-provider-class = "{{_provider}}"
            run-coordinated-shutdown-when-down = on
            split-brain-resolver {
              active-strategy = static-quorum, stable-after = 2s, down-all-when-unstable = off
              static-quorum { quorum-size = {{_voters.Count / 2 + 1}}, role = voter }
            }
            periodic-tasks-initial-delay = 0.2s
            gossip-interval = 0.2s
            leader-actions-interval = 0.2s
            unreachable-nodes-reaper-interval = 0.2s
            allow-weakly-up-members = off
            failure-detector {
              implementation-class = "Akka.Remote.DeadlineFailureDetector, Akka.Remote"
              heartbeat-interval = 0.5s
              acceptable-heartbeat-pause = 2s
              expected-response-after = 0.5s
              monitored-by-nr-of-members = {{Math.Max(2, _addresses.Count)}}
            }
          }
        }
        """).WithFallback(WorldConfiguration.Engine).WithFallback(ConfigurationFactory.ParseString(AkkaHaSerializer.Configuration));
}
