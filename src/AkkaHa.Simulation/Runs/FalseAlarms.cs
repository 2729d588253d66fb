using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Runs;

/// <summary>A disturbance that a healthy node should survive without being declared lost.</summary>
/// <param name="Kind"><see cref="FaultKind.Freeze"/> or <see cref="FaultKind.Loss"/>.</param>
/// <param name="Seconds">How long it lasts.</param>
/// <param name="Loss">The share of frames that is lost, from 0 to 1; 0 for a suspension.</param>
public sealed record Disturbance(FaultKind Kind, double Seconds, double Loss)
{
    /// <summary>Suspensions and packet loss, from routine to extreme.</summary>
    public static ImmutableArray<Disturbance> All { get; } =
    [
        .. from seconds in new[] { 0.5, 1, 1.5, 2, 3, 4, 6 } select new Disturbance(FaultKind.Freeze, seconds, 0),
        .. from loss in new[] { 0.1, 0.3, 0.5 } select new Disturbance(FaultKind.Loss, 10, loss),
    ];

    /// <inheritdoc />
    public override string ToString() => FormattableString.Invariant(
        Loss > 0 ? $"{Loss * 100:0} % loss for {Seconds:0.#} s" : (FormattableString)$"frozen for {Seconds:0.#} s");
}

/// <summary>How often a disturbance of one of three nodes was mistaken for a failure.</summary>
/// <param name="Disturbance">The disturbance.</param>
/// <param name="Runs">The number of runs, each with its own seed, node and moment.</param>
/// <param name="Lost">The runs in which a node was declared lost.</param>
/// <param name="Fenced">The runs in which a node was fenced.</param>
public sealed record FalseAlarmCount(Disturbance Disturbance, int Runs, int Lost, int Fenced);

/// <summary>The arguments of <see cref="FalseAlarms.Count"/>, as sent to a worker.</summary>
internal sealed record DisturbanceWork(string Settings, Disturbance Disturbance, ImmutableArray<long> Seeds);

/// <summary>
/// Measures how often settings mistake a healthy node for dead. It runs three simulated machines, and disturbs one at a
/// random moment.
/// </summary>
public static class FalseAlarms
{
    private static readonly TimeSpan FormedWithin = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Runs a disturbance once per seed. <paramref name="settings"/> is HOCON that overrides a node's defaults.
    /// </summary>
    /// <exception cref="InvalidOperationException">A cluster did not form.</exception>
    public static FalseAlarmCount Count(string settings, Disturbance disturbance, IEnumerable<long> seeds)
    {
        var (runs, lost, fenced) = (0, 0, 0);
        foreach (var seed in seeds)
        {
            var (isLost, isFenced) = Disturb(settings, disturbance, seed);
            runs++;
            lost += isLost ? 1 : 0;
            fenced += isFenced ? 1 : 0;
        }

        return new FalseAlarmCount(disturbance, runs, lost, fenced);
    }

    private static (bool Lost, bool Fenced) Disturb(string settings, Disturbance disturbance, long seed)
    {
        ImmutableSortedSet<NodeName> nodes = [.. Enumerable.Range(1, 3).Select(n => new NodeName(Swarm.Node(n)))];
        var world = new SimulatedWorld(new WorldSettings { Seed = seed, Nodes = nodes, BaseConfiguration = settings });
        var client = new OperatorClient(world);
        world.PowerOn();
        bool IsFormed() => client.Status(nodes[0]) is { IsStale: false } status
            && status.Nodes.Count(n => n.Condition == "online") == nodes.Count;
        if (!world.RunUntil(IsFormed, FormedWithin))
            throw new InvalidOperationException(
                FormattableString.Invariant($"seed {seed}: no cluster formed within {FormedWithin.TotalSeconds} s"));
        foreach (var number in Enumerable.Range(101, 3))
            client.Submit(nodes[0], new AddResource(OperatorClient.Definition(ResourceId.Vm(number), 512), RequestedState.Started));
        var (lost, fenced) = (false, false);
        world.Oracles.OnCommitted = entry =>
        {
            lost |= entry.Command is LoseNode;
            fenced |= entry.Command is StartFence;
        };
        world.RunFor(TimeSpan.FromSeconds(5) + world.Chance.Span(TimeSpan.Zero, TimeSpan.FromSeconds(2)));
        Begin(world, world.Chance.Of([.. nodes]), disturbance);
        world.RunFor(TimeSpan.FromSeconds(disturbance.Seconds) + Aftermath);
        foreach (var machine in world.Machines.Values)
            machine.Daemon?.Kill();
        return (lost, fenced);
    }

    private static void Begin(SimulatedWorld world, NodeName node, Disturbance disturbance)
    {
        var faults = new FaultInjector(world) { LossOfLinks = disturbance.Loss };
        faults.Schedule(new Fault(disturbance.Kind, 0, disturbance.Seconds, [node.Value]));
    }
}
