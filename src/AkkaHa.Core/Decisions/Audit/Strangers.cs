using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Audit;

/// <summary>
/// Unadmitted nodes that report guests: a cloned host, a boot that was declared lost, or a daemon that has just
/// started. A guest that runs on one is not started anywhere else.
/// </summary>
internal static class Strangers
{
    internal static ILookup<ResourceId, NodeName> Guests(ClusterState state, Observations seen) => Of(state, seen)
        .SelectMany(LiveGuests, (report, id) => (Id: id, report.Session.Node))
        .ToLookup(copy => copy.Id, copy => copy.Node);

    /// <summary>Messages about unadmitted nodes and about guests that are missing from the log.</summary>
    public static IEnumerable<string> Problems(ClusterState state, Observations seen) =>
        FindProblems(state, seen).Select(problem => problem.Text);

    internal static IEnumerable<Problem> FindProblems(ClusterState state, Observations seen)
    {
        foreach (var report in Of(state, seen))
        {
            ImmutableList<ResourceId> known = [.. LiveGuests(report).Where(state.Resources.ContainsKey)];
            if (!known.IsEmpty && ClusterStateMachine.Refusal(state, new AdmitBoot(report)) is { } refusal)
            {
                yield return new(ProblemKinds.UntrackedGuests, report.Session.Node.Value,
                    $"{report.Session.Node} is not admitted but is running {string.Join(", ", known)}. "
                    + "These guests will not start on another node. Stop them with the hypervisor's tools. "
                    + $"Admission was refused: {refusal}");
            }
        }

        // Only a new generation or a restore can drop a guest from the log. Otherwise an unknown guest was removed from
        // HA and is run manually.
        if (state is not ({ Configuration.Generation: > 1 } or { WasRestored: true }))
            yield break;
        foreach (var report in seen.Reports.Values)
        {
            if (LiveGuests(report).Where(id => !state.Resources.ContainsKey(id)).ToList() is [var first, ..] unknown)
            {
                yield return new(ProblemKinds.UntrackedGuests, report.Session.Node.Value,
                    $"{report.Session.Node} runs {string.Join(", ", unknown)}, unknown to the state log (for "
                    + "example, after restoring an older backup). Do not reuse the disks. "
                    + $"Add the guest again (akkaha add {first}), or stop it manually");
            }
        }
    }

    private static IEnumerable<NodeReport> Of(ClusterState state, Observations seen) =>
        from report in seen.Reports.Values
        where seen.Members.Contains(report.Session.Node) && !report.Guests.IsEmpty
            && !(state.Nodes.TryGetValue(report.Session.Node, out var node)
                && (IsAdmitted(node, report) || IsStale(node, report)))
        select report;

    private static bool IsAdmitted(NodeRecord node, NodeReport report) => node.IsOnline && node.Session == report.Session;

    // A report from before its boot was proven dead is stale.
    private static bool IsStale(NodeRecord node, NodeReport report) => node.Admitted == report.Session.Boot
        ? node.Condition == NodeCondition.Offline && !node.IsProvenBefore(report)
        : node.EarlierBoots.Contains(report.Session.Boot.Id) && report.AsOf < node.AdmittedIndex;

    private static IEnumerable<ResourceId> LiveGuests(NodeReport report) =>
        report.Guests.Values.Where(g => !g.IsReleased).Select(g => g.Id);
}
