using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// How long the CRM waits for an absent node that is not known to be dead. Its guests probably still have their
/// processes, and a denial cannot be undone, so it waits until the denial lets them run elsewhere.
/// </summary>
internal static class NodeGrace
{
    // From a denial until the voters have committed it, written it to a storage and been asked about it.
    private static readonly TimeSpan DenialTime = TimeSpan.FromSeconds(2);

    public static bool Protects(ClusterState state, NodeRecord node, Observations seen, ManagerSettings settings)
    {
        var absence = seen.Absences.GetValueOrDefault(node.Name);
        var isOff = absence is { IsWithoutPower: true } || IsOffWithAllOthers(state, node, seen);
        if (node.Leaving is not null || isOff)
            return false;
        if (DegradedLinks.ExplainSilence(node, seen, settings))
            return true;
        var isWorthWaitingLonger = KeepsGuests(node, seen) || node.Freeze is { Holds: true };
        // The ports of a rebooted switch come up one by one: the first majority waits for the others.
        if (absence is null)
            return seen.Now - seen.LeadingSince < (isWorthWaitingLonger ? ReturnLimit(settings) : settings.SilentGrace);

        var silence = seen.Now - SilentSince(state, absence, seen, settings);
        if (silence < SilenceLimit(state, node, seen, settings))
            return true;
        // A drill measures the failover of a node that is known not to return.
        var isDrilled = state.OpenDrill is { TakesNodeDown: true, StruckAt: not null } drill && drill.Hits(node.Name);
        var isReturning =
            seen.LifeSigns.GetValueOrDefault(node.Name).IsDaemonExpected && silence < ReturnLimit(settings);
        return isWorthWaitingLonger && !isDrilled && (isReturning || seen.HasJustResumed);
    }

    /// <summary>The alert for a node that is alive and is therefore not fenced; null if it is fenced.</summary>
    public static RecordIncident? LeftAlone(NodeRecord node, Observations seen, ManagerSettings settings)
    {
        var isAlive = seen.LifeSigns.GetValueOrDefault(node.Name).IsAlive && !seen.WithoutPower.Contains(node.Name);
        var isIsolated = isAlive && !seen.Members.Contains(node.Name) && KeepsGuests(node, seen);
        return settings.FencesIsolatedNodes || !isIsolated ? null : RecordIncident.Advice(
            node.Name,
            $"{node.Name} is alive but has left the cluster (session {node.Session}). It is not fenced, because "
            + "akkaha.fencing.isolated-node is alert. Repair its network or start its daemon. "
            + "To move its guests, power it off.");
    }

    // If the devices of all absent nodes read off, it does not matter whether their cables are crossed.
    private static bool IsOffWithAllOthers(ClusterState state, NodeRecord node, Observations seen)
    {
        bool ReadsOff(NodeRecord other) => seen.ReadOff.Contains(other.Name) || seen.WithoutPower.Contains(other.Name)
            || other is { Condition: NodeCondition.Offline, Proof.Kind: ProofKind.Device, HostMayBeOn: false };
        return seen.ReadOff.Contains(node.Name)
            && state.Nodes.Values.All(other => seen.Members.Contains(other.Name) || ReadsOff(other));
    }

    // A node that could not have been heard was not silent.
    private static TimeSpan SilentSince(
        ClusterState state, Absence absence, Observations seen, ManagerSettings settings)
    {
        var since = (absence.MissedSince - settings.DetectionTime) ?? absence.Since;
        return Longer(since, seen.QuorateSince(state.Configuration));
    }

    // A node that answers at the last moment still has to rejoin.
    private static TimeSpan ReturnLimit(ManagerSettings settings) =>
        Longer(settings.ReturnGrace, settings.SilentGrace + settings.RejoinGrace);

    private static TimeSpan SilenceLimit(
        ClusterState state, NodeRecord node, Observations seen, ManagerSettings settings)
    {
        if (settings.SilentGrace == TimeSpan.Zero || !WaitsForBound(state, node, seen, settings))
            return settings.SilentGrace;
        return Longer(settings.SilentGrace, settings.Lease.Bound(node.Terms.With(node.Freeze)) - DenialTime);
    }

    /// <summary>Whether only the self-fence bound can prove it dead, and that runs without a denial.</summary>
    private static bool WaitsForBound(ClusterState state, NodeRecord node, Observations seen, ManagerSettings settings)
    {
        var isTimedFromDenial = node.Freeze is { Areas.IsEmpty: false, WritesFirst: false };
        // Such a node extends its guests until it reads the denial, and then proves that it has killed them.
        var writesHeartbeat = seen.LifeSigns.GetValueOrDefault(node.Name) is { IsAlive: true };
        var canBeFenced = settings.Fenceable?.Contains(node.Name) != false
            || StorageFences.Instances(state, ActualState.Started, settings).Any(guest => guest.Boot == node.Admitted);
        return LostNodes.EndsByTime(node) && !isTimedFromDenial && !writesHeartbeat && !canBeFenced;
    }

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;

    public static bool KeepsGuests(NodeRecord node, Observations seen)
    {
        var hasLostHeartbeat = seen.LifeSigns.GetValueOrDefault(node.Name).Pulse == Pulse.Stopped;
        return node.Freeze is { KeepsGuests: true } terms && !(terms.NeedsStorage && hasLostHeartbeat);
    }
}
