using System.Collections.Immutable;
using AkkaHa.Client;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Answers;

/// <summary>Converts drills between the state log's records and the API's.</summary>
internal static class DrillAnswers
{
    /// <summary>The reports, newest first, each compared with the previous drill of its kind.</summary>
    public static IReadOnlyList<DrillReport> Reports(DrillReply reply) =>
    [
        .. from drill in reply.Drills.Reverse()
           let before = reply.Drills.FindLast(other => other.Kind == drill.Kind && other.Index < drill.Index)
           let outages = reply.Outages.FindAll(outage => outage.Drill == drill.Index && outage.IsOfNode)
           // Each host of a zone has its own, and none of them sums up the drill.
           select Of(drill, before) with { Outage = outages is [var only] ? OutageAnswers.Of(only) : null },
    ];

    /// <exception cref="FormatException">A value is invalid.</exception>
    public static BeginDrill FromApi(NewDrill drill) => new((Core.State.DrillKind)drill.Kind, new NodeName(drill.Node))
    {
        Rto = Time.FromApi(drill.RtoSeconds, "rtoSeconds"),
        RisksAll = drill.AllGuests,
        AllowsDowntime = drill.AllowDowntime,
        IsForced = drill.Force,
    };

    public static IReadOnlyList<ScheduledDrill> ToApi(ImmutableList<DrillSchedule> schedules) =>
        [.. schedules.Select(s => new ScheduledDrill(
            (Client.DrillKind)s.Kind, s.Node.Value,
            new DrillTimes
            {
                Cron = s.Cron,
                WindowSeconds = s.Window.TotalSeconds,
                RtoSeconds = s.Rto.TotalSeconds,
                AllGuests = s.RisksAll,
                AllowDowntime = s.AllowsDowntime,
            },
            DrillCalendar.Next(s), s.Skipped))];

    /// <exception cref="FormatException">A value is invalid.</exception>
    public static ScheduleDrill FromApi(string kind, string node, DrillTimes times) =>
        new(new DrillSchedule(DrillTexts.Kind(kind), new NodeName(node), times.Cron)
        {
            Window = Time.FromApi(times.WindowSeconds, "windowSeconds"),
            Rto = Time.FromApi(times.RtoSeconds, "rtoSeconds"),
            RisksAll = times.AllGuests,
            AllowsDowntime = times.AllowDowntime,
        });

    private static DrillReport Of(Drill drill, Drill? before)
    {
        var origin = drill.StruckAt ?? drill.BegunAt;
        return new DrillReport
        {
            Id = drill.Index,
            Drill = DrillTexts.Name(drill.Kind),
            Node = drill.Node.Value,
            Date = drill.BegunAt,
            Method = DrillTexts.Method(drill),
            Expected = DrillTexts.Expected(drill),
            Result = Result(drill),
            FailoverSeconds = Failover(drill),
            RtoSeconds = drill.Interrupts ? drill.Rto.TotalSeconds : null,
            Conflicts = drill.Conflicts,
            Tester = drill.By,
            Timeline = [.. drill.Timeline.Select(m => new Client.DrillMoment(Seconds(m.At - origin), m.Event, m.Subject, m.Text))],
            Vms = [.. drill.Guests.Select(g => new DrillVm(
                g.Id.ToString(), g.From.Value, g.To?.Value, g.RunsAt is { } at ? Seconds(at - origin) : null))],
            Issues = [.. drill.Issues.Append(drill.Interrupted is { } why ? $"interrupted: {why}" : null).OfType<string>()],
            Before = before is null ? null : new DrillBefore(before.Index, before.BegunAt, Result(before), Failover(before)),
        };
    }

    private static string Result(Drill drill) => drill.IsOpen ? "OPEN" : drill.HasPassed ? "PASS" : "FAIL";

    private static double? Failover(Drill drill) =>
        drill.Interrupts && drill.RecoveredAt - drill.StruckAt is { } took ? Seconds(took) : null;

    private static double Seconds(TimeSpan time) => Math.Round(time.TotalSeconds, 3);
}
