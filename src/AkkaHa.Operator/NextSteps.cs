using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Operator;

/// <summary>A command that helps now.</summary>
/// <param name="Command">What to type.</param>
/// <param name="Why">What it is good for.</param>
internal sealed record NextStep(string Command, string Why);

/// <summary>What to type next where something is wrong: the most urgent first, one of each kind before a second of any, and no more than three.</summary>
internal static class NextSteps
{
    private const int Most = 3;

    public static IReadOnlyList<NextStep> Of(ClusterStatus status) =>
        [.. All(status).GroupBy(step => step.Why).SelectMany(kind => kind.Select((step, i) => (Step: step, Place: i))).OrderBy(step => step.Place).Take(Most).Select(step => step.Step)];

    private static IEnumerable<NextStep> All(ClusterStatus status)
    {
        if (!status.IsQuorate)
            yield return new NextStep("akkaha quorum status", "who votes, who is silent, and the way out");
        foreach (var node in status.Nodes.Where(n => n.Condition == "lost"))
        {
            yield return node.Fence.Contains("fence confirm", StringComparison.Ordinal)
                ? new NextStep($"akkaha fence confirm {node.Name} --i-know-it-is-off", "only once you have seen that it has no power")
                : new NextStep($"akkaha fence test {node.Name}", "whether its fence device answers");
        }

        foreach (var resource in status.Resources.Where(r => r.Actual == "error"))
        {
            var why = resource.Blockers.Exists(blocker => blocker.Is(BlockerKind.MigratedAway))
                ? "only once you have seen that it runs on no other host"
                : "try it again once the reason is mended";
            yield return new NextStep($"akkaha clear {resource.Id}", why);
        }

        foreach (var resource in status.Resources.Where(r => r is { Requested: "started", Actual: not ("started" or "starting" or "migrating" or "error" or "frozen" or "unknown"), Reason.Length: > 0 }))
            yield return new NextStep($"akkaha explain {resource.Id}", "why no node takes it");
        foreach (var node in status.Nodes.Where(n => n.Condition == "quarantined"))
            yield return new NextStep($"akkaha node release {node.Name}", "let it run guests again once it is well");
        foreach (var node in status.Nodes.Where(IsReplaced))
            yield return new NextStep($"akkaha setup --join {status.AnsweredBy} --name {node.Name}", $"on the new machine; {node.Name} waits for it");
        var fenced = status.Nodes.Where(n => n is { Condition: "offline", IsMember: false } && !IsReplaced(n) && n.Fence.StartsWith("proven off by", StringComparison.Ordinal)).ToList();
        foreach (var node in fenced)
        {
            yield return new NextStep($"akkaha fence on {node.Name}", status.Problems.Any(problem => VoteProblems.IsToStayOff(problem, node.Name))
                ? "only once this cluster can be reached from there, and one node at a time"
                : "switch it on again once you know why it was lost");
        }

        foreach (var node in fenced)
            yield return new NextStep($"akkaha node replace {node.Name}", "or, if it is broken, let a new machine take its place");
        foreach (var resource in status.Resources.Where(r => r.Actual == "frozen"))
            yield return new NextStep($"akkaha thaw {resource.Id}", "start it elsewhere, if its node stays away");
        if (status.Problems.Any(Disarming.IsInForce))
            yield return new NextStep("akkaha arm", "have HA act again");
        if (!status.Incidents.IsEmpty)
            yield return new NextStep("akkaha events --since 1d", "what happened");
    }

    private static bool IsReplaced(NodeStatus node) => node.Fence.EndsWith(NodeStatus.AwaitsMachine, StringComparison.Ordinal);
}
