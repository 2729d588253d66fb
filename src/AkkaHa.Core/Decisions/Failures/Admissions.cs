using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>Decides from the members' reports which boots are admitted and which sessions are opened.</summary>
internal static class Admissions
{
    /// <summary>
    /// The node that an entry has brought back online. A fence order that it could not read earlier must be withdrawn,
    /// or it would obey that order while it runs new guests.
    /// </summary>
    public static NodeName? Returned(LogCommand command, ClusterState before, ClusterState after) =>
        command is AdmitBoot { Report.Session.Node: var node }
        && before.Nodes.GetValueOrDefault(node) is { IsOnline: false } && after.Nodes[node].IsOnline ? node : null;

    public static IEnumerable<LogCommand> Decide(ClusterState state, Observations seen, ManagerSettings settings)
    {
        foreach (var (name, report) in seen.Reports)
        {
            // Ignore a silent member's last report, or the node would alternate between lost and admitted.
            if (!seen.Members.Contains(name) || seen.IsSilent(name, settings.SilenceLimit))
                continue;
            state.Nodes.TryGetValue(name, out var node);
            if (node?.IsMachine(report.Identity) == false)
            {
                // Another machine has joined under this node's name, and hides the absence of the host that runs the
                // guests. So that host is declared lost here.
                if (node is { IsOnline: true, Admitted: { } admitted } && admitted != report.Session.Boot)
                {
                    yield return new LoseNode(admitted, $"another machine has joined as {name}")
                    {
                        At = seen.Clock,
                        IsUntimed = true,
                        HoldsStrangers = true,
                    };
                }

                yield return RecordIncident.Advice(
                    name,
                    $"a machine that calls itself {name} has the identity {report.Identity}, but {name} is known as "
                    + $"{node.Identity}: it is a clone, or the node was installed anew. It is not admitted and runs no guest. "
                    + $"If it is to take the place of the old machine, say so: akkaha node replace {name}");
            }
            else if (node?.HasMoved(report) == true)
            {
                // This boot proves nothing about the previous hardware, which may still run guests.
                var what =
                    $"{name} has started in another machine: its firmware tells {report.SystemUuid}, and {node.SystemUuid} before";
                yield return node.IsOnline
                    ? new LoseNode(node.Admitted!.Value, what) { At = seen.Clock, IsUntimed = true, HoldsStrangers = true }
                    : RecordIncident.Advice(
                        name,
                        $"{what}. It is admitted, and its guests start, once the machine before is proven off. Make sure that the machine before has no power, then say so: akkaha fence confirm {name} --i-know-it-is-off");
            }
            else if (node is not null && FalseProofs.Of(state, node, report, settings) is { } alarm)
            {
                // The alarm is recorded before the admission, so that it cannot be missed.
                foreach (var distrust in node.Admitted == report.Session.Boot ? DistrustedDevices.Behind(node) : [])
                    yield return distrust;
                yield return alarm;
            }
            else if (node?.Admitted != report.Session.Boot)
            {
                // A node that is already leaving needs no admission.
                if (report.IsLeaving)
                    continue;
                var blamesGuests = node is not null
                    && Suspects.MayBeToBlame(state, node, seen, settings, wasWatched: false);
                yield return new AdmitBoot(report) { BlamesGuestsAt = blamesGuests ? seen.Clock : null };
            }
            else if (DirectHandOvers.AwaitsTarget(state, report, seen))
            {
                continue;
            }
            else if (!GuestSearch.Missing(state, report).Any() && Of(state, node, report, seen.Clock) is { } command)
            {
                yield return command;
            }
            else if (FreezePermits.Proposal(node, report) is { } terms)
            {
                yield return terms;
            }
        }
    }

    /// <summary>
    /// Whether a boot that is being fenced has returned, runs nothing and refuses all earlier orders, so that a
    /// power-off would prove nothing more. A node that an operator wants off is still powered off.
    /// </summary>
    private static bool HasProvenItself(ClusterState state, NodeRecord node, NodeReport report) =>
        node.Power is not { IsOn: false } && report.AsOf >= node.DenialIndex
        && report.Guests.Values.All(g => g.IsReleased || IsLeftAlone(state, node, g.Id))
        && !report.IsHolding
        // For unwatched guests, only the answer to a later search counts.
        && GuestSearch.IsAnswered(state, report);

    private static bool IsLeftAlone(ClusterState state, NodeRecord node, ResourceId id) =>
        node.Spares(id) && state.Resources.GetValueOrDefault(id) is not { IsWanted: true };

    private static LogCommand? Of(ClusterState state, NodeRecord node, NodeReport report, DateTimeOffset now)
    {
        var isNewer = node.Session is not { } open || report.Session.IsNewerThan(open);
        return node.Condition switch
        {
            NodeCondition.Online when isNewer && report.Terms == node.Terms => new OpenSession(report),
            NodeCondition.Online when isNewer => new AdmitBoot(report),
            // It reports no guests, but it finds manually started ones only in a search.
            NodeCondition.Online =>
                report.IsLeaving && report.Session == node.Session && GuestSearch.IsAnswered(state, report)
                    ? new LeaveNode(report) { HoldsStrangers = true, At = now }
                    : null,
            NodeCondition.Lost when node.Fence is { Open: true } && isNewer && HasProvenItself(state, node, report) =>
                new ProveBoot(new Proof(
                    report.Session.Boot,
                    ProofKind.EmptyBoot,
                    "its own report that it runs no guests",
                    node.DenialIndex!.Value)),
            // The boot is not admitted, but the log records what runs there.
            NodeCondition.Lost when node.Fence is { Open: true } =>
                report.AsOf >= node.DenialIndex ? new AdmitBoot(report) : null,
            // A report from before the proof must not readmit the boot.
            NodeCondition.Offline when !node.IsProvenBefore(report) => null,
            NodeCondition.Lost or NodeCondition.Offline => report.IsLeaving ? null : new AdmitBoot(report),
            _ => throw new InvariantViolation($"{node.Name} is in the unknown condition {node.Condition}"),
        };
    }
}
