using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;

namespace AkkaHa.Protocol.Operator;

/// <summary>The problems that follow from the states in a status. Derived, so they add nothing to its size.</summary>
internal static class StateProblems
{
    public static IEnumerable<Problem> Of(StatusReply status)
    {
        if (!status.IsQuorate)
        {
            yield return new(ProblemKinds.NoQuorum, Problem.WholeCluster, FormattableString.Invariant(
                $"No quorum: {status.Votes} of {status.ExpectedVotes} votes. Guests are not started or moved."))
            {
                Remedy = new("akkaha quorum status", "show unreachable voters and how to recover"),
            };
        }

        if (status.IsStale)
            yield return new(ProblemKinds.NoCrm, Problem.WholeCluster, $"the status from {status.AnsweredBy} is stale");
        var others = status.Nodes.Select(node => OfNode(node, status)).Concat(status.Resources.Select(OfGuest));
        foreach (var problem in others.OfType<Problem>())
            yield return problem;
    }

    private static Problem? OfNode(NodeStatus node, StatusReply status)
    {
        if (status.Findings.Exists(p => p.Kind == ProblemKinds.DaemonStopped && p.Subject == node.Name.Value))
            return null;
        var state = node.Condition is "lost" or "offline" ? node.Condition
            : !node.IsReachable ? "unreachable"
            : node.Facts.HasFlag(NodeFacts.IsLeaving) ? "shutting down or rebooting"
            : null;
        if (state is null)
        {
            return node.Condition != "quarantined" ? null
                : new(ProblemKinds.NodeQuarantined, node.Name.Value,
                    $"{node.Name} is quarantined, and gets only guests that no other node can run")
                {
                    Remedy = new($"akkaha node release {node.Name}", "end its quarantine before an hour has passed"),
                };
        }

        string[] parts = [$"{node.Name} is {state}", node.Reason, node.Fence];
        return new(ProblemKinds.NodeDown, node.Name.Value, string.Join("; ", parts.Where(part => part.Length > 0)))
        {
            Remedy = RemedyOf(node, status),
            Alternative = IsOff(node)
                ? new($"{Join(node, status)} --replace", "or replace it: run this on the new machine")
                : null,
        };
    }

    private static Remedy? RemedyOf(NodeStatus node, StatusReply status)
    {
        if (node.Facts.HasFlag(NodeFacts.NeedsConfirmation))
            return new(
                $"akkaha fence confirm {node.Name} --i-know-it-is-off", "only after verifying that it is powered off");
        var hasDevice = !node.Facts.HasFlag(NodeFacts.HasNoFenceDevice);
        if (node.Condition == "lost")
            return hasDevice ? new($"akkaha fence test {node.Name}", "check its fence device") : null;
        if (node.Facts.HasFlag(NodeFacts.AwaitsMachine))
            return new(Join(node, status), $"on the new machine; {node.Name} waits for it");

        var isExcluded = status.Findings.Exists(p => p.Kind == ProblemKinds.VoterExcluded && p.Subject == node.Name.Value);
        var when = isExcluded
            ? "only once it can reach this cluster, and one node at a time"
            : "power it on once you know why it failed";
        return !IsOff(node) ? null
            : hasDevice ? new($"akkaha fence on {node.Name}", when)
            : new($"akkaha events {node.Name}", $"see why it failed, then switch it on by hand{(isExcluded ? $", {when}" : "")}");
    }

    // An arbiter has no key of the authority, and so cannot invite.
    private static string Join(NodeStatus node, StatusReply status)
    {
        var hosts = status.Nodes.Where(n => n is { IsReachable: true, Condition: not "arbiter" }).Select(n => n.Name);
        var inviter = hosts.OrderBy(name => name != status.AnsweredBy).FirstOrDefault(status.AnsweredBy);
        return $"akkaha setup --join {inviter} --name {node.Name}";
    }

    private static bool IsOff(NodeStatus node) =>
        node is { Condition: "offline", IsMember: false } && node.Facts.HasFlag(NodeFacts.IsFenced);

    private static Problem? OfGuest(ResourceStatus guest)
    {
        var isWanted = guest.Requested == "started";
        if (guest.Actual is "started" or "migrating" || guest.IsBeingAdded || (!isWanted && guest.Actual != "error"))
            return null;
        var (kind, state) = guest.Actual switch
        {
            "error" => (ProblemKinds.GuestError, "is in error"),
            "unknown" => (ProblemKinds.GuestDown, "is not known to run"),
            "starting" or "stopping" or "relocating" => (ProblemKinds.GuestDown, $"is {guest.Actual}"),
            _ => (ProblemKinds.GuestDown, "is not running"),
        };
        var text = $"{GuestTitles.Of(guest.Id, guest.Name)} {state}{(guest.Reason.Length > 0 ? $": {guest.Reason}" : "")}";
        return new(kind, $"{guest.Id}", text)
        { Node = guest.Node, Remedy = RemedyOf(guest), AlertAfter = AlertDelay(guest) };
    }

    private static Remedy? RemedyOf(ResourceStatus guest) => guest.Actual switch
    {
        "error" when guest.Blockers.Exists(blocker => blocker.Is(BlockerKind.MigratedAway)) =>
            new($"akkaha clear {guest.Id}", "only after verifying that it runs on no other host"),
        "error" => new($"akkaha clear {guest.Id}", "retry after fixing the cause"),
        "frozen" => new($"akkaha thaw {guest.Id}", "start it elsewhere if its node stays down"),
        "starting" => null,
        _ => guest.Reason.Length > 0 ? new($"akkaha explain {guest.Id}", "show what it waits for") : null,
    };

    // A start or stop has its own timeout, and the operator has chosen to disarm or to delay a start.
    private static TimeSpan? AlertDelay(ResourceStatus guest) => guest switch
    {
        { Actual: "frozen" } => AlertRule.Planned,
        { Actual: "starting" or "stopping" or "relocating", Blockers.IsEmpty: true } => null,
        { Blockers: [var first, ..] } when first.Is(BlockerKind.Disarmed) => null,
        { Blockers: [var first, ..] } when first.Is(BlockerKind.StartOrder) || first.Is(BlockerKind.StartLimit) =>
            first.Deadline is null ? AlertRule.Planned : null,
        _ => AlertRule.Usual,
    };
}
