using AkkaHa.Core.Log;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Drills;
using Cronos;

namespace AkkaHa.Core.Decisions.Drills;

/// <summary>Decides when scheduled drills are due, and whether the cluster is healthy enough for them.</summary>
internal static class DrillCalendar
{
    private const string Missed = "no CRM was active when it was due.";

    public static DateTimeOffset? Next(DrillSchedule schedule) => Next(schedule.Cron, schedule.After);

    public static DateTimeOffset? Next(string cron, DateTimeOffset after) =>
        CronExpression.TryParse(cron, out var times) && times.GetNextOccurrence(after.UtcDateTime) is { } next
            ? new DateTimeOffset(next, TimeSpan.Zero)
            : null;

    public static string? Problem(string cron, DateTimeOffset after, TimeSpan window) =>
        !CronExpression.TryParse(cron, out _)
            ? $"'{cron}' is not a cron expression: expected minute, hour, day, month and day of the week, "
                + "such as '0 3 1 * *' for 03:00 UTC on the first of each month."
        : Next(cron, after) is null ? $"'{cron}' matches no date."
        : window <= TimeSpan.Zero ? "The window must be longer than 0 s."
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
                AllowsDowntime = schedule.AllowsDowntime,
                By = "schedule",
                At = seen.Clock,
                IsScheduled = true,
            };
            begin = DrillPowerCut.WithMethod(begin, state, settings);
            var refusal = DrillRefusals.Of(state, begin, seen, settings);
            if (seen.Clock - due > schedule.Window)
                return [new SkipDrill(
                    schedule.Kind, schedule.Node, seen.Clock, refusal ?? Missed)];
            if (refusal is null)
                return [begin];
        }

        return DueRehearsals(state, seen).Take(1);
    }

    private static IEnumerable<LogCommand> DueRehearsals(ClusterState state, Observations seen)
    {
        foreach (var schedule in state.Rehearsals.Schedules)
        {
            if (Next(schedule.Cron, schedule.After) is not { } due || due > seen.Clock)
                continue;
            var begin = new BeginRehearsal(schedule.Request) { By = "schedule", At = seen.Clock, IsScheduled = true };
            var refusal = RehearsalChecks.Refusal(state, begin, seen);
            if (seen.Clock - due > schedule.Window)
                yield return new ScheduleRehearsal(schedule with { After = seen.Clock, Skipped = refusal ?? Missed });
            else if (refusal is null)
                yield return begin;
        }
    }
}
