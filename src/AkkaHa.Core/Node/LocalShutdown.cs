using AkkaHa.Core.Model;
using AkkaHa.Core.State.Maintenance;

namespace AkkaHa.Core.Node;

/// <summary>
/// A host's part in a cluster shutdown. The CRM only lets stages begin early, so the host keeps the deadline without
/// it.
/// </summary>
/// <param name="Plan">The timetable.</param>
/// <param name="BeganAt">Its start on this host's CLOCK_BOOTTIME.</param>
/// <param name="FinishedStages">How many stages have finished on all hosts.</param>
internal sealed record LocalShutdown(BeginShutdown Plan, TimeSpan BeganAt, int FinishedStages)
{
    public static LocalShutdown Updated(LocalShutdown? known, LocalShutdown received) =>
        known?.Plan.At == received.Plan.At ? received with { BeganAt = known.BeganAt } : received;

    /// <summary>A host that still runs after the deadline has power, so a late order must do nothing.</summary>
    public bool AppliesTo(Boot boot, TimeSpan now) => Plan.Boots.Contains(boot) && now - BeganAt < Plan.Within;

    public bool IsPowerOffDue(TimeSpan now) =>
        Plan.PowersOff && (FinishedStages == Plan.Stages.Count || now - BeganAt >= Plan.HostDeadline);

    /// <summary>The guests to stop now, each with the time until it is killed.</summary>
    public IEnumerable<(ResourceId Id, TimeSpan Timeout)> DueStops(IReadOnlyList<RunningGuest> guests, TimeSpan now)
    {
        var left = TimeSpan.FromTicks(Math.Max(0, (BeganAt + Plan.GuestDeadline - now).Ticks));
        // A guest that has not begun to run would miss the power button.
        var present = guests.Where(
            guest => left == TimeSpan.Zero || guest.State is not (RunState.Incoming or RunState.Prelaunch))
            .Select(guest => guest.Id).ToHashSet();
        return
            from stage in Plan.Stages.Where(
                (stage, index) => index <= FinishedStages || stage.StartsBy <= now - BeganAt)
            from guest in stage.Guests
            where present.Contains(guest.Key)
            select (guest.Key, guest.Value < left ? guest.Value : left);
    }
}
