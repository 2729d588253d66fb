using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions;

/// <summary>
/// A guest whose image was deleted or replaced under it has its only copy of the data open. AkkaHa neither moves nor
/// restarts it, since either would close that file. An operator can still stop it.
/// </summary>
internal static class ReplacedDisks
{
    public static bool HasReplacedDisk(this NodeReport host, ResourceId id) =>
        !host.Problems.IsEmpty && host.Of(id) is { IsReleased: false }
        && host.Problems.Any(problem => problem.Kind == ProblemKinds.DiskReplaced && problem.Subject == $"{id}");

    /// <summary>False once its node is lost: the data is gone then, and the guest fails over like any other.</summary>
    public static bool HasReplacedDisk(this Observations seen, ClusterState state, ResourceRecord guest) =>
        guest.LastNode is { } home && seen.Reports.GetValueOrDefault(home)?.HasReplacedDisk(guest.Id) == true
        && state.Nodes.GetValueOrDefault(home) is { IsOnline: true } node && seen.ReportOf(node) is not null;
}
