using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>A guest that should run, and what it waits for.</summary>
internal sealed record WaitingGuest(ResourceId Id, string Text);

/// <summary>
/// Reports once each guest that has waited too long for its start. Its state need not survive the CRM.
/// </summary>
internal sealed record WaitingGuests
{
    /// <summary>How long a guest may wait before the alert.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>The same for a guest that is held for its node's planned reboot.</summary>
    public static readonly TimeSpan RebootLimit = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan _interval = TimeSpan.FromSeconds(5);

    private readonly record struct Wait(TimeSpan Since, bool IsReported);

    private ImmutableDictionary<ResourceId, Wait> Waits { get; init; } = ImmutableDictionary<ResourceId, Wait>.Empty;

    private TimeSpan? CheckedAt { get; init; }

    public (WaitingGuests Next, ImmutableList<WaitingGuest> News) Check(
        ClusterState committed, Observations seen, PlacementSettings settings)
    {
        if (seen.Now - CheckedAt < _interval)
            return (this, []);
        var waits = ImmutableDictionary.CreateBuilder<ResourceId, Wait>();
        foreach (var (id, resource) in committed.Resources)
        {
            if (committed.IsArmed && resource is { IsWanted: true, Actual: ActualState.Recovery or ActualState.Frozen })
                waits[id] = Waits.TryGetValue(id, out var known) ? known : new Wait(seen.Now, false);
        }

        var due = waits.Where(w => !w.Value.IsReported && seen.Now - w.Value.Since >= LimitOf(committed.Resources[w.Key]))
            .Select(w => w.Key).Order().ToList();
        if (due.Count == 0)
            return (this with { Waits = waits.ToImmutable(), CheckedAt = seen.Now }, []);
        var blockers = Plan.Check(committed, seen, settings)
            .Where(verdict => !verdict.Blockers.IsEmpty)
            .ToDictionary(verdict => verdict.Guest.Id, verdict => verdict.Blockers[0]);
        // A dependency or a start delay is a wait that the operator has configured.
        due.RemoveAll(id => blockers.GetValueOrDefault(id) is not { } blocker
            || blocker is { Kind: BlockerKind.StartOrder, TimeLeft: not null }
            || (committed.Resources[id] is { WaitsSince: not null, Unheard.IsEmpty: true } && blocker.Remedy is null));
        foreach (var id in due)
            waits[id] = waits[id] with { IsReported = true };
        var frozen = due.ToLookup(id => committed.Resources[id].Actual == ActualState.Frozen);
        return (
            this with { Waits = waits.ToImmutable(), CheckedAt = seen.Now },
            [
                .. frozen[false].Select(id => new WaitingGuest(id, FormattableString.Invariant(
                    $"{id} should run and has waited for {Limit.TotalSeconds:0} s: {blockers[id].Describe()}"))),
                .. frozen[true].GroupBy(id => committed.Resources[id].LastNode).Select(guests => Frozen(guests.Key, [.. guests])),
            ]);
    }

    private static TimeSpan LimitOf(ResourceRecord resource) => resource.Actual == ActualState.Frozen ? RebootLimit : Limit;

    // One alert per host, which may have many guests.
    private static WaitingGuest Frozen(NodeName? node, ImmutableList<ResourceId> guests) => new(
        guests[0],
        string.Create(
            CultureInfo.InvariantCulture,
            $"{guests[0]}{(guests.Count == 1 ? "" : $" and {guests.Count - 1} more")} cannot start: "
            + $"{node} has not returned from a planned shutdown or reboot for {RebootLimit.TotalMinutes:0} minutes. ")
            + $"To start one elsewhere: akkaha thaw {guests[0]}");
}
