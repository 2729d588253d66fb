using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Maintenance;

namespace AkkaHa.Core.Decisions.Maintenance;

/// <summary>Makes the timetable of a cluster shutdown: the reverse of the order in which guests start.</summary>
internal static class ShutdownPlans
{
    private static readonly TimeSpan MinTime = TimeSpan.FromSeconds(10);

    public static string? InputError(BeginShutdown request) =>
        request.Within < MinTime || request.Within > GuestTimeouts.Max
            ? "The time for a shutdown must be between 10 s and 24 h."
            : null;

    /// <summary>The UPS monitors of several hosts repeat the request, which must not postpone the deadline.</summary>
    public static BeginShutdown Complete(
        ClusterState state, BeginShutdown request, Observations seen, Func<int, TimeSpan> stopTimeoutByMemory)
    {
        ImmutableSortedSet<Boot> boots =
            [.. state.Nodes.Values.Select(node => node.Admitted).OfType<Boot>(), .. ShutdownSteps.MemberBoots(seen)];
        if (state.Shutdown is { } current && current.Within - current.Elapsed(seen.Clock) is { Ticks: > 0 } left)
        {
            request = request with { PowersOff = request.PowersOff || current.PowersOff };
            if (left <= request.Within)
                return current with { PowersOff = request.PowersOff, Boots = current.Boots.Union(boots) };
        }

        var positions = StartPositions(state);
        var stages =
            from guest in state.Resources.Values
            where !guest.Removed && ShutdownSteps.MayBeRunning(state, guest, seen)
            group guest by positions[guest.Id] into stage
            orderby stage.Key descending
            select new ShutdownStage(TimeSpan.Zero, stage.ToImmutableSortedDictionary(guest => guest.Id, TimeoutOf));
        return Scheduled(request with { At = seen.Clock, Boots = boots, Stages = [.. stages] });

        TimeSpan TimeoutOf(ResourceRecord guest) =>
            PlatformStartup.StopTimeoutOf(guest.Definition) ?? stopTimeoutByMemory(guest.Running.MemoryMib);
    }

    // If time is short, each stage gets the same share of what it may need.
    private static BeginShutdown Scheduled(BeginShutdown plan)
    {
        var share = plan.TimeNeeded > plan.GuestDeadline ? plan.GuestDeadline / plan.TimeNeeded : 1;
        var (stages, start) = (new List<ShutdownStage>(), TimeSpan.Zero);
        foreach (var stage in plan.Stages)
        {
            stages.Add(stage with { StartsBy = start });
            start += stage.Guests.Values.Max() * share;
        }

        return plan with { Stages = [.. stages] };
    }

    // A guest without a boot order is last. A dependency moves just ahead of the earliest guest that needs it.
    private static Dictionary<ResourceId, (int Order, int Step)> StartPositions(ClusterState state)
    {
        var guests = state.Resources.Values.Where(guest => !guest.Removed).Select(guest => guest.Definition).ToList();
        var positions = guests.ToDictionary(
            guest => guest.Id, guest => (Order: PlatformStartup.OrderOf(guest) ?? int.MaxValue, Step: 0));
        var pending = new Stack<ResourceDefinition>(guests);
        while (pending.TryPop(out var guest))
        {
            var ahead = (positions[guest.Id].Order, positions[guest.Id].Step - 1);
            foreach (var id in guest.After.Where(id => positions.TryGetValue(id, out var at) && at.CompareTo(ahead) > 0))
            {
                positions[id] = ahead;
                pending.Push(state.Resources[id].Definition);
            }
        }

        return positions;
    }
}
