using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Operator;

/// <summary>Describes whether a cluster can tolerate the loss of a node.</summary>
internal static class SpareCapacity
{
    /// <summary>The guests that are down now and may need an operator, one line for each cause.</summary>
    public static IEnumerable<string> Blocked(StatusReply status) =>
        from guest in status.Resources
        let blocker = guest.Blockers.Find(blocker => blocker.Remedy.Length > 0)
        where blocker is not null
        group guest.Id by (blocker.Text, blocker.Remedy) into cause
        select $"{string.Join(", ", cause)} cannot start: {cause.Key.Text.TrimEnd('.')}; {cause.Key.Remedy}";

    /// <summary>What the others would lack without the node, apart from fencing; null if nothing.</summary>
    public static string? Problem(NodeName node, PlanReply reply)
    {
        if (!reply.KeepsQuorum)
            return $"Without {node} the others would have no majority of the votes.";
        var stuck = reply.Resources.Select(r => r.Verdict).Where(verdict => verdict.Shortage is not null).ToList();
        return stuck.Count == 0
            ? null
            : $"If {node} fails, no node can run {string.Join(", ", stuck.Select(r => r.Id))}. "
                + $"Run 'akkaha plan --fail {node}' for the reason.";
    }
}
