using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire.Guests;

namespace AkkaHa.Protocol.Wire.Operator;

internal static class PlacementQueryMapping
{
    public static ResourceQueryPb ToWire(this ResourceQuery query)
    {
        var wire = new ResourceQueryPb { Id = query.Id?.ToString() ?? "", AllGuests = query.IncludesAll };
        wire.KnownIndex = query.KnownIndex;
        if (query.DriverDigest is { } digest)
            wire.DriverDigest = digest;
        return wire;
    }

    public static ResourceQuery FromWire(this ResourceQueryPb wire) => new(wire.Id.Length == 0 ? null : ResourceId.Parse(wire.Id))
    {
        DriverDigest = wire.HasDriverDigest ? wire.DriverDigest : null,
        IncludesAll = wire.AllGuests,
        KnownIndex = wire.KnownIndex,
    };

    public static ResourceReplyPb ToWire(this ResourceReply reply)
    {
        var wire = new ResourceReplyPb { Stale = reply.IsStale, Digest = reply.Digest };
        (wire.Index, wire.Partial) = (reply.Index, reply.IsPartial);
        wire.Resources.AddRange(reply.Resources.Select(r => r.ToWire()));
        wire.Groups.AddRange(reply.Groups.Select(g => g.ToWire()));
        wire.Rules.AddRange(reply.Rules.Select(r => r.ToWire()));
        wire.Hosts.Add(reply.Hosts.ToDictionary(host => host.Key.Value, host => (int)host.Value));
        return wire;
    }

    public static ResourceReply FromWire(this ResourceReplyPb wire) =>
        new([.. wire.Resources.Select(r => r.FromWire())],
            [.. wire.Groups.Select(g => g.FromWire())],
            [.. wire.Rules.Select(r => r.FromWire())])
        {
            IsStale = wire.Stale,
            Digest = wire.Digest,
            Index = wire.Index,
            IsPartial = wire.Partial,
            Hosts = wire.Hosts.ToImmutableSortedDictionary(h => new NodeName(h.Key), h => (HostState)h.Value),
        };

    public static ExplainReplyPb ToWire(this ExplainReply reply)
    {
        var wire = new ExplainReplyPb { Id = reply.Id.ToString(), Standing = reply.Standing, Why = reply.Why };
        wire.Verdict = reply.Verdict is null ? null : VerdictMapping.Write(reply.Verdict);
        wire.Rules.AddRange(reply.Rules);
        foreach (var node in reply.Nodes)
        {
            var entry = new ExplainedNodePb
            {
                Node = node.Node.Value,
                Refusal = node.Refusal,
                Running = node.Running,
                FreeMemoryMib = node.FreeMemoryMib,
                Current = node.IsCurrent,
                Chosen = node.IsChosen,
            };
            if (node.Priority is { } priority)
                entry.Priority = priority;
            wire.Nodes.Add(entry);
        }

        return wire;
    }

    public static ExplainReply FromWire(this ExplainReplyPb wire) => new(
        ResourceId.Parse(wire.Id), wire.Standing, wire.Why, [.. wire.Rules],
        [
            .. wire.Nodes.Select(n => new ExplainedNode(
                ModelMapping.Node(n.Node),
                n.Refusal,
                n.HasPriority ? n.Priority : null,
                n.Running,
                n.FreeMemoryMib,
                n.Current,
                n.Chosen)),
        ])
    {
        Verdict = wire.Verdict is null ? null : VerdictMapping.Read(wire.Verdict),
    };

    public static PlanRequestPb ToWire(this PlanRequest request)
    {
        var wire = new PlanRequestPb();
        wire.Fail.AddRange(request.Fail.Select(n => n.Value));
        return wire;
    }

    public static PlanRequest FromWire(this PlanRequestPb wire) => new([.. wire.Fail.Select(ModelMapping.Node)]);

    public static PlanReplyPb ToWire(this PlanReply reply)
    {
        var wire =
            new PlanReplyPb { KeepsQuorum = reply.KeepsQuorum, Displaced = { reply.Displaced.Select(id => $"{id}") } };
        wire.Resources.AddRange(reply.Resources.Select(r => new PlannedResourcePb
        {
            Id = r.Verdict.Id.ToString(),
            From = r.Verdict.Host?.Value ?? "",
            To = r.Verdict.Target?.Value ?? "",
            Why = r.Why,
            Verdict = VerdictMapping.Write(r.Verdict),
        }));
        return wire;
    }

    public static PlanReply FromWire(this PlanReplyPb wire) => new(wire.KeepsQuorum, [.. wire.Resources.Select(Read)]);

    // A CRM of 0.5.0 sends no verdict.
    private static PlannedResource Read(PlannedResourcePb wire) => new(
        VerdictMapping.Read(
            wire.Verdict ?? new() { Id = wire.Id, Host = wire.From, Target = wire.To, Problem = wire.Why }),
        wire.Why);
}
