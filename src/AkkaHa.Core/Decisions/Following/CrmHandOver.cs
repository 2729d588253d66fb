using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Following;

/// <summary>
/// Decides when a CRM resigns because it cannot use the platform's files, so that another node serves the requests. If
/// the successor is cut off too, it resigns as well. A node that has resigned is the last candidate.
/// </summary>
internal static class CrmHandOver
{
    /// <summary>Longer than a restart of pmxcfs or corosync. Proxmox shows the manager as dead after 30 s.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromSeconds(15);

    public static bool IsDue(NodeName self, ClusterState state, Observations seen, TimeSpan? unusableFor)
    {
        if (!(unusableFor >= Delay) || state is not { Followed: not null, Configuration: { } votes })
            return false;
        // Otherwise the fault may be in the files, and each CRM in turn would resign over it.
        var isOwnFault = seen.Reports.GetValueOrDefault(self) is { IsHypervisorDown: true };
        var others = seen.Reached.Remove(self);
        // The failover of a host is more urgent than any request.
        var isCalm = state.Nodes.Values.All(
            node => node.Condition == NodeCondition.Offline || (node.IsOnline && seen.Reached.Contains(node.Name)));
        return isOwnFault && isCalm && votes.IsMajority(others) && others.Any(CouldServe);

        bool CouldServe(NodeName node) =>
            votes.Voters.ContainsKey(node) && seen.Reports.GetValueOrDefault(node) is { IsHypervisorDown: false } report
            && report.Drivers.Exists(name => new DriverDefinition(name).IsShared);
    }
}
