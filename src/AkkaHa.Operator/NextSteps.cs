using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Operator;

/// <summary>A suggested command, with its purpose.</summary>
internal sealed record NextStep(string Command, string Why);

/// <summary>
/// Suggests up to three commands for the cluster's problems: the most urgent first, and one of each kind before a
/// second of any.
/// </summary>
internal static class NextSteps
{
    private const int MaxSteps = 3;

    public static IReadOnlyList<NextStep> Of(ClusterStatus status) =>
    [
        .. All(status).GroupBy(step => step.Why).SelectMany(kind => kind.Select((step, i) => (Step: step, Place: i)))
            .OrderBy(step => step.Place).Take(MaxSteps).Select(step => step.Step),
    ];

    private static IEnumerable<NextStep> All(ClusterStatus status)
    {
        if (!status.IsQuorate)
            yield return new NextStep("akkaha quorum status", "show unreachable voters and how to recover");
        foreach (var node in status.Nodes.Where(n => n.Condition == "lost"))
        {
            yield return node.Fence.Contains("fence confirm", StringComparison.Ordinal)
                ? new NextStep(
                    $"akkaha fence confirm {node.Name} --i-know-it-is-off",
                    "only after verifying that it is powered off")
                : new NextStep($"akkaha fence test {node.Name}", "check its fence device");
        }

        foreach (var resource in status.Resources.Where(r => r.Actual == "error"))
        {
            var why = resource.Blockers.Exists(blocker => blocker.Is(BlockerKind.MigratedAway))
                ? "only after verifying that it runs on no other host"
                : "retry after fixing the cause";
            yield return new NextStep($"akkaha clear {resource.Id}", why);
        }

        foreach (var resource in status.Resources.Where(IsDownWithReason))
            yield return new NextStep($"akkaha explain {resource.Id}", "show why no node can run it");
        foreach (var node in status.Nodes.Where(n => n.Condition == "quarantined"))
            yield return new NextStep($"akkaha node release {node.Name}", "end its quarantine once it is healthy");
        foreach (var node in status.Nodes.Where(IsReplaced))
        {
            yield return new NextStep(
                $"akkaha setup --join {status.AnsweredBy} --name {node.Name}",
                $"on the new machine; {node.Name} waits for it");
        }
        var fenced = status.Nodes.Where(IsFenced).ToList();
        foreach (var node in fenced)
        {
            var mustStayOff = status.Problems.Any(problem => VoteProblems.IsToStayOff(problem, node.Name));
            yield return new NextStep($"akkaha fence on {node.Name}", mustStayOff
                ? "only once it can reach this cluster, and one node at a time"
                : "power it on once you know why it failed");
        }

        foreach (var node in fenced)
            yield return new NextStep($"akkaha node replace {node.Name}", "or replace the machine if it is broken");
        foreach (var resource in status.Resources.Where(r => r.Actual == "frozen"))
            yield return new NextStep($"akkaha thaw {resource.Id}", "start it elsewhere if its node stays down");
        if (status.Problems.Any(Disarming.IsInForce))
            yield return new NextStep("akkaha arm", "resume HA");
        if (!status.Incidents.IsEmpty)
            yield return new NextStep("akkaha events --since 1d", "show recent events");
    }

    private static bool IsDownWithReason(ResourceStatus resource) => resource is
    {
        Requested: "started",
        Actual: not ("started" or "starting" or "migrating" or "error" or "frozen" or "unknown"),
        Reason.Length: > 0,
    };

    private static bool IsFenced(NodeStatus node) => node is { Condition: "offline", IsMember: false }
        && !IsReplaced(node) && node.Fence.StartsWith("proven off by", StringComparison.Ordinal);

    private static bool IsReplaced(NodeStatus node) =>
        node.Fence.EndsWith(NodeStatus.AwaitsMachine, StringComparison.Ordinal);
}
