using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire.Guests;

namespace AkkaHa.Protocol.Wire.Nodes;

internal static class RollingMapping
{
    public static IReadOnlyList<Codec> Codecs { get; } =
    [
        Codec.Of<RollingQuery, RollingQueryPb>("op.rolling?", _ => new(), RollingQueryPb.Parser, _ => new()),
        Codec.Of<RollingReply, RollingReplyPb>(
            "op.rolling",
            m => new() { Run = m.Run?.ToWire(), WaitsFor = m.WaitsFor },
            RollingReplyPb.Parser,
            w => new(w.Run?.FromWire(), w.WaitsFor)),
        Codec.Of<HostJob, HostJobPb>(
            "lrm.job",
            m => new()
            {
                Id = m.Id,
                Boot = m.Boot.ToWire(),
                Phase = (int)m.Phase,
                Command = m.Command,
                Reboots = m.Reboots,
                Downtime = m.AllowsDowntime,
            },
            HostJobPb.Parser,
            w => new(w.Id, w.Boot.FromWire(), ModelMapping.Enum<RollingPhase>(w.Phase), w.Command, w.Reboots, w.Downtime)),
        Codec.Of<HostJobResult, HostJobResultPb>(
            "lrm.job-result",
            m => new() { Id = m.Id, Failure = m.Failure ?? "" },
            HostJobResultPb.Parser,
            w => new(w.Id, w.Failure.Length == 0 ? null : w.Failure)),
    ];

    public static BeginRollingPb Write(BeginRolling request) => new()
    {
        Nodes = { request.Nodes.Select(node => node.Value) },
        Command = request.Command,
        Reboots = request.Reboots,
        TimeoutTicks = request.Timeout.Ticks,
        AllowsDowntime = request.AllowsDowntime,
        AtTicks = request.At.UtcTicks,
    };

    public static BeginRolling Read(BeginRollingPb wire) =>
        new([.. wire.Nodes.Select(ModelMapping.Node)], wire.Command, wire.Reboots)
        {
            Timeout = TimeSpan.FromTicks(wire.TimeoutTicks),
            AllowsDowntime = wire.AllowsDowntime,
            At = TimeMapping.Time(wire.AtTicks),
        };

    public static RollingRunPb ToWire(this RollingRun run) => new()
    {
        Index = run.Index,
        Request = Write(run.Request),
        Done = run.Done,
        Phase = (int)run.Phase,
        Step = run.Step,
        Boot = run.Boot?.ToWire(),
        Guests = { run.Guests.Select(id => id.ToString()) },
        Stopped = run.Problem is null ? null : new() { Why = run.Problem },
    };

    public static RollingRun FromWire(this RollingRunPb wire) =>
        new(wire.Index, Read(wire.Request ?? throw ModelMapping.Missing("request")))
        {
            Done = wire.Done,
            Phase = ModelMapping.Enum<RollingPhase>(wire.Phase),
            Step = wire.Step,
            Boot = wire.Boot?.FromWire(),
            Guests = [.. wire.Guests.Select(ResourceId.Parse)],
            Problem = wire.Stopped?.Why,
        };
}
