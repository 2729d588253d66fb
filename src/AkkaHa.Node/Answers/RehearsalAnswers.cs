using System.Text.Json;
using AkkaHa.Client;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Core.State.Drills;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Answers;

/// <summary>Converts rehearsals between the state log's records and the API's.</summary>
internal static class RehearsalAnswers
{
    /// <exception cref="FormatException">A value is invalid.</exception>
    public static RehearsalRequest FromApi(NewRehearsal request) =>
        new(request.Guest is { } id ? ResourceId.Parse(id) : null, request.Boot)
        {
            On = request.On is { } node ? new NodeName(node) : null,
            BootTimeout = Time.FromApi(request.TimeoutSeconds, "timeoutSeconds"),
            Rto = Time.FromApi(request.RtoSeconds, "rtoSeconds"),
        };

    /// <exception cref="FormatException">A value is invalid.</exception>
    public static ScheduleRehearsal FromApi(RehearsalTimes times) =>
        new(new RehearsalSchedule(
            FromApi(times.Rehearsal), times.Cron, Time.FromApi(times.WindowSeconds, "windowSeconds")));

    /// <summary>Newest first.</summary>
    public static IReadOnlyList<RehearsalReport> Reports(RehearsalReply reply) =>
        reply.Runs.ConvertAll(Report).Reverse();

    public static IReadOnlyList<ScheduledRehearsal> Schedules(RehearsalReply reply) => reply.Schedules.ConvertAll(s =>
        new ScheduledRehearsal(
            new(ToApi(s.Request), s.Cron, s.Window.TotalSeconds), DrillCalendar.Next(s.Cron, s.After), s.Skipped));

    public static IReadOnlyList<GuestRehearsal> Of(RecoveryReply reply) => reply.Guests.ConvertAll(guest =>
        guest.Result is { } result
            ? ToApi(result) with { Name = guest.Name, Outdated = guest.IsOutdated }
            : new($"{guest.Guest}", guest.Name, Word(RehearsalVerdict.NotRehearsed), ""));

    private static RehearsalReport Report(RehearsalRun run) => new(
        run.Index,
        run.Begin.At,
        run.Begin.By,
        ToApi(run.Begin.Request),
        run.IsOpen ? "OPEN" : run.HasFailed ? "FAIL" : run.HasPassed ? "PASS" : "INCOMPLETE",
        run.Results.ConvertAll(ToApi),
        run.Pending.ConvertAll(id => $"{id}"));

    private static NewRehearsal ToApi(RehearsalRequest request) => new(
        request.Guest?.ToString(), request.Boots, request.On?.Value, request.BootTimeout.TotalSeconds, Seconds(
            request.Rto));

    private static GuestRehearsal ToApi(RehearsalResult result) =>
        new($"{result.Guest}", result.Name, Word(result.Outcome.Verdict), result.Outcome.Detail)
        {
            Rehearsal = result.Run,
            Date = result.At,
            Target = result.Node?.Value,
            FenceSeconds = Seconds(result.Fencing),
            StartSeconds = Seconds(result.Outcome.Start),
            BootSeconds = Seconds(result.Outcome.Boot),
            RecoverySeconds = Seconds(result.RecoveryTime),
            RtoSeconds = Seconds(result.Rto),
            MissesRto = result.MissesRto,
            HasScreenshot = result.Outcome.HasScreenshot,
        };

    private static string Word(RehearsalVerdict verdict) => JsonNamingPolicy.KebabCaseLower.ConvertName($"{verdict}");

    private static double? Seconds(TimeSpan? time) => time is { } known ? Math.Round(known.TotalSeconds, 3) : null;
}
