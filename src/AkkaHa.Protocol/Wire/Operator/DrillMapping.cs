using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire.Guests;

namespace AkkaHa.Protocol.Wire.Operator;

internal static class DrillMapping
{
    public static IReadOnlyList<Codec> Codecs { get; } =
    [
        Codec.Of<DrillFault, DrillBlowPb>(
            "lrm.blow",
            m => new DrillBlowPb
            {
                Session = m.Session.ToWire(),
                Drill = m.Drill,
                Kind = (int)m.Kind,
                LastsTicks = m.Lasts.Ticks,
                Spared = { m.Spared.Select(node => node.Value) },
            },
            DrillBlowPb.Parser,
            w => new DrillFault(
                w.Session.FromWire(), w.Drill, ModelMapping.Enum<DrillKind>(w.Kind), TimeSpan.FromTicks(w.LastsTicks))
            {
                Spared = [.. w.Spared.Select(ModelMapping.Node)],
            }),
        Codec.Of<DrillPowerCut, DrillPowerCutPb>(
            "drill.power-cut",
            m => new() { Drill = m.Drill, Distrusted = { m.Distrusted } },
            DrillPowerCutPb.Parser,
            w => new(w.Drill, [.. w.Distrusted])),
        Codec.Of<DrillProblem, DrillProblemPb>(
            "lrm.blow-failed",
            m => new DrillProblemPb { Drill = m.Drill, Problem = m.Problem },
            DrillProblemPb.Parser,
            w => new DrillProblem(w.Drill, w.Problem)),
        Codec.Of<DrillQuery, DrillQueryPb>("op.drills?", _ => new DrillQueryPb(), DrillQueryPb.Parser, _ => DrillQuery.Instance),
        Codec.Of<DrillReply, DrillReplyPb>(
            "op.drills",
            m => new DrillReplyPb
            {
                Drills = { m.Drills.Select(ToWire) },
                Schedules = { m.Schedules.Select(ToWire) },
                Outages = { m.Outages.Select(OutageMapping.Write) },
            },
            DrillReplyPb.Parser,
            w => new DrillReply([.. w.Drills.Select(FromWire)], [.. w.Schedules.Select(FromWire)])
            {
                Outages = [.. w.Outages.Select(OutageMapping.Read)],
            }),
    ];

    public static LogCommandPb? ToWire(LogCommand command) => command switch
    {
        BeginDrill c => new LogCommandPb
        {
            BeginDrill = new BeginDrillPb
            {
                Kind = (int)c.Kind,
                Node = c.Node.Value,
                RtoTicks = c.Rto.Ticks,
                RisksAll = c.RisksAll,
                AllowsDowntime = c.AllowsDowntime,
                Forced = c.IsForced,
                By = c.By,
                AtTicks = c.At.UtcTicks,
                Scheduled = c.IsScheduled,
                CutsPower = c.CutsPower,
                UsesWatchdog = c.UsesWatchdog,
            },
        },
        StopDrill c => new LogCommandPb { StopDrill = new StopDrillPb { Why = c.Why } },
        StepDrill c => new LogCommandPb { StepDrill = ToWire(c) },
        ScheduleDrill c => new LogCommandPb { ScheduleDrill = new ScheduleDrillPb { Schedule = c.Schedule.ToWire() } },
        UnscheduleDrill c =>
            new LogCommandPb { UnscheduleDrill = new UnscheduleDrillPb { Kind = (int)c.Kind, Node = c.Node.Value } },
        SkipDrill c => new LogCommandPb
        {
            SkipDrill = new SkipDrillPb
            {
                Kind = (int)c.Kind,
                Node = c.Node.Value,
                AtTicks = c.At.UtcTicks,
                Why = c.Why,
            },
        },
        _ => null,
    };

    public static LogCommand? FromWire(LogCommandPb? wire) => wire?.CommandCase switch
    {
        LogCommandPb.CommandOneofCase.BeginDrill => new BeginDrill(
            ModelMapping.Enum<DrillKind>(wire.BeginDrill.Kind), ModelMapping.Node(wire.BeginDrill.Node))
        {
            Rto = TimeSpan.FromTicks(wire.BeginDrill.RtoTicks),
            RisksAll = wire.BeginDrill.RisksAll,
            AllowsDowntime = wire.BeginDrill.AllowsDowntime,
            IsForced = wire.BeginDrill.Forced,
            By = wire.BeginDrill.By,
            At = TimeMapping.Time(wire.BeginDrill.AtTicks),
            IsScheduled = wire.BeginDrill.Scheduled,
            CutsPower = wire.BeginDrill.CutsPower,
            UsesWatchdog = wire.BeginDrill.UsesWatchdog,
        },
        LogCommandPb.CommandOneofCase.StopDrill => new StopDrill(wire.StopDrill.Why),
        LogCommandPb.CommandOneofCase.StepDrill => FromWire(wire.StepDrill),
        LogCommandPb.CommandOneofCase.ScheduleDrill =>
            new ScheduleDrill((wire.ScheduleDrill.Schedule ?? throw ModelMapping.Missing("schedule")).FromWire()),
        LogCommandPb.CommandOneofCase.UnscheduleDrill =>
            new UnscheduleDrill(
                ModelMapping.Enum<DrillKind>(wire.UnscheduleDrill.Kind), ModelMapping.Node(wire.UnscheduleDrill.Node)),
        LogCommandPb.CommandOneofCase.SkipDrill => new SkipDrill(
            ModelMapping.Enum<DrillKind>(wire.SkipDrill.Kind),
            ModelMapping.Node(wire.SkipDrill.Node),
            TimeMapping.Time(wire.SkipDrill.AtTicks),
            wire.SkipDrill.Why),
        _ => null,
    };

    public static DrillSchedulePb ToWire(this DrillSchedule schedule)
    {
        var wire = new DrillSchedulePb
        {
            Kind = (int)schedule.Kind,
            Node = schedule.Node.Value,
            Cron = schedule.Cron,
            WindowTicks = schedule.Window.Ticks,
            RtoTicks = schedule.Rto.Ticks,
            RisksAll = schedule.RisksAll,
            AllowsDowntime = schedule.AllowsDowntime,
            AfterTicks = schedule.After.UtcTicks,
        };
        if (schedule.Skipped is { } skipped)
            wire.Skipped = skipped;
        return wire;
    }

    public static DrillSchedule FromWire(this DrillSchedulePb wire) => new(
        ModelMapping.Enum<DrillKind>(wire.Kind), ModelMapping.Node(wire.Node), wire.Cron)
    {
        Window = TimeSpan.FromTicks(wire.WindowTicks),
        Rto = TimeSpan.FromTicks(wire.RtoTicks),
        RisksAll = wire.RisksAll,
        AllowsDowntime = wire.AllowsDowntime,
        After = TimeMapping.Time(wire.AfterTicks),
        Skipped = wire.HasSkipped ? wire.Skipped : null,
    };

    public static DrillPb ToWire(this Drill drill)
    {
        var wire = new DrillPb
        {
            Index = drill.Index,
            Kind = (int)drill.Kind,
            Node = drill.Node.Value,
            BegunAtTicks = drill.BegunAt.UtcTicks,
            Phase = (int)drill.Phase,
            PhaseSinceTicks = drill.PhaseSince.UtcTicks,
            By = drill.By,
            RtoTicks = drill.Rto.Ticks,
            RisksAll = drill.RisksAll,
            AllowsDowntime = drill.AllowsDowntime,
            Forced = drill.IsForced,
            CutsPower = drill.CutsPower,
            UsesWatchdog = drill.UsesWatchdog,
            StruckIn = drill.StruckIn == default ? null : drill.StruckIn.ToWire(),
            StruckSession = drill.StruckSession?.ToWire(),
            Zone = { drill.Zone.Select(ToWire) },
            Guests = { drill.Guests.Select(ToWire) },
            Timeline = { drill.Timeline.Select(ToWire) },
            Issues = { drill.Issues },
        };
        if (drill.StruckAt is { } struck)
            wire.StruckAtTicks = struck.UtcTicks;
        if (drill.RecoveredAt is { } recovered)
            wire.RecoveredAtTicks = recovered.UtcTicks;
        if (drill.Interrupted is { } interrupted)
            wire.Interrupted = interrupted;
        if (drill.ConflictsBefore is { } before)
            wire.ConflictsBefore = before;
        if (drill.Conflicts is { } conflicts)
            wire.Conflicts = conflicts;
        return wire;
    }

    public static Drill FromWire(this DrillPb wire) => new(
        wire.Index, ModelMapping.Enum<DrillKind>(wire.Kind), ModelMapping.Node(wire.Node), TimeMapping.Time(wire.BegunAtTicks))
    {
        Phase = ModelMapping.Enum<DrillPhase>(wire.Phase),
        PhaseSince = TimeMapping.Time(wire.PhaseSinceTicks),
        By = wire.By,
        Rto = TimeSpan.FromTicks(wire.RtoTicks),
        RisksAll = wire.RisksAll,
        AllowsDowntime = wire.AllowsDowntime,
        IsForced = wire.Forced,
        CutsPower = wire.CutsPower,
        UsesWatchdog = wire.UsesWatchdog,
        StruckAt = TimeMapping.Time(wire.HasStruckAtTicks, wire.StruckAtTicks),
        StruckIn = wire.StruckIn?.FromWire() ?? default,
        StruckSession = wire.StruckSession?.FromWire(),
        RecoveredAt = TimeMapping.Time(wire.HasRecoveredAtTicks, wire.RecoveredAtTicks),
        Interrupted = wire.HasInterrupted ? wire.Interrupted : null,
        Zone = [.. wire.Zone.Select(h => new DrillHost(ModelMapping.Node(h.Node), h.StruckSession?.FromWire()))],
        Guests = [.. wire.Guests.Select(FromWire)],
        Timeline = [.. wire.Timeline.Select(FromWire)],
        Issues = [.. wire.Issues],
        ConflictsBefore = wire.HasConflictsBefore ? wire.ConflictsBefore : null,
        Conflicts = wire.HasConflicts ? wire.Conflicts : null,
    };

    private static StepDrillPb ToWire(StepDrill step)
    {
        var wire = new StepDrillPb
        {
            Drill = step.Drill,
            Phase = (int)step.Phase,
            AtTicks = step.At.UtcTicks,
            Moments = { step.Moments.Select(ToWire) },
            Recovered = { step.Recovered.Select(ToWire) },
            Issues = { step.Issues },
        };
        if (step.Interrupted is { } interrupted)
            wire.Interrupted = interrupted;
        if (step.RecoveredAt is { } recovered)
            wire.RecoveredAtTicks = recovered.UtcTicks;
        if (step.Conflicts is { } conflicts)
            wire.Conflicts = conflicts;
        return wire;
    }

    private static StepDrill FromWire(StepDrillPb wire) => new(
        wire.Drill, ModelMapping.Enum<DrillPhase>(wire.Phase), TimeMapping.Time(wire.AtTicks))
    {
        Moments = [.. wire.Moments.Select(FromWire)],
        Recovered = [.. wire.Recovered.Select(FromWire)],
        Issues = [.. wire.Issues],
        Interrupted = wire.HasInterrupted ? wire.Interrupted : null,
        RecoveredAt = TimeMapping.Time(wire.HasRecoveredAtTicks, wire.RecoveredAtTicks),
        Conflicts = wire.HasConflicts ? wire.Conflicts : null,
    };

    private static DrillHostPb ToWire(DrillHost host) =>
        new() { Node = host.Node.Value, StruckSession = host.StruckSession?.ToWire() };

    private static DrillMomentPb ToWire(DrillMoment moment) =>
        new() { AtTicks = moment.At.UtcTicks, Event = moment.Event, Subject = moment.Subject, Text = moment.Text };

    private static DrillMoment FromWire(DrillMomentPb wire) =>
        new(TimeMapping.Time(wire.AtTicks), wire.Event, wire.Subject, wire.Text);

    private static DrillGuestPb ToWire(DrillGuest guest)
    {
        var wire = new DrillGuestPb { Id = guest.Id.ToString(), From = guest.From.Value, To = guest.To?.Value ?? "" };
        if (guest.RunsAt is { } at)
            wire.RunsAtTicks = at.UtcTicks;
        return wire;
    }

    private static DrillGuest FromWire(DrillGuestPb wire) => new(ResourceId.Parse(wire.Id), ModelMapping.Node(wire.From))
    {
        To = ModelMapping.NodeOrNull(wire.To),
        RunsAt = TimeMapping.Time(wire.HasRunsAtTicks, wire.RunsAtTicks),
    };
}
