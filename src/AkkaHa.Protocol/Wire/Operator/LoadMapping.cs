using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Balancing;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire.Guests;

namespace AkkaHa.Protocol.Wire.Operator;

/// <summary>The wire form of the load, balancing and protection messages.</summary>
internal static class LoadMapping
{
    public static IReadOnlyList<Codec> Codecs { get; } =
    [
        Query("lrm.load?", new LoadRequest()),
        Query("op.activity?", new ActivityQuery()),
        Query("op.protection?", new ProtectionQuery()),
        Query("op.checklist?", new ChecklistQuery()),
        Codec.Of<NodeLoad, NodeLoadPb>("lrm.load", Write, NodeLoadPb.Parser, Read),
        Codec.Of<ActivityReply, ActivityReplyPb>(
            "op.activity",
            m => new() { Nodes = { m.Nodes.Select(Write) }, Migrations = { m.Migrations.Select(Write) } },
            ActivityReplyPb.Parser,
            w => new([.. w.Nodes.Select(Read)], [.. w.Migrations.Select(Read)])),
        Codec.Of<RebalanceRequest, RebalanceRequestPb>(
            "op.rebalance?", m => new() { Applies = m.Applies, By = m.By }, RebalanceRequestPb.Parser, w => new(w.Applies, w.By)),
        Codec.Of<RebalanceReply, RebalanceReplyPb>(
            "op.rebalance",
            m => new()
            {
                Nodes = { m.Plan.Nodes.Select(Write) },
                Moves = { m.Plan.Moves.Select(Write) },
                Balanced = m.Plan.IsBalanced,
                Running = m.IsRunning,
            },
            RebalanceReplyPb.Parser,
            w => new(new([.. w.Nodes.Select(Read)], [.. w.Moves.Select(Read)], w.Balanced), w.Running)),
        Codec.Of<ProtectionReply, ProtectionReplyPb>(
            "op.protection",
            m => new() { Guests = { m.Guests.Select(VerdictMapping.Write) } },
            ProtectionReplyPb.Parser,
            w => new([.. w.Guests.Select(VerdictMapping.Read)])),
        Codec.Of<ChecklistReply, ChecklistReplyPb>(
            "op.checklist",
            m => new() { Minimum = { m.Minimum.Select(Write) }, Production = { m.Production.Select(Write) } },
            ChecklistReplyPb.Parser,
            w => new([.. w.Minimum.Select(Read)], [.. w.Production.Select(Read)])),
    ];

    private static Codec Query<T>(string manifest, T query)
        where T : class => Codec.Of<T, PlainQueryPb>(manifest, _ => new(), PlainQueryPb.Parser, _ => query);

    private static UsagePb Write(Usage m) => new() { Cpus = m.Cpus, MemoryMib = m.MemoryMib };

    private static Usage Read(UsagePb? w) => w is null ? throw ModelMapping.Missing("usage") : new(w.Cpus, w.MemoryMib);

    private static NodeLoadPb Write(NodeLoad m) => new()
    {
        Node = m.Node.Value,
        Capacity = Write(m.Capacity),
        Used = Write(m.Used),
        Guests = { m.Guests.ToDictionary(g => g.Key.ToString(), g => Write(g.Value)) },
    };

    private static NodeLoad Read(NodeLoadPb w) => new(
        new(w.Node), Read(w.Capacity), Read(w.Used),
        w.Guests.ToImmutableSortedDictionary(g => ResourceId.Parse(g.Key), g => Read(g.Value)));

    private static MigrationStatusPb Write(MigrationStatus m) =>
        new() { Id = m.Id.ToString(), From = m.From.Value, To = m.To.Value, Percent = m.Percent };

    private static MigrationStatus Read(MigrationStatusPb w) => new(ResourceId.Parse(w.Id), new(w.From), new(w.To), w.Percent);

    private static BalancedNodePb Write(BalancedNode m) =>
        new() { Node = m.Node.Value, Capacity = Write(m.Capacity), Before = Write(m.Before), After = Write(m.After) };

    private static BalancedNode Read(BalancedNodePb w) => new(new(w.Node), Read(w.Capacity), Read(w.Before), Read(w.After));

    private static BalanceMovePb Write(BalanceMove m) =>
        new() { Guests = { m.Guests.Select(id => id.ToString()) }, From = m.From.Value, To = m.To.Value };

    private static BalanceMove Read(BalanceMovePb w) => new([.. w.Guests.Select(ResourceId.Parse)], new(w.From), new(w.To));

    private static ReadinessPointPb Write(ReadinessPoint m) => new() { Name = m.Name, Problem = m.Problem ?? "", Remedy = m.Remedy };

    private static ReadinessPoint Read(ReadinessPointPb w) => new(w.Name, w.Problem.Length == 0 ? null : w.Problem, w.Remedy);
}
