using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Decisions.Protection;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Drills;

/// <summary>
/// Decides why a drill cannot begin. A drill must not cause an outage, so the other nodes must be healthy and able to
/// replace its node.
/// </summary>
internal static class DrillRefusals
{
    public static string? Of(ClusterState state, BeginDrill command, Observations seen, ManagerSettings settings)
    {
        if (ClusterStateMachine.Refusal(state, command) is { } refusal)
            return refusal;
        var hosts = state.HostsNamed(command.Node);
        if (CostsMajority(state, command.Kind, command.Node, seen))
        {
            return state.Zones.IsZone(command.Node)
                ? $"{command.Node}: without this zone the cluster would lose quorum and could not recover guests. "
                    + "See: akkaha doctor"
                : $"{command.Node}: without this node the cluster would lose quorum and could not recover guests. "
                    + "Bring another node back first.";
        }

        foreach (var host in hosts)
        {
            if (Impossible(state, command with { Node = host.Name }, seen, settings) is { } impossible)
                return $"{host.Name}: {impossible}";
        }

        if (command.IsForced)
            return null;
        var warnings = ClusterProblems(state, seen)
            .Concat(command.Kind is DrillKind.Crm or DrillKind.Migrate
                ? []
                : Losses(state, command, hosts, seen, settings))
            .ToImmutableList();
        if (!command.AllowsDowntime
            && DrainRestarts.Refusal(DrillRestarts.Predicted(state, command, seen, settings.Placement)) is { } restarts)
        {
            if (warnings.IsEmpty)
                return $"{command.Node}: the drill was not started. {restarts}.";
            warnings = warnings.Add($"{restarts}.");
        }

        return warnings.IsEmpty
            ? null
            : $"{command.Node}: the drill was not started. {string.Join(" ", warnings)} "
                + "Use --force to start it anyway.";
    }

    public static bool CostsMajority(ClusterState state, DrillKind kind, NodeName node, Observations seen) =>
        (Drill.TakesDown(kind) || kind == DrillKind.Crm)
        && !RemainingVotes.AreMajority(state, seen, state.Zones.Resolve(node));

    /// <summary>
    /// The guests that the fault would take down although the drill must not risk them; null if none. Much may have
    /// changed since the drill began.
    /// </summary>
    internal static string? Bystanders(ClusterState state, Drill drill, Observations seen)
    {
        if (drill.IsForced || !drill.TakesNodeDown)
            return null;
        string? On(NodeRecord node) => UnprotectedGuests(state, node, seen).FirstOrDefault()?.TrimEnd('.')
            ?? (GuestList.Of(GuestsOn(state, node, seen).Where(r => drill.KeepsOff(r, node.Name))) is { } left
                ? $"{left} would go down there"
                : null);
        return drill.Hosts.Select(host => On(state.Nodes[host])).OfType<string>().FirstOrDefault();
    }

    /// <summary>Whether the node's last scan predates the drill, and so may lack a bystander.</summary>
    internal static bool AwaitsScan(ClusterState state, Drill drill, Observations seen) =>
        drill is { Phase: DrillPhase.Preparing, IsForced: false, TakesNodeDown: true }
        && seen.ReportOf(state.Nodes[drill.Node]) is { } report && report.AsOf < drill.Index;

    /// <summary>Whether a guest has no failover target yet because a node is still comparing its data.</summary>
    internal static bool AwaitsComparison(
        ClusterState state, Drill drill, Observations seen, ManagerSettings settings) =>
        StrandedBy(state, drill, seen, settings).Any(IsPending);

    /// <summary>The guests that would stay down after the fault, and why; null if none.</summary>
    internal static string? WithoutFailover(
        ClusterState state, Drill drill, Observations seen, ManagerSettings settings) =>
        DescribeStranded(state, drill.Node, StrandedBy(state, drill, seen, settings));

    /// <summary>Why the fault would test no guest; null if it has one, or was forced on a node without any.</summary>
    internal static string? NothingToTest(ClusterState state, Drill drill) =>
        (drill.Kind is DrillKind.Migrate or DrillKind.Storage || drill is { TakesNodeDown: true, IsForced: false })
        && !state.Resources.Values.Any(
            r => r.IsWanted && drill.Hosts.Any(host => IsOn(r, host)) && (r.Definition.IsCanary || drill.RisksAll))
            ? $"no canary runs on {drill.Target}, and none could be migrated there. "
                + "Move one there with 'akkaha relocate', then run the drill again"
            : null;

    /// <summary>A refusal that <c>--force</c> cannot override.</summary>
    private static string? Impossible(ClusterState state, BeginDrill command, Observations seen, ManagerSettings settings)
    {
        return command.Kind switch
        {
            DrillKind.PowerOff when !settings.CanSwitch(command.Node) && !command.UsesWatchdog =>
                $"it has no fence device (akkaha.fencing.nodes.{command.Node}) that can power it off and on, "
                + "and no proving watchdog. See: akkaha doctor",
            DrillKind.PowerOff when command.UsesWatchdog && !state.Nodes[command.Node].Terms.IsArmed =>
                "it has no proving watchdog. Run there: akkaha doctor",
            // An older CRM would power it off before the reset.
            DrillKind.PowerOff when command.UsesWatchdog && settings.CanSwitch(command.Node)
                && state.FeatureLevel < FeatureLevel.Release06 =>
                $"--watchdog needs AkkaHa {FeatureLevel.Release06.Version()} on all nodes.",
            DrillKind.Crm when seen.Epoch.Node != command.Node =>
                $"the CRM runs on {seen.Epoch.Node}; run this drill on that node.",
            DrillKind.Partition or DrillKind.ServiceStop
                when !settings.CanSwitch(command.Node) && !state.Nodes[command.Node].Terms.IsArmed =>
                "it has neither a power fence device nor an armed watchdog, so its guests would wait for an operator "
                + "to confirm that it is off.",
            DrillKind.Storage when seen.ReportOf(state.Nodes[command.Node]) is not { } report
                || !report.Storages.Values.Any(s => s.IsShared) =>
                "it has no shared storage.",
            DrillKind.Migrate or DrillKind.Storage when !state.Resources.Values.Any(r => IsMovable(r, command)) =>
                "it has no canary to test with. Add one with 'akkaha drill canary', or use --guests all.",
            DrillKind.PowerOff or DrillKind.Crm or DrillKind.Migrate or DrillKind.Maintenance
                or DrillKind.Partition or DrillKind.ServiceStop or DrillKind.Storage => null,
            _ => throw new InvariantViolation($"the drill of {command.Node} is of the unknown kind {command.Kind}"),
        };
    }

    private static bool IsMovable(ResourceRecord resource, BeginDrill command) =>
        resource.IsWanted && (resource.Definition.IsCanary || (command.RisksAll && IsOn(resource, command.Node)));

    private static IEnumerable<string> ClusterProblems(ClusterState state, Observations seen)
    {
        if (state.Rolling is { IsActive: true })
            yield return "Rolling maintenance is running.";
        var heard = seen.Reached;
        foreach (var voter in state.Configuration!.Voters.Keys.Where(voter => !heard.Contains(voter)))
            yield return $"Voter {voter} is unreachable.";
        foreach (var node in state.Nodes.Values.Where(n => !n.IsOnline && heard.Contains(n.Name)))
            yield return $"{node.Name} is {node.Condition.ToString().ToLowerInvariant()}.";
        var down = state.Resources.Values.Where(r => r.IsWanted && r.Actual != ActualState.Started);
        if (GuestList.Of(down) is { } waiting)
            yield return $"Some guests are not running as requested: {waiting}.";
    }

    /// <summary>What would be lost with the node.</summary>
    private static IEnumerable<string> Losses(
        ClusterState state, BeginDrill command, ImmutableList<NodeRecord> hosts, Observations seen,
        ManagerSettings settings)
    {
        // A pending comparison is no reason to refuse: the drill waits for it before the fault.
        var stranded = Stranded(state, command.Kind, command.Node, seen, settings).Where(each => !IsPending(each));
        if (DescribeStranded(state, command.Node, stranded) is { } text)
            yield return $"{text}.";
        if (Drill.TakesDown(command.Kind) && !state.Resources.Values.Any(
            r => hosts.Exists(host => IsMovable(r, command with { Node = host.Name }))))
            yield return "No guest would fail over: add a canary with --canary, or use --guests all.";
        if (!Drill.Empties(command.Kind))
            yield break;
        foreach (var loss in hosts.SelectMany(host => LossesOn(host, state, command, seen)))
            yield return loss;
    }

    private static IEnumerable<string> LossesOn(
        NodeRecord node, ClusterState state, BeginDrill command, Observations seen)
    {
        if (Drill.TakesDown(command.Kind) && !node.DoubtedDevices.IsEmpty)
            yield return $"Its fence device {string.Join(", ", node.DoubtedDevices)} is not trusted.";
        foreach (var loss in Drill.TakesDown(command.Kind) ? UnprotectedGuests(state, node, seen) : [])
            yield return loss;
    }

    // A node that stays up needs no fence, and keeps its vote. A drill leaves a zone's fence devices alone.
    private static IEnumerable<GuestVerdict> Stranded(
        ClusterState state, DrillKind kind, NodeName node, Observations seen, ManagerSettings settings) =>
        from move in new Verdicts(state, seen, settings).If(state.Zones.Resolve(node)).Moves
        let verdict = move.Verdict
        where state.Resources[verdict.Id].IsWanted
            && (verdict.Shortage is not null || (Drill.TakesDown(kind) && verdict.State == ProtectionState.Unprotected))
        select verdict;

    private static IEnumerable<GuestVerdict> StrandedBy(
        ClusterState state, Drill drill, Observations seen, ManagerSettings settings) =>
        !drill.IsForced && (drill.TakesNodeDown || drill.Kind == DrillKind.Storage)
            ? Stranded(state, drill.Kind, drill.Node, seen, settings).Where(verdict => drill.Hits(verdict.Host))
            : [];

    private static bool IsPending(GuestVerdict verdict) => verdict.Shortage is { Reason.IsPending: true };

    /// <summary>Names the guests, and gives the reason for the first.</summary>
    private static string? DescribeStranded(ClusterState state, NodeName node, IEnumerable<GuestVerdict> stranded)
    {
        if (stranded.ToList() is not [var first, ..] verdicts)
            return null;
        var guests = GuestList.Of(verdicts.Select(verdict => state.Resources[verdict.Id]));
        return $"{guests} would stay down ({first.Shortage?.Text ?? first.Problem}; see 'akkaha plan --fail {node}')";
    }

    private static IEnumerable<string> UnprotectedGuests(ClusterState state, NodeRecord node, Observations seen)
    {
        if (GuestList.Of(GuestsOn(state, node, seen).Where(r => !r.IsWanted)) is { } ignored)
            yield return $"{ignored} would go down there: HA does not recover ignored guests.";
        if (seen.ReportOf(node) is { Foreign.Guests: > 0 and var unmanaged })
        {
            yield return unmanaged == 1
                ? "An unmanaged guest would go down there; 'akkaha add' lists it."
                : FormattableString.Invariant(
                    $"{unmanaged} unmanaged guests would go down there; 'akkaha add' lists them.");
        }
    }

    // The log does not track an ignored guest: after a manual migration, only the node's report shows it.
    private static IEnumerable<ResourceRecord> GuestsOn(ClusterState state, NodeRecord node, Observations seen) =>
        state.Resources.Values.Where(r => IsOn(r, node.Name) || seen.ReportOf(node)?.Of(r.Id) is { IsReleased: false });

    private static bool IsOn(ResourceRecord resource, NodeName node) => !resource.MayRun.IsEmpty && resource.Occupies(node);
}
