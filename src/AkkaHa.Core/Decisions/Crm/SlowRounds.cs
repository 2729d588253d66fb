using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>A commit or order that takes too long. The subject is the resource or the CRM's node.</summary>
internal sealed record SlowRound(string Subject, string Text);

/// <summary>Reports each slow commit and order once. Its state need not survive the CRM.</summary>
/// <param name="StopTimeout">The default shutdown timeout of a guest, by its memory in MiB.</param>
internal sealed record SlowRounds(Func<int, TimeSpan> StopTimeout)
{
    public static readonly TimeSpan CommitLimit = TimeSpan.FromSeconds(5);

    /// <summary>How long a start may take, and a stop beyond the guest's shutdown timeout.</summary>
    public static readonly TimeSpan OrderLimit = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan _interval = TimeSpan.FromSeconds(1);

    private readonly record struct Wait(TimeSpan Since, bool IsReported);

    private (long Index, Wait Wait)? Commit { get; init; }

    private ImmutableDictionary<(ResourceId Id, Token Token), Wait> Ordered { get; init; } =
        ImmutableDictionary<(ResourceId, Token), Wait>.Empty;

    private TimeSpan? CheckedAt { get; init; }

    /// <summary>When the current start or stop was first observed; null if there is none.</summary>
    public TimeSpan? OrderedAt(ResourceRecord resource) =>
        IsUnderWay(resource) && Ordered.TryGetValue((resource.Id, resource.Token), out var wait) ? wait.Since : null;

    public (SlowRounds Next, SlowRound? Slow) OfCommit(Leader leader, TimeSpan now)
    {
        var next = leader.CommitIndex + 1;
        if (leader.Log.LastIndex < next)
            return (Commit is null ? this : this with { Commit = null }, null);
        if (Commit is not { } known || known.Index != next)
            return (this with { Commit = (next, new Wait(now, false)) }, null);
        if (known.Wait.IsReported || now - known.Wait.Since < CommitLimit)
            return (this, null);
        var missing = leader.Voters.Values.Where(v => v.Match < next).Select(v => v.Voter.Node);
        var slow = new SlowRound(leader.Epoch.Node.Value, FormattableString.Invariant(
            $"the commit of entry {next} has taken {(now - known.Wait.Since).TotalSeconds:0} s so far: it waits for the replicas of {string.Join(", ", missing)}"));
        return (this with { Commit = (next, known.Wait with { IsReported = true }) }, slow);
    }

    public (SlowRounds Next, ImmutableList<SlowRound> Slow) OfOrders(ClusterState committed, Observations seen)
    {
        if (seen.Now - CheckedAt < _interval)
            return (this, []);
        var ordered = ImmutableDictionary.CreateBuilder<(ResourceId, Token), Wait>();
        var slow = ImmutableList.CreateBuilder<SlowRound>();
        foreach (var (_, resource) in committed.Resources)
        {
            if (resource.Owner is not { } owner || !IsUnderWay(resource))
                continue;
            var wait = Ordered.TryGetValue((resource.Id, resource.Token), out var known) ? known : new Wait(seen.Now, false);
            var shutdown = resource.StopWithin ?? PlatformStartup.StopTimeoutOf(resource.Definition)
                ?? StopTimeout(resource.Running.MemoryMib);
            var limit = resource.Actual == ActualState.Starting ? OrderLimit : OrderLimit + shutdown;
            if (!wait.IsReported && seen.Now - wait.Since >= limit)
            {
                slow.Add(new SlowRound(
                    resource.Id.ToString(), Describe(committed, resource, owner.Node, seen, seen.Now - wait.Since)));
                wait = wait with { IsReported = true };
            }

            ordered[(resource.Id, resource.Token)] = wait;
        }

        return (this with { Ordered = ordered.ToImmutable(), CheckedAt = seen.Now }, slow.ToImmutable());
    }

    private static bool IsUnderWay(ResourceRecord resource) =>
        resource.Actual is ActualState.Starting or ActualState.Stopping or ActualState.Relocating;

    private static string Describe(ClusterState state, ResourceRecord resource, NodeName node, Observations seen, TimeSpan taken)
    {
        var guest = state.Nodes.TryGetValue(node, out var record) ? seen.ReportOf(record)?.Of(resource.Id) : null;
        var status = guest is null || guest.Token < resource.Token
            ? $"{node} has not acknowledged the order"
            : $"{node} reports it as {guest.State.Word()}{(guest.Reason is { } reason ? $" ({reason})" : "")}";
        return FormattableString.Invariant($"{resource.Id} has been {resource.Actual.Word()} for {taken.TotalSeconds:0} s: {status}");
    }
}
