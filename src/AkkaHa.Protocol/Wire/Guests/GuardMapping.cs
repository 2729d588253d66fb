using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Starts;
using AkkaHa.Core.State;

namespace AkkaHa.Protocol.Wire.Guests;

/// <summary>The wire form of the start guard's messages and records.</summary>
internal static class GuardMapping
{
    public static IReadOnlyList<Codec> Codecs { get; } =
    [
        Codec.Of<GuardReport, GuardReportPb>(
            "guard.report",
            m => new GuardReportPb
            {
                Boot = m.Boot.ToWire(),
                Digest = m.Digest,
                Enforcing = m.IsEnforcing,
                Scanned = m.Copies is not null,
                Copies = { m.Copies?.Select(id => id.ToString()) ?? [] },
            },
            GuardReportPb.Parser,
            w => new GuardReport(
                w.Boot.FromWire(), w.Digest, w.Enforcing, w.Scanned ? [.. w.Copies.Select(ResourceId.Parse)] : null)),
        Codec.Of<GuardReply, GuardReplyPb>(
            "guard.reply",
            m => new GuardReplyPb
            {
                Replaces = m.List is not null,
                List = { m.List?.Select(WriteEntry) ?? [] },
                Settled = m.IsSettled,
                Unlisted = { m.Unlisted.Select(uuid => uuid.ToWire()) },
                UnlistedIds = { m.UnlistedIds.Select(id => id.ToString()) },
                AsOf = m.AsOf.ToWire(),
            },
            GuardReplyPb.Parser,
            w => new GuardReply(w.Replaces ? [.. w.List.Select(ReadEntry)] : null, w.Settled)
            {
                Unlisted = [.. w.Unlisted.Select(ModelMapping.Uuid)],
                UnlistedIds = [.. w.UnlistedIds.Select(ResourceId.Parse)],
                AsOf = w.AsOf.FromWire(),
            }),
        Codec.Of<PermitRequest, PermitRequestPb>("guard.permit?", WriteRequest, PermitRequestPb.Parser, ReadRequest),
    ];

    // Earlier versions stall on an unknown command, but skip an unknown field beside a no-op.
    public static LogCommandPb Write(AcknowledgeGuard command) => new()
    {
        NoOp = new NoOpPb(),
        AcknowledgeGuard =
            new() { Node = command.Node.Value, Added = { command.Added }, Removed = { command.Removed } },
    };

    public static AcknowledgeGuard Read(AcknowledgeGuardPb wire) =>
        new(ModelMapping.Node(wire.Node), [.. wire.Added], [.. wire.Removed]);

    public static IEnumerable<GuardRecordPb> Write(ImmutableSortedDictionary<NodeName, GuardRecord> guards) =>
        guards.Select(g =>
            new GuardRecordPb { Node = g.Key.Value, Identity = g.Value.Identity, Entries = { g.Value.Entries } });

    public static ImmutableSortedDictionary<NodeName, GuardRecord> Read(IEnumerable<GuardRecordPb> wire) =>
        wire.ToImmutableSortedDictionary(
            g => ModelMapping.Node(g.Node), g => new GuardRecord(g.Identity, [.. g.Entries]));

    private static PermitRequestPb WriteRequest(PermitRequest request)
    {
        var wire = new PermitRequestPb
        {
            Boot = request.Boot.ToWire(),
            Id = request.Id.ToString(),
            Migration = request.IsMigration,
            StaleMemory = request.HasStaleMemory,
            UnlistedDisks = { request.UnlistedDisks },
        };
        if (request.Waited is { } waited)
            wire.WaitedTicks = waited.Ticks;
        return wire;
    }

    private static PermitRequest ReadRequest(PermitRequestPb wire) =>
        new(wire.Boot.FromWire(), ResourceId.Parse(wire.Id), wire.Migration)
        {
            HasStaleMemory = wire.StaleMemory,
            UnlistedDisks = [.. wire.UnlistedDisks],
            Waited = TimeMapping.Duration(wire.HasWaitedTicks, wire.WaitedTicks),
        };

    private static GuardEntryPb WriteEntry(GuardEntry entry) =>
        new() { Id = entry.Id.ToString(), Uuid = entry.Uuid.ToWire(), Disks = { entry.Disks } };

    private static GuardEntry ReadEntry(GuardEntryPb wire) =>
        new(ResourceId.Parse(wire.Id), ModelMapping.Uuid(wire.Uuid), [.. wire.Disks]);
}
