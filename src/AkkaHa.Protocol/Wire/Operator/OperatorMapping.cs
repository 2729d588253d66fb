using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire.Guests;

namespace AkkaHa.Protocol.Wire.Operator;

/// <summary>The wire form of the cluster status.</summary>
internal static class OperatorMapping
{
    public static ClusterStatusPb ToWire(this StatusReply status)
    {
        var wire = new ClusterStatusPb
        {
            AnsweredBy = status.AnsweredBy.Value,
            Stale = status.IsStale,
            Quorate = status.IsQuorate,
            Votes = status.Votes,
            ExpectedVotes = status.ExpectedVotes,
            CrmNode = status.CrmNode?.Value ?? "",
            Epoch = status.Epoch.ToWire(),
            CommittedIndex = status.CommittedIndex,
            WaitsFor = status.WaitsFor,
            Hypervisor = status.Hypervisor,
            Findings = { status.Findings.Select(ProblemMapping.Write) },
            Tracked = { status.Tracked.Select(ProblemMapping.Write) },
            Mutes = { status.Mutes.Select(ProblemMapping.Write) },
            Outages = { status.Outages.Select(OutageMapping.Write) },
        };
        wire.Nodes.AddRange(status.Nodes.Select(n => new NodeStatusPb
        {
            Name = n.Name.Value,
            Condition = n.Condition,
            Boot = n.Boot,
            Reason = n.Reason,
            Member = n.IsMember,
            Reachable = n.IsReachable,
            Fence = n.Fence,
            Crm = n.IsCrm,
            Facts = (int)n.Facts,
            UnmanagedGuests = n.UnmanagedGuests,
            Zone = n.Zone?.Value ?? "",
        }));
        wire.Resources.AddRange(status.Resources.Select(r => new ResourceStatusPb
        {
            Id = r.Id.ToString(),
            Name = r.Name,
            Requested = r.Requested,
            Actual = r.Actual,
            Node = r.Node?.Value ?? "",
            Reason = r.Reason,
            Blockers = { r.Blockers.Select(BlockerMapping.ToWire) },
            IsBeingAdded = r.IsBeingAdded,
            Verdict = r.Verdict is null ? null : VerdictMapping.Write(r.Verdict),
        }));
        if (status.ShutdownPolicy is { } policy)
            wire.ShutdownPolicy = (int)policy;
        wire.Problems.AddRange(status.Problems);
        wire.Incidents.AddRange(
            status.Incidents.Select(i => new IncidentPb { Index = i.Index, Subject = i.Subject, Text = i.Text }));
        return wire;
    }

    public static StatusReply FromWire(this ClusterStatusPb wire) => new()
    {
        AnsweredBy = ModelMapping.Node(wire.AnsweredBy),
        IsStale = wire.Stale,
        IsQuorate = wire.Quorate,
        Votes = wire.Votes,
        ExpectedVotes = wire.ExpectedVotes,
        CrmNode = ModelMapping.NodeOrNull(wire.CrmNode),
        Epoch = wire.Epoch.FromWire(),
        CommittedIndex = wire.CommittedIndex,
        WaitsFor = wire.WaitsFor,
        Hypervisor = wire.Hypervisor,
        ShutdownPolicy = wire.HasShutdownPolicy ? ModelMapping.Enum<ShutdownPolicy>(wire.ShutdownPolicy) : null,
        Nodes =
        [
            .. wire.Nodes.Select(n => new NodeStatus(
                ModelMapping.Node(n.Name), n.Condition, n.Boot, n.Reason, n.Member, n.Reachable, n.Fence, n.Crm)
            {
                Facts = (NodeFacts)n.Facts,
                Zone = n.Zone.Length > 0 ? new(n.Zone) : null,
                UnmanagedGuests = n.UnmanagedGuests,
            }),
        ],
        Resources =
        [
            .. wire.Resources.Select(r => new ResourceStatus(
                ResourceId.Parse(r.Id), r.Name, r.Requested, r.Actual, ModelMapping.NodeOrNull(r.Node), r.Reason)
            {
                Blockers = [.. r.Blockers.Select(BlockerMapping.FromWire)],
                IsBeingAdded = r.IsBeingAdded,
                Verdict = r.Verdict is null ? null : VerdictMapping.Read(r.Verdict),
            }),
        ],
        Problems = [.. wire.Problems],
        Findings = [.. wire.Findings.Select(ProblemMapping.Read)],
        Tracked = [.. wire.Tracked.Select(ProblemMapping.Read)],
        Mutes = [.. wire.Mutes.Select(ProblemMapping.Read)],
        Outages = [.. wire.Outages.Select(OutageMapping.Read)],
        Incidents = [.. wire.Incidents.Select(i => new Incident(i.Index, i.Subject, i.Text))],
    };
}
