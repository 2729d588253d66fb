using AkkaHa.Core.Log;
using AkkaHa.Core.State;
using Cronos;

namespace AkkaHa.Core.Decisions.Drills;

/// <summary>Decides when scheduled drills are due, and whether the cluster is healthy enough for them.</summary>
internal static class DrillCalendar
{
    public static DateTimeOffset? Next(DrillSchedule schedule) =>
        CronExpression.TryParse(schedule.Cron, out var cron)
        && cron.GetNextOccurrence(schedule.After.UtcDateTime) is { } next
            ? new DateTimeOffset(next, TimeSpan.Zero)
            : null;

    public static string? Problem(DrillSchedule schedule) =>
        !CronExpression.TryParse(schedule.Cron, out _)
            ? $"'{schedule.Cron}' is not a cron expression: expected minute, hour, day, month and day of the week, "
                + "such as '0 3 1 * *' for 03:00 UTC on the first of each month."
        : Next(schedule) is null ? $"'{schedule.Cron}' matches no date."
        : schedule.Window <= TimeSpan.Zero ? "The window must be longer than 0 s."
        : null;

    /// <summary>Begins or skips a drill that is due.</summary>
    internal static IEnumerable<LogCommand> Decide(ClusterState state, Observations seen, ManagerSettings settings)
    {
        foreach (var schedule in state.DrillSchedules)
        {
            if (Next(schedule) is not { } due || due > seen.Clock)
                continue;
            var begin = new BeginDrill(schedule.Kind, schedule.Kind == DrillKind.Crm ? seen.Epoch.Node : schedule.Node)
            {
                Rto = schedule.Rto,
                RisksAll = schedule.RisksAll,
                By = "schedule",
                At = seen.Clock,
                IsScheduled = true,
            };
            var refusal = DrillRefusals.Of(state, begin, seen, settings);
            if (seen.Clock - due > schedule.Window)
                return [new SkipDrill(
                    schedule.Kind, schedule.Node, seen.Clock, refusal ?? "no CRM was active when it was due.")];
            if (refusal is null)
                return [begin];
        }

        return [];
    }
}
