using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Core.State.Drills;
using AkkaHa.Protocol.Wire.Guests;

namespace AkkaHa.Protocol.Wire.Operator;

/// <summary>The log commands and the state of rehearsals.</summary>
internal static class RehearsalMapping
{
    public static LogCommandPb? WriteCommand(LogCommand command) => command switch
    {
        BeginRehearsal c => new() { BeginRehearsal = Write(c) },
        RecordRehearsal c => new() { RecordRehearsal = Write(c.Result) },
        StopRehearsal c => new() { StopRehearsal = new() { Why = c.Why, AtTicks = c.At.UtcTicks } },
        ScheduleRehearsal c => new() { ScheduleRehearsal = Write(c.Schedule) },
        UnscheduleRehearsal c => new() { UnscheduleRehearsal = new() { Guest = $"{c.Guest}" } },
        _ => null,
    };

    public static LogCommand? ReadCommand(LogCommandPb? wire) => wire switch
    {
        { BeginRehearsal: { } w } => Read(w),
        { RecordRehearsal: { } w } => new RecordRehearsal(Read(w)),
        { StopRehearsal: { } w } => new StopRehearsal(w.Why, TimeMapping.Time(w.AtTicks)),
        { ScheduleRehearsal: { } w } => new ScheduleRehearsal(Read(w)),
        { UnscheduleRehearsal: { } w } => new UnscheduleRehearsal(GuestOrAll(w.Guest)),
        _ => null,
    };

    public static RehearsalBookPb Write(RehearsalBook m) => new()
    {
        Runs = { m.Runs.Select(Write) },
        Schedules = { m.Schedules.Select(Write) },
        Standing = { m.Standing.Values.SelectMany(results => results).Select(Write) },
    };

    public static RehearsalBook Read(RehearsalBookPb w) => new()
    {
        Runs = [.. w.Runs.Select(Read)],
        Schedules = [.. w.Schedules.Select(Read)],
        Standing = w.Standing.Select(Read).GroupBy(result => result.Guest)
            .ToImmutableSortedDictionary(guest => guest.Key, guest => guest.ToImmutableList()),
    };

    public static RehearsalResultPb Write(RehearsalResult m) => new()
    {
        Guest = $"{m.Guest}",
        Node = $"{m.Node}",
        AtTicks = m.At.UtcTicks,
        Outcome = Write(m.Outcome),
        Run = m.Run,
        Name = m.Name,
        Fingerprint = m.Fingerprint,
        Fencing = Write(m.Fencing),
        HandOverDelayTicks = m.HandOverDelay.Ticks,
        Rto = Write(m.Rto),
    };

    public static RehearsalResult Read(RehearsalResultPb w) =>
        new(ResourceId.Parse(w.Guest), ModelMapping.NodeOrNull(w.Node), TimeMapping.Time(w.AtTicks), Read(Given(w.Outcome)))
        {
            Run = w.Run,
            Name = w.Name,
            Fingerprint = w.Fingerprint,
            Fencing = Read(w.Fencing),
            HandOverDelay = TimeSpan.FromTicks(w.HandOverDelayTicks),
            Rto = Read(w.Rto),
        };

    public static RehearsalOutcomePb Write(RehearsalOutcome m) => new()
    {
        Verdict = (int)m.Verdict,
        Detail = m.Detail,
        Start = Write(m.Start),
        Boot = Write(m.Boot),
        Ran = m.HasRun,
        Screenshot = m.HasScreenshot,
    };

    public static RehearsalOutcome Read(RehearsalOutcomePb w) =>
        new(ModelMapping.Enum<RehearsalVerdict>(w.Verdict), w.Detail)
        {
            Start = Read(w.Start),
            Boot = Read(w.Boot),
            HasRun = w.Ran,
            HasScreenshot = w.Screenshot,
        };

    public static ResourceId? GuestOrAll(string id) => id.Length == 0 ? null : ResourceId.Parse(id);

    public static T Given<T>(T? field) => field ?? throw ModelMapping.Missing(typeof(T).Name);

    private static RehearsalRunPb Write(RehearsalRun m) => new()
    {
        Index = m.Index,
        Epoch = m.Epoch.ToWire(),
        Begin = Write(m.Begin),
        Pending = { m.Pending.Select(id => $"{id}") },
        Results = { m.Results.Select(Write) },
    };

    private static RehearsalRun Read(RehearsalRunPb w) => new(w.Index, w.Epoch.FromWire(), Read(Given(w.Begin)))
    {
        Pending = [.. w.Pending.Select(ResourceId.Parse)],
        Results = [.. w.Results.Select(Read)],
    };

    private static BeginRehearsalPb Write(BeginRehearsal m) =>
        new() { Request = Write(m.Request), By = m.By, AtTicks = m.At.UtcTicks, Scheduled = m.IsScheduled };

    private static BeginRehearsal Read(BeginRehearsalPb w) =>
        new(Read(Given(w.Request))) { By = w.By, At = TimeMapping.Time(w.AtTicks), IsScheduled = w.Scheduled };

    private static RehearsalSchedulePb Write(RehearsalSchedule m) => new()
    {
        Request = Write(m.Request),
        Cron = m.Cron,
        WindowTicks = m.Window.Ticks,
        AfterTicks = m.After.UtcTicks,
        Skipped = m.Skipped ?? "",
    };

    private static RehearsalSchedule Read(RehearsalSchedulePb w) =>
        new(Read(Given(w.Request)), w.Cron, TimeSpan.FromTicks(w.WindowTicks))
        {
            After = TimeMapping.Time(w.AfterTicks),
            Skipped = w.Skipped.Length == 0 ? null : w.Skipped,
        };

    private static RehearsalRequestPb Write(RehearsalRequest m) => new()
    {
        Guest = $"{m.Guest}",
        Boots = m.Boots,
        On = $"{m.On}",
        TimeoutTicks = m.BootTimeout.Ticks,
        Rto = Write(m.Rto),
    };

    private static RehearsalRequest Read(RehearsalRequestPb w) => new(GuestOrAll(w.Guest), w.Boots)
    {
        On = ModelMapping.NodeOrNull(w.On),
        BootTimeout = TimeSpan.FromTicks(w.TimeoutTicks),
        Rto = Read(w.Rto),
    };

    private static TicksPb? Write(TimeSpan? time) => time is { Ticks: var ticks } ? new() { Ticks = ticks } : null;

    private static TimeSpan? Read(TicksPb? w) => w is null ? null : TimeSpan.FromTicks(w.Ticks);
}
