using System.Collections.Immutable;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.Membership;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Lifecycle;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Decisions.Rules;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Makes the status that operators see from the committed state and the membership.</summary>
internal static class StatusReport
{
    public static ClusterStatus Of(
        NodeContext context, ClusterState state, MembershipView view, NodeName? crm, Observations? seen, IReadOnlyDictionary<NodeName, string> fencing,
        ImmutableSortedSet<NodeName>? silent = null)
    {
        var voters = Electorate.Of(state.Configuration, context.Voters);
        var heard = SilentVotes.Without(view.Reachable, silent);
        var votes = voters.VotesOf(heard);
        var reasons = seen is null
            ? []
            : Plan.All(state, seen, context.Manager.Placement).Where(d => d.Chosen is null || d.WaitsFor is not null).ToDictionary(d => d.Resource, d => d.Why);
        return new ClusterStatus
        {
            AnsweredBy = context.Self,
            Votes = votes,
            ExpectedVotes = voters.Voters.Count,
            IsQuorate = votes >= voters.Majority,
            CrmNode = crm,
            CommittedIndex = state.AppliedIndex,
            Hypervisor = context.Hypervisor,
            Nodes = [.. context.Nodes.Keys.Union(state.Nodes.Keys).Order().Select(n => Node(context, state, view, crm, seen, fencing, n))],
            Resources =
            [
                .. state.Resources.Values.Where(r => !r.Removed).Select(r => new ResourceStatus(
                    r.Id, r.Definition.Name, r.Requested.Word(), r.Actual.Word(), r.Owner?.Node, Reason(r, state, seen) ?? reasons.GetValueOrDefault(r.Id, ""))),
            ],
            Problems =
            [
                .. FalseProofs.Problems(state), .. DeviceDoubts.Problems(state), .. SilentVotes.Problems(silent ?? []), .. VoteProblems.Unaware(state.LeftOut.Except(view.Members)), .. seen is null ? [] : VoteProblems.Of(voters.Voters, context.Voters, heard), .. Disarming.Problems(state, seen),
                .. seen is null ? [] : Strangers.Problems(state, seen).Concat(Copies.Problems(state, seen)).Concat(MigrationsByHand.Problems(state, seen)),
                .. RecoveryPromises.Problems(state, seen?.Clock), .. Unguarded(context, state), .. FormerHosts(context, state), .. RuleProblems.Of(state), .. seen is null ? [] : StorageFailures.Problems(state, seen),
                .. seen is null ? [] : DriverFit.WithoutFailover(state, seen).Values,
                .. seen?.Reports.Values.SelectMany(report => report.Concerns).Distinct() ?? context.Concerns?.Now ?? [],
            ],
            Incidents = state.Incidents,
        };
    }

    /// <summary>What is to be said of a guest beside its state; null where only its placement tells more.</summary>
    public static string? Reason(ResourceRecord resource, ClusterState state, Observations? seen) =>
        Still(resource, state, seen) ?? Asked(resource, state, seen) ?? (seen is null ? null : WaitingGuests.HeldUpBy(state, resource, seen)) ?? Sent(resource, seen) ?? resource.Reason;

    private static IEnumerable<string> Unguarded(NodeContext context, ClusterState state)
    {
        var hosts = state.Nodes.Values.Where(n => n.Condition == NodeCondition.Online && !context.Arbiters.Contains(n.Name)).ToList();
        var gap = FenceGap.Of(context.FenceLevels, [.. hosts.Select(n => n.Name)]).Except(hosts.Where(n => n.Terms.IsArmed).Select(n => n.Name)).ToList();
        return gap.Count == 0 ? [] : [FenceGap.Text(gap)];
    }

    // The daemon of an arbiter never says what runs there, so nothing but a person's word ends the wait for it.
    private static IEnumerable<string> FormerHosts(NodeContext context, ClusterState state) =>
        from name in context.Arbiters
        where state.Nodes.GetValueOrDefault(name) is { HostMayBeOn: true } or { Condition: NodeCondition.Lost }
        select $"{name} ran guests before it became an arbiter, and guests may wait for its answer. If none runs there, say so: akkaha fence confirm {name} --i-know-it-is-off --force";

    /// <summary>What keeps a guest from running that is started or was: it does nothing, or its node waits for something.</summary>
    private static string? Still(ResourceRecord resource, ClusterState state, Observations? seen) =>
        resource.Owner is not { } owner || state.Nodes.GetValueOrDefault(owner.Node) is not { } node || seen?.ReportOf(node)?.Of(resource.Id) is not { } guest ? null
        : resource.Actual == ActualState.Started && guest.IsStill ? Standstills.Text(guest.Standstill, owner.Node)
        : resource.Actual == ActualState.Starting && guest.State == GuestState.Starting ? guest.Reason
        : null;

    /// <summary>How far a live migration is, as its source told last.</summary>
    private static string? Sent(ResourceRecord resource, Observations? seen) =>
        resource.Migration is { } migration
            ? MigrationText.Progress(seen?.Reports.GetValueOrDefault(migration.Source.Node)?.Of(resource.Id))
            : null;

    /// <summary>
    /// A guest that HA has not known, or that may have been moved by hand, is started once all nodes have answered. A node that does not is named: it holds the guest up.
    /// </summary>
    private static string? Asked(ResourceRecord resource, ClusterState state, Observations? seen)
    {
        if (resource.Actual != ActualState.Recovery || resource.MayRun.IsEmpty || !resource.MayRun.All(resource.Unheard.Contains))
            return null;
        ImmutableList<NodeName> asked = seen is null ? [.. resource.Unheard.Select(boot => boot.Node)] : [.. GuestSearch.Awaited(state, seen, resource)];
        return asked.IsEmpty ? null
            : asked.Where(name => state.Nodes.GetValueOrDefault(name) is { HostMayBeOn: true }).ToList() is [var dark, ..] ? $"may run on {dark}, whose daemon does not answer and whose host may be on: {FencePursuit.WayOutOfSilence(dark)}"
            : asked.Count == resource.Unheard.Count ? $"{string.Join(", ", asked)} {(asked.Count == 1 ? "is" : "are")} asked whether it runs there already"
            : $"waits for {string.Join(", ", asked)} to say whether it runs there; if that lasts, the daemon's log there tells why";
    }

    private static NodeStatus Node(
        NodeContext context, ClusterState state, MembershipView view, NodeName? crm, Observations? seen, IReadOnlyDictionary<NodeName, string> fencing, NodeName name)
    {
        var record = state.Nodes.GetValueOrDefault(name);
        var fence = record?.Condition switch
        {
            NodeCondition.Lost when seen is not null && FenceStorm.Describe(state, record, seen.Clock, context.Manager.FenceStormLimit) is { Length: > 0 } held => held,
            NodeCondition.Lost => fencing.GetValueOrDefault(name, "") is { Length: > 0 } progress ? progress : LostNodes.WaitsFor(record, view.Members.Contains(name)),
            NodeCondition.Offline when record.Power is { Open: true } power =>
                fencing.GetValueOrDefault(name, "") is { Length: > 0 } switching ? switching : $"is to be switched {(power.IsOn ? "on" : "off")}",
            NodeCondition.Offline when record is { IsOnAgain: true, Power.IsOn: true, Identity.Length: > 0 } => "may be on again; its daemon has not come up",
            NodeCondition.Offline when record.Proof is { Kind: ProofKind.CleanLeave } => "left cleanly",
            NodeCondition.Offline when record.Proof is { } proof => $"proven off by {proof.By}{(record.Identity.Length == 0 ? NodeStatus.AwaitsMachine : "")}",
            _ => "",
        };
        return new NodeStatus(
            name,
            context.Arbiters.Contains(name) ? "arbiter" : Condition(record),
            record?.Admitted?.Id.Value ?? "",
            record is null ? "" : DrillWords.Progress(state, name) ?? Evacuations.Progress(state, record, seen?.ReportOf(record)) ?? (record.Condition == NodeCondition.Online ? "" : record.Reason ?? ""),
            view.Members.Contains(name),
            view.Reachable.Contains(name),
            fence,
            crm == name);
    }

    private static string Condition(NodeRecord? record) => record switch
    {
        null => "unknown",
        { IsAwayEmptied: true } => "maintenance",
        { Condition: NodeCondition.Online, Maintenance: true } or { Condition: NodeCondition.Online, Leaving.Policy: ShutdownPolicy.Migrate } => "maintenance",
        { Condition: NodeCondition.Online, IsQuarantined: true } => "quarantined",
        _ => record.Condition.Word(),
    };
}
