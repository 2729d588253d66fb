using System.Collections.Immutable;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.Membership;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Decisions.Problems;
using AkkaHa.Core.Decisions.Starts;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Builds the cluster status from the committed state and the membership.</summary>
internal sealed class StatusReport(
    LocalNode local, Func<ManagerSettings> settings, FenceDevices devices, string hypervisor, Concerns? concerns)
{
    public Concerns? Concerns => concerns;

    private ImmutableList<Problem> OwnProblems => concerns?.ProblemsOf(local.Self) ?? [];

    /// <summary>Marks the CRM's status as this node's, and adds its concerns: an arbiter has no LRM for them.</summary>
    public StatusReply Relayed(StatusReply status)
    {
        var known = status.Findings.ToList();
        var own = OwnProblems.Where(problem => !problem.Kind.IsDebounced && !known.Exists(k => k.Text == problem.Text));
        return status.WithFindings(known.Concat(own)) with { AnsweredBy = local.Self, Hypervisor = hypervisor };
    }

    public StatusReply Of(
        ClusterState state, MembershipView view, NodeName? crm, Observations? observed,
        IReadOnlyDictionary<NodeName, FenceProgress> fencing, DateTimeOffset now,
        ImmutableSortedSet<NodeName>? silent = null)
    {
        var voters = Electorate.Of(state.Configuration, local.Voters);
        var reachable = SilentVotes.Without(view.Reachable, silent);
        var votes = voters.VotesOf(reachable);
        var verdicts = observed is null
            ? state.Resources.Values.Select(r => new CheckedStart(r, [.. StartCheck.InLog(state, r)]))
            : Plan.Check(state, observed, settings().Placement);
        var blockers = verdicts.ToDictionary(verdict => verdict.Guest.Id, verdict => verdict.Blockers);
        var status = new StatusReply
        {
            AnsweredBy = local.Self,
            Votes = votes,
            ExpectedVotes = voters.Voters.Count,
            IsQuorate = votes >= voters.Majority,
            CrmNode = crm,
            CommittedIndex = state.AppliedIndex,
            Hypervisor = hypervisor,
            ShutdownPolicy = state.Nodes.IsEmpty ? null : state.ShutdownPolicy,
            Nodes =
            [
                .. local.Nodes.Keys.Union(state.Nodes.Keys).Except(state.Roster.Removed).Order()
                    .Select(n => Node(state, view, crm, observed, fencing, n) with { Zone = state.Zones.Of(n) })
                    .OrderBy(n => n.Zone),
            ],
            Resources =
            [
                .. state.Resources.Values.Where(r => !r.Removed)
                    .Select(r => Resource(r, state, observed, blockers.GetValueOrDefault(r.Id, []))),
            ],
            Incidents = state.Incidents,
            Outages = state.Outages.FindAll(outage => outage.IsCurrent),
            Tracked = concerns?.Announced ?? [],
            Mutes = state.Mutes.FindAll(mute => mute.Until > now),
        };
        return status.WithFindings(
        [
            .. SilentVotes.Problems(silent ?? [], observed?.Reports.Values ?? []),
            .. VoteProblems.OfExcluded(state.LeftOut.Except(view.Members)),
            .. observed is null
                ? OwnProblems
                : VoteProblems.Of(voters.Voters, DueVoters(state, observed, voters.Voters), reachable),
            .. ClusterProblems.Of(state, observed, settings()),
            .. FenceGapProblems(state),
            .. FormerHosts(state),
        ]);
    }

    /// <summary>The remarks shown next to a guest's state: its last failure, then the blockers.</summary>
    public static IEnumerable<string> Remarks(
        ResourceRecord resource, ClusterState state, Observations? observed, IEnumerable<StartBlocker> blockers) =>
        blockers.DistinctBy(blocker => blocker.Text).Select(blocker => blocker.Describe())
            .Prepend(PauseText(resource, state, observed) ?? MigrationProgressText(resource, observed)
                ?? OperationText(resource, observed) ?? resource.Reason)
            .Append(TimeTaken(resource, observed))
            .Append(ReplicaLag.Describe(resource, observed))
            .OfType<string>()
            .Distinct();

    private static ResourceStatus Resource(
        ResourceRecord resource, ClusterState state, Observations? observed, ImmutableArray<StartBlocker> blockers)
    {
        // The log still lists it as started, but its host may have been off since a site power cut.
        var isUnknown = resource is { Actual: ActualState.Started, Owner: { } owner }
            && observed is not null && (observed.HasNeverSeen(owner.Node) || MayHaveRebooted(state, observed, owner));
        var isBeingAdded = observed is not null && Adoptions.IsUnderWay(resource, blockers, observed.Clock);
        return new ResourceStatus(
            resource.Id,
            resource.Definition.Name,
            resource.Requested.Word(),
            isUnknown ? "unknown" : resource.Actual.Word(),
            resource.Owner?.Node,
            isBeingAdded ? "" : string.Join("; ", Remarks(resource, state, observed, blockers.Take(1))))
        {
            IsBeingAdded = isBeingAdded,
            Blockers = [.. blockers.Take(BlockerStatus.MaxPerGuest).Select(b => BlockerStatus.Of(b, observed?.Clock))],
        };
    }

    private ImmutableSortedSet<NodeName> DueVoters(
        ClusterState state, Observations seen, ImmutableSortedSet<NodeName> voters) =>
        local.Voters.Except(state.Roster.Removed)
            .Except(VoteProblems.JustJoined(state.Roster.Joining.Except(voters), seen.ReachedSince, seen.Now));

    private IEnumerable<Problem> FenceGapProblems(ClusterState state)
    {
        var hosts = state.Nodes.Values
            .Where(n => n.Condition == NodeCondition.Online && !local.Arbiters.Contains(n.Name)).ToList();
        var gap = FenceGap.Of(devices.Levels, [.. hosts.Select(n => n.Name)])
            .Except(hosts.Where(n => n.Terms.IsArmed).Select(n => n.Name)).ToList();
        return gap.Count == 0 || StorageFences.CoverAllGuests(state, settings())
            ? []
            : [new(ProblemKinds.NoFencing, Problem.WholeCluster, FenceGap.Text(gap))];
    }

    // An arbiter never reports guests, so only an operator's confirmation ends the wait for its report.
    private IEnumerable<Problem> FormerHosts(ClusterState state) =>
        from name in local.Arbiters
        where state.Nodes.GetValueOrDefault(name) is { HostMayBeOn: true } or { Condition: NodeCondition.Lost }
        let text = $"{name} ran guests before it became an arbiter, and guests may be waiting for its report. "
            + $"If no guest runs there, run: akkaha fence confirm {name} --i-know-it-is-off --force"
        select new Problem(ProblemKinds.FormerHost, name.Value, text);

    /// <summary>Why a started guest is paused.</summary>
    private static string? PauseText(ResourceRecord resource, ClusterState state, Observations? observed) =>
        resource.Owner is { } owner
        && state.Nodes.GetValueOrDefault(owner.Node) is { } node
        && observed?.ReportOf(node)?.Of(resource.Id) is { } guest
        && resource.Actual == ActualState.Started
            ? GuestProblems.Pause(guest, owner.Node, observed)?.Text
            : null;

    // A guest that waits for its start has the operation as a blocker.
    private static string? OperationText(ResourceRecord resource, Observations? observed) =>
        resource.Actual is ActualState.Started or ActualState.Stopped or ActualState.Stopping
        && observed?.OperationOn(resource.Id) is ({ Kind: not OperationKind.Pause } operation, var node)
            ? $"busy on {node} with {operation.Text}"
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
        IReadOnlyDictionary<NodeName, FenceProgress> fencing, NodeName name)
    {
        var record = state.Nodes.GetValueOrDefault(name);
        if (record is { IsOnline: true } && observed?.HasNeverSeen(name) == true && !local.Arbiters.Contains(name))
        {
            var reason = "it has not joined since the cluster formed";
            var boot = record.Admitted?.Id.Value ?? "";
            return new NodeStatus(name, "unknown", boot, reason, IsMember: false, IsReachable: false, "", IsCrm: false);
        }

        var progress = fencing.GetValueOrDefault(name);
        var (fence, facts) = record?.Condition switch
        {
            NodeCondition.Lost => FencingOf(state, record, observed, progress, view.Members.Contains(name)),
            NodeCondition.Offline => PowerOf(record, progress),
            _ => ("", NodeFacts.Known),
        };
        if (record is { IsOnline: true, Leaving: not null } or { IsAwayEmptied: true })
            facts |= NodeFacts.IsLeaving;
        if (settings().Fenceable?.Contains(name) == false)
            facts |= NodeFacts.HasNoFenceDevice;
        if (record is { IsEvacuated: true } or { Leaving: not null }
            && Evacuations.Remaining(state, record, observed?.ReportOf(record)).Any())
            facts |= NodeFacts.HasGuests;
        if (record is { HostMayBeOn: true })
            facts |= NodeFacts.HostMayBeOn;
        return new NodeStatus(
            name,
            local.Arbiters.Contains(name) ? "arbiter" : Condition(record),
            record?.Admitted?.Id.Value ?? "",
            record is null
                ? ""
                : DaemonStops.IsAway(record, observed) ? "its daemon is stopped"
                : DrillTexts.Progress(state, name)
                    ?? Evacuations.Progress(state, record, observed?.ReportOf(record))
                    ?? (record.Condition == NodeCondition.Online ? "" : record.Reason ?? ""),
            view.Members.Contains(name),
            view.Reachable.Contains(name),
            fence,
            crm == name)
        {
            Facts = facts | WatchdogOf(record) | NodeFacts.Known,
            UnmanagedGuests = record is { IsOnline: true } && observed?.ReportOf(record) is { } report
                ? CountUnmanaged(report.Foreign, state)
                : 0,
        };
    }

    /// <summary>A node reports a guest that was just added as unmanaged until its next scan.</summary>
    internal static int CountUnmanaged(ForeignLoad reported, ClusterState state) =>
        reported.Guests - reported.Sized.Select(guest => guest.Uuid)
            .Intersect(state.Resources.Values.Where(r => !r.Removed).Select(r => r.Definition.Uuid)).Count();

    private static NodeFacts WatchdogOf(NodeRecord? record) => record?.Terms switch
    {
        { IsArmed: true } => NodeFacts.HasWatchdog | NodeFacts.HasProvingWatchdog,
        { WatchdogTimeout.Ticks: > 0 } => NodeFacts.HasWatchdog,
        _ => NodeFacts.None,
    };

    private (string, NodeFacts) FencingOf(
        ClusterState state, NodeRecord lost, Observations? observed, FenceProgress? progress, bool isMember)
    {
        var ifDead = $"If it is dead, {FenceOperation.Remedy(lost.Name)}";
        var needsProof = !LostNodes.EndsByTime(lost);
        if (observed is not null)
        {
            if (FenceStorm.Describe(state, lost, observed.Clock, settings().FenceStormLimit) is { Length: > 0 } held)
                return (held, NodeFacts.Known);
            if (needsProof && lost.Fence is null && LostNodes.MayBeBooting(state, lost, observed, settings()))
                return ($"not fenced, because it may still be booting. {ifDead}", NodeFacts.NeedsConfirmation);
            if (lost.Fence is null && LostNodes.WouldOnlyKill(state, lost, observed))
                return ("not fenced, because it runs only guests that HA does not manage", NodeFacts.Known);
        }

        if (needsProof && lost.Fence is not null && StorageFences.AreOnlyFence(lost.Name, settings()))
        {
            var detail = progress is null ? "" : $"{progress.Text}; ";
            return ($"{detail}only its guests on Ceph can be fenced. {ifDead}", NodeFacts.NeedsConfirmation);
        }

        progress ??= new(lost.Name, LostNodes.WaitsFor(lost, isMember), LostNodes.NeedsOperator(lost, isMember));
        return (progress.Text, progress.NeedsOperator ? NodeFacts.NeedsConfirmation : NodeFacts.Known);
    }

    private static (string, NodeFacts) PowerOf(NodeRecord offline, FenceProgress? progress) => offline switch
    {
        { Power: { Open: true } power } =>
            (progress?.Text ?? $"power-{(power.IsOn ? "on" : "off")} pending", NodeFacts.Known),
        { IsOnAgain: true, Power.IsOn: true, Identity.Length: > 0 } =>
            ("may be on again; its daemon has not come up", NodeFacts.Known),
        { Proof.Kind: ProofKind.CleanLeave } => ("left cleanly", NodeFacts.Known),
        { Proof: { } proof, Identity: "" } =>
            ($"proven off by {proof.By}{NodeStatus.AwaitsMachine}", NodeFacts.AwaitsMachine),
        { Proof: { } proof } => ($"proven off by {proof.By}", NodeFacts.IsFenced),
        _ => ("", NodeFacts.Known),
    };

    // A node that was away without being declared lost looks healthy from its join until its first report.
    private static bool MayHaveRebooted(ClusterState state, Observations observed, Session owner) =>
        (state.IsArmed ? observed.Latecomers : observed.Members).Contains(owner.Node)
        && observed.Reports.GetValueOrDefault(owner.Node)?.Session.Boot != owner.Boot;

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
