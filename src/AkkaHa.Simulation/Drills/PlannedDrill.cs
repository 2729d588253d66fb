using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Node.Settings;
using AkkaHa.Node.State;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Runs;

namespace AkkaHa.Simulation.Drills;

/// <summary>The outcome for one resource that ran on the node.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Node">Where it runs now; null if nowhere.</param>
/// <param name="Seconds">How long after the fault it ran again; null if it does not.</param>
/// <param name="Reason">The CRM's reason why it does not run; empty if it runs.</param>
public sealed record DrilledResource(ResourceId Id, NodeName? Node, double? Seconds, string Reason);

/// <summary>The result of a simulated drill.</summary>
/// <param name="Node">The node that failed.</param>
/// <param name="Resources">The resources that ran there.</param>
/// <param name="Violation">The safety rule that was violated; null if none was.</param>
public sealed record DrillAnswer(NodeName Node, ImmutableArray<DrilledResource> Resources, string? Violation)
{
    /// <summary>Whether everything runs again.</summary>
    public bool IsRecovered => Violation is null && Resources.All(r => r.Seconds is not null);
}

/// <summary>Predicts the effect of a fault on a live cluster by injecting it into a simulated copy.</summary>
public static class PlannedDrill
{
    private static readonly TimeSpan SettledWithin = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan RecoveredWithin = TimeSpan.FromMinutes(5);

    /// <summary>The supported faults, by their names on the command line.</summary>
    public static ImmutableSortedDictionary<string, FaultKind> Faults { get; } =
        ImmutableSortedDictionary.CreateRange(StringComparer.Ordinal, new Dictionary<string, FaultKind>
        {
            ["power-off"] = FaultKind.PowerCut,
            ["partition"] = FaultKind.Partition,
            ["freeze"] = FaultKind.Freeze,
        });

    /// <summary>
    /// Injects the fault and waits until the node's resources run again. <paramref name="configuration"/> is the path
    /// of a live node's settings file, and <paramref name="content"/> is its state log.
    /// </summary>
    /// <exception cref="FormatException">
    /// The node is unknown, the log has no cluster, or the copy did not settle.
    /// </exception>
    internal static DrillAnswer Run(
        string configuration, StateContent content, FaultKind fault, NodeName node, long seed)
    {
        var settings = SettingsReader.ReadFile(configuration);
        if (!settings.Nodes.ContainsKey(node))
            throw new FormatException(
                $"{node} is not a node of {configuration}; expected one of {string.Join(", ", settings.Nodes.Keys)}.");
        if (content.State.Configuration is null)
            throw new FormatException("The state log does not contain a cluster yet.");
        var world = StateCopy.Create(settings, SettingsReader.Parse(configuration), content, seed);
        var client = new OperatorClient(world);
        var other = world.Machines.Keys.First(n => n != node && world.Machine(n).IsOn);
        bool IsSettled() => client.Status(other) is { IsStale: false } status
            && status.Resources.All(r => r.Actual is not ("starting" or "recovery" or "fence"));
        if (!world.RunUntil(IsSettled, SettledWithin) && world.Oracles.Violation is null)
            throw new FormatException(
                $"The simulated copy of the cluster did not settle: {client.Status(other)?.WaitsFor}");

        // The new daemons first have to see each other's storage heartbeats.
        world.RunFor(TimeSpan.FromSeconds(10));
        // A guest that was removed from HA is not recovered.
        var affected = world.Machine(node).Guests.Keys
            .Where(id => content.State.Resources.GetValueOrDefault(id) is { Removed: false }).ToImmutableArray();
        var recoveredAfter = new Dictionary<ResourceId, double>();
        var began = world.Elapsed;
        new FaultInjector(world).Schedule(new Fault(fault, 0, RecoveredWithin.TotalSeconds * 2, [node.Value]));
        world.RunFor(TimeSpan.FromMilliseconds(1));
        world.RunUntil(
            () =>
            {
                foreach (var id in affected.Where(id => !recoveredAfter.ContainsKey(id) && world.RunningOn(id).Any(n => n != node)))
                    recoveredAfter[id] = (world.Elapsed - began).TotalSeconds;
                client.Status(other);
                return recoveredAfter.Count == affected.Length;
            },
            RecoveredWithin);
        var reported = client.Status(other)?.Resources ?? [];
        var answer = new DrillAnswer(
            node,
            [.. affected.Select(id => recoveredAfter.TryGetValue(id, out var seconds)
                ? new DrilledResource(id, world.RunningOn(id).FirstOrDefault(n => n != node), Math.Round(seconds, 1), "")
                : new DrilledResource(id, null, null, reported.Find(r => r.Id == id)?.Reason ?? "the CRM says nothing of it"))],
            world.Oracles.Violation is { } violation ? $"{violation.Rule}: {violation.Text}" : null);
        foreach (var machine in world.Machines.Values)
            machine.Daemon?.Kill();
        return answer;
    }
}
