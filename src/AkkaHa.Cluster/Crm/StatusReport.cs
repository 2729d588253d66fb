using System.Collections.Immutable;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.Membership;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Lifecycle;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Decisions.Rules;
using AkkaHa.Core.Decisions.Starts;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Builds the cluster status from the committed state and the membership.</summary>
internal sealed class StatusReport(
    LocalNode local, Func<ManagerSettings> settings, FenceDevices devices, string hypervisor, Concerns? concerns)
{
    /// <summary>Marks the CRM's status as this node's, and adds its concerns: an arbiter has no LRM for them.</summary>
    public ClusterStatus Relayed(ClusterStatus status) => status with
    {
        AnsweredBy = local.Self,
        Hypervisor = hypervisor,
        Problems = [.. status.Problems.Union(concerns?.Now ?? [])],
    };

    public ClusterStatus Of(
        ClusterState state, MembershipView view, NodeName? crm, Observations? observed,
        IReadOnlyDictionary<NodeName, string> fencing, ImmutableSortedSet<NodeName>? silent = null)
    {
        var voters = Electorate.Of(state.Configuration, local.Voters);
        var reachable = SilentVotes.Without(view.Reachable, silent);
        var votes = voters.VotesOf(reachable);
        var verdicts = observed is null
            ? state.Resources.Values.Select(r => new CheckedStart(r, [.. StartCheck.InLog(state, r)]))
            : Plan.Check(state, observed, settings().Placement);
        var blockers = verdicts.ToDictionary(verdict => verdict.Guest.Id, verdict => verdict.Blockers);
        return new ClusterStatus
        {
            AnsweredBy = local.Self,
            Votes = votes,
            ExpectedVotes = voters.Voters.Count,
            IsQuorate = votes >= voters.Majority,
            CrmNode = crm,
            CommittedIndex = state.AppliedIndex,
            Hypervisor = hypervisor,
            Nodes =
            [
                .. local.Nodes.Keys.Union(state.Nodes.Keys).Except(state.Roster.Removed).Order()
                    .Select(n => Node(state, view, crm, observed, fencing, n)),
            ],
            Resources =
            [
                .. state.Resources.Values.Where(r => !r.Removed)
                    .Select(r => Resource(r, state, observed, blockers.GetValueOrDefault(r.Id, []))),
            ],
            Problems =
            [
                .. FalseProofs.Problems(state),
                .. DistrustedDevices.Problems(state),
                .. SilentVotes.Problems(silent ?? []),
                .. VoteProblems.Unaware(state.LeftOut.Except(view.Members)),
                .. observed is null ? []
                    : VoteProblems.Of(voters.Voters, local.Voters.Except(state.Roster.Removed), reachable),
                .. Disarming.Problems(state, observed),
                .. observed is null ? [] : Strangers.Problems(state, observed)
                    .Concat(Copies.Problems(state, observed))
                    .Concat(ManualMigrations.Problems(state, observed)),
                .. RtoViolations.Problems(state, observed?.Clock),
                .. FenceGapProblems(state),
                .. FormerHosts(state),
                .. RuleProblems.Of(state),
                .. observed is null ? [] : StorageFailures.Problems(state, observed),
                .. observed is null ? [] : DriverFit.WithoutFailover(state, observed).Values,
                .. observed?.Reports.Values.SelectMany(report => report.Concerns).Distinct() ?? concerns?.Now ?? [],
            ],
            Incidents = state.Incidents,
        };
    }

    /// <summary>The remarks shown next to a guest's state: its last failure, then the blockers.</summary>
    public static IEnumerable<string> Remarks(
        ResourceRecord resource, ClusterState state, Observations? observed, IEnumerable<StartBlocker> blockers) =>
        blockers.DistinctBy(blocker => blocker.Text).Select(blocker => blocker.Describe())
            .Prepend(PauseText(resource, state, observed) ?? MigrationProgressText(resource, observed) ?? resource.Reason)
            .Append(TimeTaken(resource, observed))
            .Append(ReplicaLag.Describe(resource, observed))
            .OfType<string>()
            .Distinct();

    private static ResourceStatus Resource(
        ResourceRecord resource, ClusterState state, Observations? observed, ImmutableArray<StartBlocker> blockers)
    {
        // The log still lists it as started, but its host may have been off since a site power cut.
        var isUnknown = resource is { Actual: ActualState.Started, Owner: { } owner }
            && observed?.HasNeverSeen(owner.Node) == true;
        return new ResourceStatus(
            resource.Id,
            resource.Definition.Name,
            resource.Requested.Word(),
            isUnknown ? "unknown" : resource.Actual.Word(),
            resource.Owner?.Node,
            string.Join("; ", Remarks(resource, state, observed, blockers.Take(1))))
        {
            Blockers = [.. blockers.Take(BlockerStatus.MaxPerGuest).Select(b => BlockerStatus.Of(b, observed?.Clock))],
        };
    }

    private IEnumerable<string> FenceGapProblems(ClusterState state)
    {
        var hosts = state.Nodes.Values
            .Where(n => n.Condition == NodeCondition.Online && !local.Arbiters.Contains(n.Name)).ToList();
        var gap = FenceGap.Of(devices.Levels, [.. hosts.Select(n => n.Name)])
            .Except(hosts.Where(n => n.Terms.IsArmed).Select(n => n.Name)).ToList();
        return gap.Count == 0 || StorageFences.CoverAllGuests(state, settings()) ? [] : [FenceGap.Text(gap)];
    }

    // An arbiter never reports guests, so only an operator's confirmation ends the wait for its report.
    private IEnumerable<string> FormerHosts(ClusterState state) =>
        from name in local.Arbiters
        where state.Nodes.GetValueOrDefault(name) is { HostMayBeOn: true } or { Condition: NodeCondition.Lost }
        select $"{name} ran guests before it became an arbiter, and guests may be waiting for its report. "
            + $"If no guest runs there, run: akkaha fence confirm {name} --i-know-it-is-off --force";

    /// <summary>Why a started guest is paused.</summary>
    private static string? PauseText(ResourceRecord resource, ClusterState state, Observations? observed) =>
        resource.Owner is { } owner
        && state.Nodes.GetValueOrDefault(owner.Node) is { } node
        && observed?.ReportOf(node)?.Of(resource.Id) is { } guest
        && resource.Actual == ActualState.Started
        && guest.IsStill
            ? PauseReasons.Text(guest.Standstill, owner.Node)
            : null;

    // Rounded down, because commands that wait print each new text.
    private static string? TimeTaken(ResourceRecord resource, Observations? observed)
    {
        const int StepSeconds = 10;
        var seconds = (int)(observed?.TimeTakenBy(resource).TotalSeconds ?? 0) / StepSeconds * StepSeconds;
        return seconds > 0 ? FormattableString.Invariant($"in progress for {seconds} s") : null;
    }

    private static string? MigrationProgressText(ResourceRecord resource, Observations? observed) =>
        resource.Migration is { } migration
            ? MigrationText.Progress(observed?.Reports.GetValueOrDefault(migration.Source.Node)?.Of(resource.Id))
            : null;

    private NodeStatus Node(
        ClusterState state, MembershipView view, NodeName? crm, Observations? observed,
        IReadOnlyDictionary<NodeName, string> fencing, NodeName name)
    {
        var record = state.Nodes.GetValueOrDefault(name);
        if (record is { IsOnline: true } && observed?.HasNeverSeen(name) == true && !local.Arbiters.Contains(name))
        {
            var reason = "it has not joined since the cluster formed";
            var boot = record.Admitted?.Id.Value ?? "";
            return new NodeStatus(name, "unknown", boot, reason, IsMember: false, IsReachable: false, "", IsCrm: false);
        }

        var fence = record?.Condition switch
        {
            NodeCondition.Lost when observed is not null
                && FenceStorm.Describe(state, record, observed.Clock, settings().FenceStormLimit)
                    is { Length: > 0 } held =>
                held,
            NodeCondition.Lost when observed is not null && record.Fence is null && !LostNodes.EndsByTime(record)
                && LostNodes.MayBeBooting(state, record, observed, settings()) =>
                $"not fenced, because it may still be booting. If it is dead, {FenceOperation.Remedy(name)}",
            NodeCondition.Lost when record.Fence is not null && !LostNodes.EndsByTime(record)
                && StorageFences.AreOnlyFence(name, settings()) =>
                (fencing.GetValueOrDefault(name, "") is { Length: > 0 } detail ? $"{detail}; " : "")
                + $"only its guests on Ceph can be fenced. If it is dead, {FenceOperation.Remedy(name)}",
            NodeCondition.Lost => fencing.GetValueOrDefault(name, "") is { Length: > 0 } progress
                ? progress
                : LostNodes.WaitsFor(record, view.Members.Contains(name)),
            NodeCondition.Offline when record.Power is { Open: true } power =>
                fencing.GetValueOrDefault(name, "") is { Length: > 0 } switching
                    ? switching
                    : $"power-{(power.IsOn ? "on" : "off")} pending",
            NodeCondition.Offline when record is { IsOnAgain: true, Power.IsOn: true, Identity.Length: > 0 } =>
                "may be on again; its daemon has not come up",
            NodeCondition.Offline when record.Proof is { Kind: ProofKind.CleanLeave } => "left cleanly",
            NodeCondition.Offline when record.Proof is { } proof =>
                $"proven off by {proof.By}{(record.Identity.Length == 0 ? NodeStatus.AwaitsMachine : "")}",
            _ => "",
        };
        return new NodeStatus(
            name,
            local.Arbiters.Contains(name) ? "arbiter" : Condition(record),
            record?.Admitted?.Id.Value ?? "",
            record is null
                ? ""
                : DrillTexts.Progress(state, name)
                    ?? Evacuations.Progress(state, record, observed?.ReportOf(record))
                    ?? (record.Condition == NodeCondition.Online ? "" : record.Reason ?? ""),
            view.Members.Contains(name),
            view.Reachable.Contains(name),
            fence,
            crm == name);
    }

    private static string Condition(NodeRecord? record) => record switch
    {
        null => "unknown",
        { IsAwayEmptied: true } => "maintenance",
        { Condition: NodeCondition.Online, Maintenance: true }
            or { Condition: NodeCondition.Online, Leaving.Policy: ShutdownPolicy.Migrate } => "maintenance",
        { Condition: NodeCondition.Online, IsQuarantined: true } => "quarantined",
        _ => record.Condition.Word(),
    };
}
