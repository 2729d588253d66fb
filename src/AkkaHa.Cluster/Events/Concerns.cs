using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Events;

/// <summary>
/// A node's early warnings that need an operator, such as an expiring certificate, a failing fence device or a guest
/// that it cannot monitor.
/// </summary>
/// <param name="look">Runs the periodic checks, which may be slow. Returns one sentence per concern.</param>
public sealed class Concerns(Func<IReadOnlyList<string>> look)
{
    private volatile ImmutableList<string> _now = [];
    private volatile ImmutableList<string> _devices = [];

    /// <summary>All current concerns, including those of the last check and the last fence device test.</summary>
    public ImmutableList<string> Now => [.. _now, .. _devices, .. OfGuests(), .. OfGuard(), .. OfConfig];

    /// <summary>Returns the hypervisor's warnings, without blocking.</summary>
    public Func<IEnumerable<string>> OfGuests { get; init; } = () => [];

    /// <summary>Returns the start guard's problems, without blocking.</summary>
    public Func<IEnumerable<string>> OfGuard { get; init; } = () => [];

    /// <summary>Where the configuration has drifted.</summary>
    internal ImmutableList<string> OfConfig { get; set; } = [];

    /// <summary>Stores the result of a fence device test.</summary>
    /// <param name="failing">One sentence per failed device, worded the same on every node.</param>
    public void Tested(IEnumerable<string> failing) => _devices = [.. failing];

    /// <summary>Runs the periodic checks again.</summary>
    /// <returns>The new concerns.</returns>
    public ImmutableList<string> Refresh()
    {
        var before = _now;
        _now = [.. look()];
        return [.. _now.Except(before)];
    }
}

/// <summary>Keeps a node's concerns up to date, and records each new one as an event.</summary>
internal sealed class ConcernActor : TimedActor
{
    private sealed record CheckDue : INoSerializationVerificationNeeded;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    public ConcernActor(NodeName self, Concerns concerns, IActorRef events) => Receive<CheckDue>(_ =>
    {
        foreach (var concern in concerns.Refresh())
            events.Tell(new RecordEvent(EventKinds.CertificateEnds, self.Value, concern));
    });

    protected override void PreStart() => Timers.StartPeriodicTimer("look", new CheckDue(), TimeSpan.Zero, Interval);
}
