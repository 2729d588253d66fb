using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Maintenance;

/// <summary>Notifies a session that the cluster is armed or disarmed.</summary>
/// <param name="Session">The addressee; any other session refuses it.</param>
/// <param name="IsArmed">Whether its guests must obey the lease.</param>
/// <param name="Index">The index of the disarming, or when armed, the CRM's newest committed index.</param>
internal sealed record LeaseRule(Session Session, bool IsArmed, long Index);

/// <summary>
/// Lets guests run without leases while the cluster is disarmed, for work on the network that leases depend on. The log
/// marks a boot as lease-free before the boot is notified. It clears the mark only after the boot has confirmed that it
/// obeys its lease again and ignores earlier disarmings. In between, time cannot prove it dead.
/// </summary>
internal static class Disarming
{
    private const string Disarmed = "the cluster is disarmed";

    public static ImmutableList<LeaseRule> Unacknowledged(ClusterState committed, Observations seen)
    {
        var rules = ImmutableList.CreateBuilder<LeaseRule>();
        foreach (var node in committed.Nodes.Values)
        {
            if (!node.IsOnline || node.LeaseFreeSince is not { } since || seen.ReportOf(node) is not { IsLeaving: false } report)
                continue;
            var isArmed = committed.IsArmed && !DaemonStops.StaysDisarmed(committed, node, seen);
            // The arming needs a higher index than the disarming, even if the log has not grown: quorum can return
            // without a new entry, and a restored log may be shorter.
            var armedAt = Math.Max(committed.AppliedIndex, node.MayBeStopped ? since + 1 : 0);
            // After such a restore, the node ignores a disarming with a lower index than its last arming. A stopped
            // session is never armed again, so it is safe to give it that higher index.
            var disarmedAt = node.IsStopped ? Math.Max(since, report.ArmedAt) : since;
            if (!isArmed && report.LeaseFreeSince != disarmedAt)
                rules.Add(new LeaseRule(report.Session, IsArmed: false, disarmedAt));
            else if (isArmed && !HasArmed(node, report))
                rules.Add(new LeaseRule(report.Session, IsArmed: true, Math.Max(armedAt, report.LeaseFreeSince ?? 0)));
        }

        return rules.ToImmutable();
    }

    /// <summary>Rearms the boots that have confirmed that they obey their leases again.</summary>
    internal static IEnumerable<RearmBoot> Decide(ClusterState state, Observations seen) =>
        from node in state.Nodes.Values
        where state.IsArmed && node is { IsOnline: true, LeaseFreeSince: not null }
            && seen.ReportOf(node) is { } report && HasArmed(node, report)
        select new RearmBoot(seen.ReportOf(node)!.Session, seen.ReportOf(node)!.ArmedAt);

    /// <summary>Status messages about the nodes' progress in disarming or arming.</summary>
    public static IEnumerable<Problem> Problems(ClusterState state, Observations? seen)
    {
        var online = state.Nodes.Values.Where(n => n.IsOnline).ToList();
        if (!state.IsArmed)
        {
            var free = online.Where(n => seen?.ReportOf(n)?.LeaseFreeSince >= state.DisarmedSince).ToList();
            var unreachable = online.Except(free).Where(n => seen?.ReportOf(n) is null).ToList();
            var bound = online.Except(free).Except(unreachable).ToList();
            yield return new(ProblemKinds.Disarmed, Problem.WholeCluster,
                $"{Disarmed}: HA takes no action, and guests on {Names(free)} run without leases"
                + (bound.Count == 0 ? "" : $"; not yet disarmed: {Names(bound)}, whose guests still depend on leases")
                + (unreachable.Count == 0 ? "" : $"; unreachable: {Names(unreachable)}, whose guests may depend on leases"))
            { Remedy = new("akkaha arm", "resume HA") };
            foreach (var node in bound.Where(n => seen!.ReportOf(n)!.ArmedAt > state.DisarmedSince))
                yield return new(ProblemKinds.ArmingPending, node.Name.Value,
                    $"{node.Name} is still armed by an entry newer than this state log (for example, "
                    + "after a restore). Restart its daemon; its guests keep running: systemctl restart akkaha");
        }

        foreach (var node in state.Nodes.Values.Where(n => state.IsArmed && !DaemonStops.IsAway(n, seen)
            && n is { LeaseFreeSince: not null, OutlivesProof: false, Condition: not NodeCondition.Offline }))
            yield return new(ProblemKinds.ArmingPending, node.Name.Value,
                $"{node.Name} may run guests without a lease: until it confirms that it is armed, "
                + "only a fence device or an operator can prove it off");
    }

    private static bool HasArmed(NodeRecord node, NodeReport report) =>
        report.LeaseFreeSince is null && report.ArmedAt > node.LeaseFreeSince;

    private static string Names(List<NodeRecord> nodes) =>
        nodes.Count == 0 ? "no node" : string.Join(", ", nodes.Select(n => n.Name));
}
