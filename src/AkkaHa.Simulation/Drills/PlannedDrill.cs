using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Node.Settings;
using AkkaHa.Node.State;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Runs;

namespace AkkaHa.Simulation.Drills;

/// <summary>What became of one resource that ran on the node.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Node">Where it runs now; null if nowhere.</param>
/// <param name="Seconds">How long after the fault it ran again; null if it does not.</param>
/// <param name="Reason">Why it does not run, as the CRM says it; empty where it does.</param>
public sealed record DrilledResource(ResourceId Id, NodeName? Node, double? Seconds, string Reason);

/// <summary>What a drill on a copy came to.</summary>
/// <param name="Node">The node that was broken.</param>
/// <param name="Resources">What ran there.</param>
/// <param name="Violation">The safety rule that was broken; null if none was.</param>
public sealed record DrillAnswer(NodeName Node, ImmutableArray<DrilledResource> Resources, string? Violation)
{
    /// <summary>Whether everything runs again.</summary>
    public bool IsRecovered => Violation is null && Resources.All(r => r.Seconds is not null);
}

/// <summary>Answers what a fault would do to a live cluster, by doing it to a simulated copy of its state.</summary>
public static class PlannedDrill
{
    private static readonly TimeSpan SettledWithin = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan RecoveredWithin = TimeSpan.FromMinutes(5);

    /// <summary>The faults that can be drilled, by the words for them.</summary>
    public static ImmutableSortedDictionary<string, FaultKind> Faults { get; } = ImmutableSortedDictionary.CreateRange(StringComparer.Ordinal, new Dictionary<string, FaultKind>
    {
        ["power-off"] = FaultKind.PowerCut,
        ["partition"] = FaultKind.Partition,
        ["freeze"] = FaultKind.Freeze,
    });

    /// <summary>Breaks a node of the copy and waits until all that ran there runs again.</summary>
    /// <param name="configuration">The file of settings of one of the live nodes.</param>
    /// <param name="content">Its state log.</param>
    /// <param name="fault">What happens.</param>
    /// <param name="node">To which node.</param>
    /// <param name="seed">Decides about what is left to chance.</param>
    /// <exception cref="FormatException">The cluster has no such node, or nothing is known to run there.</exception>
    public static DrillAnswer Run(string configuration, StateContent content, FaultKind fault, NodeName node, long seed)
    {
        var settings = SettingsReader.ReadFile(configuration);
        if (!settings.Nodes.ContainsKey(node))
            throw new FormatException(
                $"{node} is not a node of {configuration}; expected one of {string.Join(", ", settings.Nodes.Keys)}.");
        if (content.State.Configuration is null)
            throw new FormatException("The state log does not contain a cluster yet.");
        var world = StateCopy.Make(settings, SettingsReader.Parse(configuration), content, seed);
        var client = new OperatorClient(world);
        var other = world.Machines.Keys.First(n => n != node && world.Machine(n).IsOn);
        if (!world.RunUntil(() => client.Status(other) is { IsStale: false } status && status.Resources.All(r => r.Actual is not ("starting" or "recovery" or "fence")), SettledWithin)
            && world.Oracles.Violation is null)
            throw new FormatException(
                $"The simulated copy of the cluster did not settle: {client.Status(other)?.WaitsFor}");

        // The new daemons first have to see each other's storage heartbeats.
        world.RunFor(TimeSpan.FromSeconds(10));
        // What was taken out of HA's care runs on, and nobody starts it elsewhere.
        var hit = world.Machine(node).Guests.Keys.Where(id => content.State.Resources.GetValueOrDefault(id) is { Removed: false }).ToImmutableArray();
        var again = new Dictionary<ResourceId, double>();
        var began = world.Elapsed;
        new FaultInjector(world).Schedule(new Fault(fault, 0, RecoveredWithin.TotalSeconds * 2, [node.Value]));
        world.RunFor(TimeSpan.FromMilliseconds(1));
        world.RunUntil(
            () =>
            {
                foreach (var id in hit.Where(id => !again.ContainsKey(id) && world.RunningOn(id).Any(n => n != node)))
                    again[id] = (world.Elapsed - began).TotalSeconds;
                client.Status(other);
                return again.Count == hit.Length;
            },
            RecoveredWithin);
        var told = client.Status(other)?.Resources ?? [];
        var answer = new DrillAnswer(
            node,
            [.. hit.Select(id => again.TryGetValue(id, out var seconds)
                ? new DrilledResource(id, world.RunningOn(id).FirstOrDefault(n => n != node), Math.Round(seconds, 1), "")
                : new DrilledResource(id, null, null, told.Find(r => r.Id == id)?.Reason ?? "the CRM says nothing of it"))],
            world.Oracles.Violation is { } violation ? $"{violation.Rule}: {violation.Text}" : null);
        foreach (var machine in world.Machines.Values)
            machine.Daemon?.Kill();
        return answer;
    }
}
