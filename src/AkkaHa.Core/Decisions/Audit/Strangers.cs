using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Audit;

/// <summary>
/// Members that say that they run guests, and whose word the log has not taken: a copy of a machine, a boot that was given up, a daemon that has just started.
/// Whatever they are, a guest that lives there is started nowhere else.
/// </summary>
public static class Strangers
{
    /// <summary>For each resource, those of them that run it.</summary>
    internal static ILookup<ResourceId, NodeName> Guests(ClusterState state, Observations seen) => Of(state, seen)
        .SelectMany(Living, (report, id) => (Id: id, report.Session.Node))
        .ToLookup(copy => copy.Id, copy => copy.Node);

    /// <summary>Those that are not admitted, and guests that the log has lost, as sentences with what to do.</summary>
    public static IEnumerable<string> Problems(ClusterState state, Observations seen)
    {
        foreach (var report in Of(state, seen))
        {
            ImmutableList<ResourceId> known = [.. Living(report).Where(state.Resources.ContainsKey)];
            if (!known.IsEmpty && ClusterStateMachine.Refusal(state, new AdmitBoot(report)) is { } refusal)
            {
                yield return $"{report.Session.Node} is not admitted but is running {string.Join(", ", known)}. "
                    + "These guests will not start on another node. Stop them with the hypervisor's tools. "
                    + $"Admission was refused: {refusal}";
            }
        }

        // Only a new generation or a restore can have lost a guest. Before that, such a guest is one that was removed and is run by hand.
        if (state is not ({ Configuration.Generation: > 1 } or { WasRestored: true }))
            yield break;
        foreach (var report in seen.Reports.Values)
        {
            if (Living(report).Where(id => !state.Resources.ContainsKey(id)).ToList() is [var first, ..] unknown)
            {
                yield return $"{report.Session.Node} runs {string.Join(", ", unknown)}, unknown to the state log (for "
                    + "example, after restoring an older backup). Do not reuse the disks. "
                    + $"Add the guest again (akkaha add {first}), or stop it manually";
            }
        }
    }

    private static IEnumerable<NodeReport> Of(ClusterState state, Observations seen) =>
        from report in seen.Reports.Values
        where seen.Members.Contains(report.Session.Node) && !report.Guests.IsEmpty
            && !(state.Nodes.TryGetValue(report.Session.Node, out var node) && (IsTaken(node, report) || IsLate(node, report)))
        select report;

    private static bool IsTaken(NodeRecord node, NodeReport report) => node.IsOnline && node.Session == report.Session;

    // What a boot said before its end was proven says nothing of now.
    private static bool IsLate(NodeRecord node, NodeReport report) => node.Admitted == report.Session.Boot
        ? node.Condition == NodeCondition.Offline && !node.IsProvenBefore(report)
        : node.EarlierBoots.Contains(report.Session.Boot.Id) && report.AsOf < node.AdmittedIndex;

    private static IEnumerable<ResourceId> Living(NodeReport report) => report.Guests.Values.Where(g => !g.IsReleased).Select(g => g.Id);
}
