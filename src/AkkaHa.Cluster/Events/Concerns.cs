using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Events;

/// <summary>What a node needs a person for before it shows in any other way: its certificate ends, a fence device would not work, or it has lost sight of a guest.</summary>
/// <param name="look">Looks again; a sentence each. It may take a while.</param>
public sealed class Concerns(Func<IReadOnlyList<string>> look)
{
    private volatile ImmutableList<string> _now = [];
    private volatile ImmutableList<string> _devices = [];

    /// <summary>What the last look and the last test of the fence devices found.</summary>
    public ImmutableList<string> Now => [.. _now, .. _devices, .. OfGuests(), .. OfGuard(), .. OfConfig];

    /// <summary>What the hypervisor has to say; it answers at once.</summary>
    public Func<IEnumerable<string>> OfGuests { get; init; } = () => [];

    /// <summary>What is wrong with the start guard; it answers at once.</summary>
    public Func<IEnumerable<string>> OfGuard { get; init; } = () => [];

    /// <summary>Where the configuration has drifted.</summary>
    internal ImmutableList<string> OfConfig { get; set; } = [];

    /// <summary>The fence devices were tested.</summary>
    /// <param name="failing">A sentence for each that failed, the same on every node.</param>
    public void Tested(IEnumerable<string> failing) => _devices = [.. failing];

    /// <summary>Looks again.</summary>
    /// <returns>What was not there before.</returns>
    public ImmutableList<string> Refresh()
    {
        var before = _now;
        _now = [.. look()];
        return [.. _now.Except(before)];
    }
}

/// <summary>Keeps a node's concerns up to date, and records each new one as an event.</summary>
internal sealed class ConcernActor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <summary>Looks at once, and again and again.</summary>
    public ConcernActor(NodeContext node, IActorRef events) => Receive<Look>(_ =>
    {
        foreach (var concern in node.Concerns!.Refresh())
            events.Tell(new RecordEvent(EventKinds.CertificateEnds, node.Self.Value, concern));
    });

    /// <inheritdoc />
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc />
    protected override void PreStart() => Timers.StartPeriodicTimer("look", Look.Instance, TimeSpan.Zero, Interval);

    private sealed record Look : INoSerializationVerificationNeeded
    {
        public static Look Instance { get; } = new();
    }
}
