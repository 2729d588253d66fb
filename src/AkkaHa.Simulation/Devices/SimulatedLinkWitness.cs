using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Simulation.Network;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// The datagram link probe. A daemon answers while it runs and the link is open in both directions, regardless of its
/// TCP connections. Packet loss alone never lasts long enough to silence it.
/// </summary>
internal sealed class SimulatedLinkWitness(Machine machine, TimeSpan silentAfter) : ILinkWitness
{
    private readonly Dictionary<NodeName, TimeSpan> _answeredAt = [];

    private static readonly TimeSpan MissingAfter = TimeSpan.FromMilliseconds(600);

    public bool Answers(NodeName node) => SilentFor(node) < silentAfter;

    public bool IsMissing(NodeName node) => SilentFor(node) is { } silence && silence >= MissingAfter;

    public bool IsDegraded(NodeName node) =>
        DelayOf(node) > TimeSpan.Zero
        || (Quality(machine.Name, node).Loss + Quality(node, machine.Name).Loss > 0 && Answers(node));

    public TimeSpan DelayOf(NodeName node)
    {
        var roundTrip = Quality(machine.Name, node).MinimumDelay + Quality(node, machine.Name).MinimumDelay;
        return roundTrip > ProbeHistory.SlowRoundTrip && Answers(node) ? roundTrip : TimeSpan.Zero;
    }

    private LinkQuality Quality(NodeName from, NodeName to) => machine.World.Network.Link(from.Value, to.Value).Quality;

    private TimeSpan? SilentFor(NodeName node)
    {
        var world = machine.World;
        var isRunning = world.Machine(node) is { IsPaused: false, Daemon: { IsSuspended: false, IsDead: false } };
        if (isRunning && !world.Links.IsCut(machine.Name, node) && !world.Links.IsCut(node, machine.Name))
            _answeredAt[node] = world.Elapsed;
        return _answeredAt.TryGetValue(node, out var at) ? world.Elapsed - at : null;
    }
}
