using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;

namespace AkkaHa.Core.Decisions;

/// <summary>The clocks that a CRM sends to all nodes.</summary>
/// <param name="Crm">Its node.</param>
/// <param name="Host">Its host's clock.</param>
/// <param name="Cluster">Its <see cref="ClusterClock"/>.</param>
internal sealed record CrmClocks(NodeName Crm, DateTimeOffset Host, DateTimeOffset Cluster);

/// <summary>A node's last readings of the CRM's clocks. A delayed message only makes them seem to be behind.</summary>
internal sealed record ClockReadings
{
    public static readonly TimeSpan MaxSkew = TimeSpan.FromSeconds(5);

    private const int Kept = 3;

    // A node that has been away for longer no longer knows what is being timed.
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(10);

    private sealed record Reading(NodeName Crm, TimeSpan Ahead, DateTimeOffset Origin, TimeSpan At);

    private ImmutableList<Reading> Last { get; init; } = [];

    public ClockReadings With(CrmClocks clocks, DateTimeOffset host, TimeSpan now) => new()
    {
        Last =
        [
            .. Last.Where(reading => reading.Crm == clocks.Crm && now - reading.At < MaxAge).TakeLast(Kept - 1),
            new(clocks.Crm, host - clocks.Host, clocks.Cluster - now, now),
        ],
    };

    /// <summary>The clock with which a CRM on this node goes on.</summary>
    public ClusterClock Inherited(TimeSpan now) =>
        new(Last.Where(reading => now - reading.At < MaxAge).Max(reading => (DateTimeOffset?)reading.Origin));

    public IEnumerable<Problem> Problems(NodeName self)
    {
        if (Last.MinBy(reading => reading.Ahead.Duration()) is not { } best || best.Ahead.Duration() <= MaxSkew)
            yield break;
        var (seconds, side) = (best.Ahead.Duration().TotalSeconds, best.Ahead > TimeSpan.Zero ? "ahead of" : "behind");
        var text = FormattableString.Invariant($"the clock of {self} is {seconds:0} s {side} that of {best.Crm}. ")
            + "Schedules, certificates and the order of events depend on it";
        yield return new(ProblemKinds.ClockSkew, Problem.WholeCluster, text)
        {
            Remedy = new("timedatectl", $"on {self} and {best.Crm}: find the one that is not synchronized"),
        };
    }
}
