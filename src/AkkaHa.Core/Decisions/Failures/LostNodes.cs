using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// Decides from the log and the membership which nodes are lost: admitted boots that have neither a member nor a newer
/// incarnation. A boot is lost at once on evidence of its death, and otherwise after its <see cref="NodeGrace"/>.
/// </summary>
internal static class LostNodes
{
    public static IEnumerable<LogCommand> Decide(ClusterState state, Observations seen, ManagerSettings settings)
    {
        foreach (var node in state.Nodes.Values)
        {
            // The CRM's own host is alive, and restarts a hung service by itself.
            if (node.Admitted is not { } boot || node.Name == seen.Epoch.Node)
                continue;
            if (node.Condition == NodeCondition.Online && Reason(state, node, seen, settings) is { } reason)
            {
                yield return NodeGrace.LeftAlone(node, seen, settings)
                    ?? (LogCommand)Loss(state, node, reason, seen, settings);
            }
            else if (node is { Condition: NodeCondition.Lost, Fence: null } && IsFenceDue(state, node, seen, settings))
            {
                yield return FenceStorm.HoldsBack(state, node, seen.Clock, settings.FenceStormLimit)
                    ? FenceStorm.Incident(node, settings.FenceStormLimit)
                    : new StartFence(boot);
            }
        }
    }

    /// <summary>
    /// The nodes that the CRM waits for. Their fence devices are polled meanwhile, since a node without power will not
    /// return.
    /// </summary>
    public static IEnumerable<NodeName> Awaited(ClusterState state, Observations seen) =>
        seen.Members.IsSupersetOf(state.Nodes.Keys)
            ? []
            : from node in state.Nodes.Values
              where !seen.Members.Contains(node.Name)
                  && (IsUrgent(state, node, seen) || MayAwaitPowerOn(node))
              select node.Name;

    /// <summary>
    /// An operator's confirmation ends the grace of a node that was downed, stopped or never seen by this CRM.
    /// </summary>
    internal static LoseNode? ByConfirmation(ClusterState state, Boot boot, Observations seen, ManagerSettings settings) =>
        state.IsArmed
            && state.Nodes.GetValueOrDefault(boot.Node) is { IsOnline: true } node && node.Admitted == boot
            && (seen.HasNeverSeen(boot.Node) || (node.MayBeStopped && !seen.Members.Contains(boot.Node))
                || (node.Freeze is not null && seen.Absences.GetValueOrDefault(boot.Node) is { Downed: true }))
            ? Loss(state, node, $"{node.Name} has not joined, and an operator confirmed that it is off", seen, settings)
            : null;

    /// <summary>Whether time proves a denied node dead: its watchdog is armed, and its guests obey the lease.</summary>
    public static bool EndsByTime(NodeRecord node) => node.Terms.IsArmed && node.LeaseFreeSince is null;

    /// <summary>The status text that says what a lost node's proof waits for.</summary>
    public static string WaitsFor(NodeRecord node, bool isMember) =>
        node.Fence is not null ? "under way"
        : node.OutlivesProof && isMember ? "not fenced while it is reachable"
        : EndsByTime(node) ? "waits for its self-fence bound"
        : node.Terms.IsArmed
            ? $"{node.Name} has no fence device, and its watchdog is no proof because guests may run there without a "
                + $"lease: {FenceOperation.Remedy(node.Name)}"
        : $"{node.Name} has neither a fence device nor an armed watchdog: {FenceOperation.Remedy(node.Name)}";

    /// <summary>Whether only an operator's confirmation can end that wait.</summary>
    public static bool NeedsOperator(NodeRecord node, bool isMember) =>
        node.Fence is null && !(node.OutlivesProof && isMember) && !EndsByTime(node);

    private static bool IsFenceDue(ClusterState state, NodeRecord node, Observations seen, ManagerSettings settings) =>
        CanFence(state, node, settings) && !IsBack(node, seen, settings)
        && !MayBeRejoining(node, seen, settings) && !MayBeBooting(state, node, seen, settings)
        && !(IsResetMeasured(state, node) && EndsByTime(node))
        && !WouldOnlyKill(state, node, seen);

    /// <summary>Whether a fence would kill guests that HA does not manage, and let no other guest run.</summary>
    internal static bool WouldOnlyKill(ClusterState state, NodeRecord node, Observations seen)
    {
        var runsUnmanagedGuests =
            node.Freeze is { Spared.IsEmpty: false } || seen.Hosts.WithUnmanagedGuests.Contains(node.Name);
        var isDead = seen.WithoutPower.Contains(node.Name) || seen.Panicked.Contains(node.Name)
            || seen.Absences.GetValueOrDefault(node.Name) is { IsWithoutPower: true };
        var isOrdered = node.IsFencingApproved || node.Leaving is not null || state.OpenDrill?.Hits(node.Name) == true;
        return runsUnmanagedGuests && !isDead && !isOrdered
            && !state.Resources.Values.Any(guest => MayWaitFor(guest, node));
    }

    // A start can wait for a host in many ways, so every guest that is down counts.
    private static bool MayWaitFor(ResourceRecord guest, NodeRecord node) =>
        (guest.IsWanted && guest.Actual != ActualState.Started)
        || (guest.Requested != RequestedState.Ignored && guest.MayRun.Contains(node.Admitted!.Value));

    // A fence would cut a drill's measurement short, and pass for an early reset.
    private static bool IsResetMeasured(ClusterState state, NodeRecord node) =>
        state.OpenDrill is { UsesWatchdog: true } drill
        && drill.PerHost().Any(host => host.StruckSession is { } struck && struck.Boot == node.Admitted);

    private static bool CanFence(ClusterState state, NodeRecord node, ManagerSettings settings) =>
        settings.Fenceable?.Contains(node.Name) != false || StorageFences.CanFenceAny(state, node, settings);

    private static LoseNode Loss(
        ClusterState state, NodeRecord node, string reason, Observations seen, ManagerSettings settings) =>
        new(node.Admitted!.Value, reason)
        {
            At = seen.Clock,
            Since = seen.MissedSince(node.Name),
            HeardAt = seen.Clock - (seen.Now - seen.Absences.GetValueOrDefault(node.Name)?.HeardAt),
            IsUntimed = seen.MissedSince(node.Name) is null,
            BlamesGuests = Suspects.MayBeToBlame(state, node, seen, settings, !seen.HasNeverSeen(node.Name)),
            Quarantines = Quarantine.IsDue(node, seen.Clock, settings.FlapLimit),
            HoldsStrangers = true,
        };

    /// <summary>Whether a guest may wait for a reading of the node's power.</summary>
    internal static bool IsUrgent(ClusterState state, NodeRecord node, Observations seen) =>
        (IsUnfenced(node, seen) && !seen.WithoutPower.Contains(node.Name)) || HoldsUp(state, node) || IsOffAgain(node);

    // Its device failed with it, as in a loss of mains. Once that reads off, the host can be powered on.
    private static bool MayAwaitPowerOn(NodeRecord node) =>
        node is { HostMayBeOn: true, Proof.Kind: ProofKind.Bound, Power: null };

    private static bool IsUnfenced(NodeRecord node, Observations seen) =>
        node is { Condition: NodeCondition.Online, Admitted: not null }
        || (node is { Condition: NodeCondition.Lost, Fence: null } && seen.HasNeverSeen(node.Name));

    // Such a host is read at once: it may be unplugged next, and then its BMC can prove nothing.
    private static bool IsOffAgain(NodeRecord node) => node is { HostMayBeOn: true, Power: { WasOn: true, Open: false } };

    /// <summary>Whether a guest waits for a node whose host may be on.</summary>
    private static bool HoldsUp(ClusterState state, NodeRecord node) =>
        node.HostMayBeOn
        && state.Resources.Values.Any(resource => resource.IsWanted && resource.Unheard.Contains(node.Admitted!.Value));

    private static string? Reason(ClusterState state, NodeRecord node, Observations seen, ManagerSettings settings)
    {
        if (seen.Members.Contains(node.Name))
        {
            return seen.IsSilent(node.Name, settings.SilenceLimit)
                && !DegradedLinks.ExplainSilence(node, seen, settings)
                ? FormattableString.Invariant(
                    $"{node.Name} is a member, but its LRM has reported nothing for {settings.SilenceLimit.TotalSeconds:0.#} s")
                : null;
        }

        if (seen.WithoutPower.Contains(node.Name))
            return $"{node.Name} is not a member, and its fence devices report it as off";
        if (seen.Panicked.Contains(node.Name))
            return $"{node.Name} stopped answering, and its BMC has logged a kernel panic";
        // An operator keeps it off, so it gets no grace, but it still needs a proof. A node that has been a member
        // under this CRM is treated like any other.
        if (state.LeftOut.Contains(node.Name) && !(seen.Absences.GetValueOrDefault(node.Name)?.Since > seen.LeadingSince))
            return $"{node.Name} was declared dead by 'akkaha quorum expected'";
        // Silence is no reason to power off a host whose daemon was stopped: a firewall can hide its signs of life.
        if (node.MayBeStopped || NodeGrace.Protects(state, node, seen, settings))
            return null;
        // A restarting daemon announced its absence, so its grace lasts as long as its restart lease.
        var grace = node.Terms.IsRestarting && node.Terms.NodeTtl > settings.RejoinGrace ? node.Terms.NodeTtl : settings.RejoinGrace;
        var absence = seen.Absences.GetValueOrDefault(node.Name);
        // Operators disarm for network work and arm right after it. A node that was cut off has not rejoined yet.
        if (seen.ArmedAt is { } armed && !(absence?.Since > armed) && seen.Now - armed < settings.RejoinGrace)
            return null;
        if (absence is not null)
        {
            if (absence.Downed && !node.Terms.IsRestarting)
                return absence.Describe(node.Name);
            // It could not be readmitted while no CRM was leading.
            var since = absence.Since > seen.LeadingSince ? absence.Since : seen.LeadingSince;
            return seen.Now - since >= grace ? $"{node.Name} left the cluster and did not rejoin" : null;
        }

        // It may still be in the previous cluster, which it leaves only after the quorum timeout.
        return seen.Now - seen.LeadingSince >= grace + settings.QuorumTimeout
            ? $"{node.Name} was not a member when this CRM took over"
            : null;
    }

    // It may have returned since the backup and run guests. It then gets as long to join as an online node.
    private static bool MayBeRejoining(NodeRecord node, Observations seen, ManagerSettings settings) =>
        node.MayHaveReturned && seen.Now - seen.LeadingSince < settings.RejoinGrace + settings.QuorumTimeout;

    // After a site power cut some hosts boot later than others, and fencing them would leave them off. They are lost
    // nevertheless, so that time or an operator can prove their former boot dead.
    internal static bool MayBeBooting(
        ClusterState state, NodeRecord node, Observations seen, ManagerSettings settings) =>
        seen.HostUptime < settings.BootGrace
        && seen.HasNeverSeen(node.Name)
        && !seen.WithoutPower.Contains(node.Name)
        && !state.LeftOut.Contains(node.Name);

    private static bool IsBack(NodeRecord node, Observations seen, ManagerSettings settings) =>
        seen.Members.Contains(node.Name) && !seen.IsSilent(node.Name, settings.SilenceLimit);
}
