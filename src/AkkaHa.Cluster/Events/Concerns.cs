using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Problems;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Events;

/// <summary>
/// A node's early warnings that need an operator, such as an expiring certificate, a failing fence device or a guest
/// that it cannot monitor.
/// </summary>
/// <param name="look">Runs the periodic checks, which may be slow. Returns one sentence per concern.</param>
internal sealed class Concerns(Func<IReadOnlyList<string>> look)
{
    private volatile ImmutableList<string> _now = [];

    /// <summary>Returns the hypervisor's warnings, without blocking.</summary>
    public Func<IEnumerable<string>> OfGuests { get; init; } = () => [];

    /// <summary>Returns the start guard's problems, without blocking.</summary>
    public Func<IEnumerable<string>> OfGuard { get; init; } = () => [];

    /// <summary>Where the configuration has drifted.</summary>
    internal ImmutableList<string> OfConfig { get; set; } = [];

    /// <summary>Describes the damage of this node's replica; null if it has none.</summary>
    internal string? OfJournal { get; set; }

    internal ImmutableList<Problem> OfDevices { get; set; } = [];

    /// <inheritdoc cref="NodeReport.FenceTestAge" />
    internal Func<TimeSpan> FenceTestAge { get; set; } = () => NodeReport.Untested;

    /// <summary>Returns the problems of the drivers, the network and the alert channels, without blocking.</summary>
    internal Func<IEnumerable<Problem>> OfHost { get; init; } = () => [];

    internal bool HasPeriodicChecks { get; init; } = true;

    /// <summary>The cluster's problems that have had their alert. Kept here to outlive the actor system.</summary>
    internal ImmutableList<TrackedProblem> Announced { get; set; } = [];

    /// <summary>The incarnation of each node that was too old to join. Kept here for the same reason.</summary>
    internal ConcurrentDictionary<NodeName, long> OutdatedPeers { get; } = new();

    /// <summary>The alerts that other nodes have yet to deliver. Kept here for the same reason.</summary>
    internal AlertStandby Standby { get; set; } = new();

    /// <summary>Until when a drill's fault on this node explains a loss of quorum, on the monotonic clock.</summary>
    internal TimeSpan? DrillUntil { get; set; }

    internal ClockReadings Clocks { get; private set; } = new();

    /// <summary>Runs the periodic checks again.</summary>
    /// <returns>The new concerns.</returns>
    public ImmutableList<string> Refresh()
    {
        var before = _now;
        _now = [.. look()];
        return [.. _now.Except(before)];
    }

    internal void Take(AnnouncedProblems shared, DateTimeOffset host, TimeSpan now)
    {
        Announced = shared.Problems;
        Clocks = shared.Clocks is { } clocks ? Clocks.With(clocks, host, now) : new();
    }

    internal ImmutableList<Problem> ProblemsOf(NodeName self)
    {
        IEnumerable<Problem> As(ProblemKind kind, IEnumerable<string> texts) =>
            texts.Select(text => new Problem(kind, self.Value, text) { Node = self });

        return
        [
            .. As(ProblemKinds.Certificate, _now), .. OfDevices, .. OfHost(), .. As(ProblemKinds.Other, OfGuests()),
            .. As(ProblemKinds.StartGuard, OfGuard()), .. As(ProblemKinds.ConfigDrift, OfConfig),
            .. Clocks.Problems(self), .. As(ProblemKinds.StateDamaged, OfJournal is { } damage ? [damage] : []),
        ];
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
