using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>A round that takes too long.</summary>
/// <param name="Subject">The resource it is about, or the CRM's node.</param>
/// <param name="Text">What takes so long, and what it waits for.</param>
internal sealed record SlowRound(string Subject, string Text);

/// <summary>Notices, once each, the commits and orders that take too long. What it remembers can be lost with its CRM.</summary>
/// <param name="StopTimeout">The shutdown time of a guest with so many MiB that has no timeout of its own.</param>
internal sealed record SlowRounds(Func<int, TimeSpan> StopTimeout)
{
    /// <summary>How long a commit may take.</summary>
    public static readonly TimeSpan CommitLimit = TimeSpan.FromSeconds(5);

    /// <summary>How long a start may take, and a stop beyond the time that the guest has to shut down.</summary>
    public static readonly TimeSpan OrderLimit = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan _interval = TimeSpan.FromSeconds(1);

    private readonly record struct Wait(TimeSpan Since, bool IsTold);

    private (long Index, Wait Wait)? Commit { get; init; }

    private ImmutableDictionary<(ResourceId Id, Token Token), Wait> Ordered { get; init; } = ImmutableDictionary<(ResourceId, Token), Wait>.Empty;

    private TimeSpan? LookedAt { get; init; }

    /// <summary>When the start or stop that is under way was first seen; null if there is none.</summary>
    public TimeSpan? OrderedAt(ResourceRecord resource) =>
        Ordered.TryGetValue((resource.Id, resource.Token), out var wait) ? wait.Since : null;

    /// <summary>Looks at the commit under way.</summary>
    public (SlowRounds Next, SlowRound? Slow) OfCommit(Leader leader, TimeSpan now)
    {
        var next = leader.CommitIndex + 1;
        if (leader.Log.LastIndex < next)
            return (Commit is null ? this : this with { Commit = null }, null);
        if (Commit is not { } known || known.Index != next)
            return (this with { Commit = (next, new Wait(now, false)) }, null);
        if (known.Wait.IsTold || now - known.Wait.Since < CommitLimit)
            return (this, null);
        var missing = leader.Voters.Values.Where(v => v.Match < next).Select(v => v.Voter.Node);
        return (this with { Commit = (next, known.Wait with { IsTold = true }) }, new SlowRound(leader.Epoch.Node.Value, FormattableString.Invariant(
            $"the commit of entry {next} has taken {(now - known.Wait.Since).TotalSeconds:0} s so far: it waits for the replicas of {string.Join(", ", missing)}")));
    }

    /// <summary>Looks at the guests that are being started and stopped.</summary>
    public (SlowRounds Next, ImmutableList<SlowRound> Slow) OfOrders(ClusterState committed, Observations seen)
    {
        if (seen.Now - LookedAt < _interval)
            return (this, []);
        var ordered = ImmutableDictionary.CreateBuilder<(ResourceId, Token), Wait>();
        var slow = ImmutableList.CreateBuilder<SlowRound>();
        foreach (var (_, resource) in committed.Resources)
        {
            if (resource.Owner is not { } owner || resource.Actual is not (ActualState.Starting or ActualState.Stopping or ActualState.Relocating))
                continue;
            var wait = Ordered.TryGetValue((resource.Id, resource.Token), out var known) ? known : new Wait(seen.Now, false);
            var shutdown = resource.StopWithin ?? PlatformStartup.StopTimeoutOf(resource.Definition)
                ?? StopTimeout(resource.Running.MemoryMib);
            var limit = resource.Actual == ActualState.Starting ? OrderLimit : OrderLimit + shutdown;
            if (!wait.IsTold && seen.Now - wait.Since >= limit)
            {
                slow.Add(new SlowRound(resource.Id.ToString(), Describe(committed, resource, owner.Node, seen, seen.Now - wait.Since)));
                wait = wait with { IsTold = true };
            }

            ordered[(resource.Id, resource.Token)] = wait;
        }

        return (this with { Ordered = ordered.ToImmutable(), LookedAt = seen.Now }, slow.ToImmutable());
    }

    private static string Describe(ClusterState state, ResourceRecord resource, NodeName node, Observations seen, TimeSpan taken)
    {
        var guest = state.Nodes.TryGetValue(node, out var record) ? seen.ReportOf(record)?.Of(resource.Id) : null;
        var stand = guest is null || guest.Token < resource.Token
            ? $"{node} has not acknowledged the order"
            : $"{node} reports it as {guest.State.Word()}{(guest.Reason is { } reason ? $" ({reason})" : "")}";
        return FormattableString.Invariant($"{resource.Id} has been {resource.Actual.Word()} for {taken.TotalSeconds:0} s: {stand}");
    }
}
