using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>Which boots are admitted and which sessions opened, by the reports of the members.</summary>
internal static class Admissions
{
    /// <summary>The node that an entry has brought back online. An order that it could not read while it was fenced is to be withdrawn, or it would obey with new guests.</summary>
    public static NodeName? Returned(LogCommand command, ClusterState before, ClusterState after) =>
        command is AdmitBoot { Report.Session.Node: var node } && before.Nodes.GetValueOrDefault(node) is { IsOnline: false } && after.Nodes[node].IsOnline ? node : null;

    /// <summary>The admissions that the reports ask for and the log allows.</summary>
    public static IEnumerable<LogCommand> Decide(ClusterState state, Observations seen, ManagerSettings settings)
    {
        foreach (var (name, report) in seen.Reports)
        {
            // What a silent one said last is no sign of life: it would be lost and welcomed again by turns.
            if (!seen.Members.Contains(name) || seen.IsSilent(name, settings.SilenceLimit))
                continue;
            state.Nodes.TryGetValue(name, out var node);
            if (node?.IsMachine(report.Identity) == false)
            {
                // It has the node's place among the members, so nobody would miss the machine that runs the guests.
                if (node is { IsOnline: true, Admitted: { } admitted } && admitted != report.Session.Boot)
                    yield return new LoseNode(admitted, $"another machine has joined as {name}") { At = seen.Clock, IsUntimed = true, HoldsStrangers = true };
                yield return new RecordIncident(name.Value, $"a machine that calls itself {name} has the identity {report.Identity}, but {name} is known as "
                    + $"{node.Identity}: it is a clone, or the node was installed anew. It is not admitted and runs no guest. "
                    + $"If it is to take the place of the old machine, say so: akkaha node replace {name}");
            }
            else if (node?.HasMoved(report) == true)
            {
                // Its start proves nothing about the machine before, which may still run guests.
                var what = $"{name} has started in another machine: its firmware tells {report.SystemUuid}, and {node.SystemUuid} before";
                yield return node.IsOnline
                    ? new LoseNode(node.Admitted!.Value, what) { At = seen.Clock, IsUntimed = true, HoldsStrangers = true }
                    : new RecordIncident(name.Value, $"{what}. It is admitted, and its guests start, once the machine before is proven off. Make sure that the machine before has no power, then say so: akkaha fence confirm {name} --i-know-it-is-off");
            }
            else if (node is not null && FalseProofs.Of(state, node, report) is { } alarm)
            {
                // Before it is admitted: that must not go by in silence.
                foreach (var doubt in node.Admitted == report.Session.Boot ? DeviceDoubts.Behind(node) : [])
                    yield return doubt;
                yield return alarm;
            }
            else if (node?.Admitted != report.Session.Boot)
            {
                // One that leaves before it was admitted needs no admission any more.
                if (!report.IsLeaving)
                    yield return new AdmitBoot(report);
            }
            else if (DirectHandOvers.AwaitsTarget(state, report, seen))
            {
                continue;
            }
            else if (!GuestSearch.Missing(state, report).Any() && Of(state, node, report, seen.Clock) is { } command)
            {
                yield return command;
            }
            else if (FreezePermits.Proposal(state, node, report) is { } terms)
            {
                yield return terms;
            }
        }
    }

    /// <summary>
    /// A boot that is being fenced is back, runs nothing, and refuses every order that it had before: to switch it off would prove nothing more. One that
    /// an operator wants off is switched off all the same.
    /// </summary>
    private static bool HasProvenItself(ClusterState state, NodeRecord node, NodeReport report) =>
        node.Power is not { IsOn: false } && report.AsOf >= node.DenialIndex && report.Guests.Values.All(g => g.IsReleased)
        // Of guests that HA did not watch, only an answer to a later question tells.
        && GuestSearch.IsAnswered(state, report);

    private static LogCommand? Of(ClusterState state, NodeRecord node, NodeReport report, DateTimeOffset now)
    {
        var isNewer = node.Session is not { } open || report.Session.IsNewerThan(open);
        return node.Condition switch
        {
            NodeCondition.Online when isNewer && report.Terms == node.Terms => new OpenSession(report),
            NodeCondition.Online when isNewer => new AdmitBoot(report),
            // It says that nothing runs there. Of guests that somebody has started by hand it knows only when it is asked for them.
            NodeCondition.Online => report.IsLeaving && report.Session == node.Session && GuestSearch.IsAnswered(state, report) ? new LeaveNode(report) { HoldsStrangers = true, At = now } : null,
            NodeCondition.Lost when node.Fence is { Open: true } && isNewer && HasProvenItself(state, node, report) => new ProveBoot(
                new Proof(
                    report.Session.Boot,
                    ProofKind.EmptyBoot,
                    "its own report that it runs no guests",
                    node.DenialIndex!.Value)),
            // It is not admitted, but the log takes note of what lives there.
            NodeCondition.Lost when node.Fence is { Open: true } => report.AsOf >= node.DenialIndex ? new AdmitBoot(report) : null,
            // What a boot said before it was proven dead must not bring it back.
            NodeCondition.Offline when !node.IsProvenBefore(report) => null,
            NodeCondition.Lost or NodeCondition.Offline => report.IsLeaving ? null : new AdmitBoot(report),
            _ => throw new InvariantViolation($"{node.Name} is in the unknown condition {node.Condition}"),
        };
    }
}
