using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Drills;

/// <summary>
/// The guests that a drill restarts when it only means to move them. They refuse it beforehand, and its report names
/// them afterwards.
/// </summary>
internal static class DrillRestarts
{
    private const string Event = "guest-restarted";

    /// <summary>The guests other than canaries that the drill would move, and that cannot migrate live.</summary>
    public static IEnumerable<ResourceRecord> Predicted(
        ClusterState state, BeginDrill command, Observations seen, PlacementSettings settings)
    {
        var movesGuests = command.Kind switch
        {
            DrillKind.Maintenance => true,
            DrillKind.Migrate => command.RisksAll,
            DrillKind.Crm => false,
            DrillKind.PowerOff or DrillKind.Partition or DrillKind.ServiceStop or DrillKind.Storage =>
                !command.RisksAll,
            _ => throw new InvariantViolation($"the drill of {command.Node} is of the unknown kind {command.Kind}"),
        };
        return from host in movesGuests ? state.HostsNamed(command.Node) : []
               from guest in DrainRestarts.Leaving(state, host.Name, seen, settings)
               where !guest.Definition.IsCanary
               select guest;
    }

    /// <summary>Adds the restarts that the timeline lacks. One that was not allowed fails the drill.</summary>
    public static StepDrill Observed(ClusterState state, Drill drill, StepDrill step)
    {
        var known = Of(drill).ToHashSet(StringComparer.Ordinal);
        var restarted = state.Resources.Values
            .Where(guest => IsRestarting(guest) && IsMoved(drill, guest) && !known.Contains($"{guest.Id}")).ToList();
        // A full timeline would not remember them, and the step would be repeated.
        if (restarted.Count == 0 || drill.Timeline.Count >= Drill.MaxMoments)
            return step;
        var unasked = restarted.Where(guest => !drill.AllowsDowntime && !drill.IsForced && !guest.Definition.IsCanary);
        return step with
        {
            Moments = step.Moments.AddRange(
                from guest in restarted
                select new DrillMoment(step.At, Event, $"{guest.Id}", $"{guest.Id} is restarted, not migrated live")),
            Issues = step.Issues.AddRange(unasked.Select(guest => $"{guest.Id} was restarted, and lost its memory")),
        };
    }

    /// <summary>The ids of the guests that the drill has seen restart.</summary>
    public static IEnumerable<string> Of(Drill drill) =>
        drill.Timeline.Where(moment => moment.Event == Event).Select(moment => moment.Subject);

    private static bool IsRestarting(ResourceRecord guest) =>
        guest is { IsWanted: true, Actual: ActualState.Relocating or ActualState.Recovery or ActualState.Starting };

    // A guest that the fault itself takes down is expected to restart.
    private static bool IsMoved(Drill drill, ResourceRecord guest) => drill.Guests.Exists(hit => hit.Id == guest.Id)
        ? !drill.Interrupts
        : drill.Kind != DrillKind.Crm && drill.Hits(guest.ReturnTo);
}
