using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>Places what waits for a node: feasible → ranked → chosen, each under the load that the ones before it make.</summary>
public static class Plan
{
    /// <summary>The decisions for everything that waits, with the reason kept for every node: for people.</summary>
    public static IEnumerable<PlacementDecision> All(ClusterState state, Observations seen, PlacementSettings settings)
    {
        var waiting = PlacementPriority.QueueOf(state);
        if (waiting.Count == 0)
            yield break;
        var round = new PlacementRound(state, seen, settings);
        var gate = new StartGate(state, seen);
        while (waiting.TryDequeue(out var resource, out _))
        {
            var decision = round.Choose(resource);
            if (decision.Chosen is { } chosen)
            {
                decision = decision with { WaitsFor = gate.WaitsFor(resource) };
                gate.Hold(resource);
                round.Reserve(resource, chosen.Node);
            }

            yield return decision;
        }
    }

    /// <summary>The starts that are due. What runs already where somebody started it by hand is adopted there: a second start would only meet its locks.</summary>
    public static IEnumerable<LogCommand> Starts(ClusterState state, Observations seen, PlacementSettings settings)
    {
        var (mayStart, areOff) = (FreshAnswers.Allow(state, seen), AreHostsOff(state, seen));
        return Turns(state, seen, settings)
            .Select(command => command is PlaceStart start && HandStarts.MustSeek(state, start.Id, seen.Clock) ? new SeekGuest(start.Id) : command)
            .Where(command => command is not PlaceStart start || (mayStart(start.Id) && areOff(start.Id)))
            .Select(command => command is PlaceStart start && MovedGuests.Park(state.Resources[start.Id]) is { } park ? park : command);
    }

    /// <summary>The resources whose turn it is, and that nodes or fence devices must be asked for first; and those that were started without all answers.</summary>
    public static ImmutableList<ResourceRecord> Sought(ClusterState state, Observations seen, PlacementSettings settings)
    {
        if (!state.IsArmed)
            return [];
        var mayStart = FreshAnswers.Allow(state, seen with { SoughtSince = seen.SoughtSince.Clear() });
        var areOff = AreHostsOff(state, seen);
        return
        [
            .. Turns(state, seen, settings).OfType<PlaceStart>().Where(start => !mayStart(start.Id) || !areOff(start.Id)).Select(start => state.Resources[start.Id]),
            .. FreshAnswers.AskedOn(state, seen).Where(r => !mayStart(r.Id)),
        ];
    }

    private static Func<ResourceId, bool> AreHostsOff(ClusterState state, Observations seen)
    {
        var (byReading, byProbe) = (seen.OffHosts.Allow(state, seen), seen.UnaskedHosts.Allow(state, seen));
        return id => byReading(id) && byProbe(id);
    }

    private static IEnumerable<LogCommand> Turns(ClusterState state, Observations seen, PlacementSettings settings)
    {
        var waiting = PlacementPriority.QueueOf(state);
        if (waiting.Count == 0)
            yield break;
        var round = new PlacementRound(state, seen, settings);
        var gate = new StartGate(state, seen);
        var nodes = new NodeSights(state, seen);
        var strange = Strangers.Guests(state, seen);
        // What somebody has started by hand has its place before anything is placed beside it.
        foreach (var (resource, _) in waiting.UnorderedItems)
        {
            foreach (var copy in nodes.Alive(resource.Id))
                round.Reserve(resource, copy.Node.Name, starts: false);
        }

        // Thousands may wait while a few are started: once no node takes another start, where they would go does not matter yet.
        while (round.TakesStarts && waiting.TryDequeue(out var resource, out _))
        {
            if (Copies.ByHand(resource, nodes) is { Count: > 0 } running)
            {
                if (running.Count == 1)
                    yield return running[0];
                continue;
            }

            // It may live on wherever nobody has looked yet. And on a node that it is just moved to, a start would be taken for a failure.
            if (!resource.Unheard.IsEmpty || strange.Contains(resource.Id) || Copies.IsArriving(resource, nodes))
                continue;

            if (round.Best(resource, out var rank) is not { } slot)
                continue;
            // What waits keeps its place: a later resource must not take it meanwhile.
            var isHeld = gate.WaitsFor(resource) is not null || slot.Starting >= settings.StartsPerNode;
            gate.Hold(resource);
            round.Reserve(resource, slot.Name, starts: !isHeld);
            if (!isHeld)
                yield return new PlaceStart(resource.Id, slot.Node.Session!.Value, PlacementDecision.Reason(slot.Name, rank, resource.Definition.Group));
        }
    }
}
