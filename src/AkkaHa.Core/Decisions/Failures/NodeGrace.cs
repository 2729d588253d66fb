using AkkaHa.Core.Leases;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// How long the CRM waits for an absent node whose power does not read off. Its guests probably still run, so fencing
/// it is an outage that waiting may avoid.
/// </summary>
internal static class NodeGrace
{
    public static bool Protects(ClusterState state, NodeRecord node, Observations seen, ManagerSettings settings)
    {
        var absence = seen.Absences.GetValueOrDefault(node.Name);
        var signs = seen.LifeSigns.GetValueOrDefault(node.Name);
        // Held guests serve nobody, so they are worth waiting for only if all nodes have just lost quorum.
        var isLateHolder = node.Freeze is { Holds: true } && (absence is null || seen.HasJustResumed);
        if (node.Leaving is not null || absence is { IsWithoutPower: true })
            return false;
        var silence = seen.Now - ((absence?.MissedSince - settings.DetectionTime) ?? absence?.Since);
        // Without a heartbeat, the guests of a node with a watchdog still run until its lease ends. The self-fence
        // bound includes that time anyway.
        var mayHaveLease = node is { Terms.IsArmed: true, Freeze.KeepsGuests: false } && silence < node.Terms.NodeTtl;
        if (!KeepsGuests(node, seen) && !isLateHolder)
            return mayHaveLease && silence < settings.SilentGrace;

        // The ports of a rebooted switch come up one by one: the first majority waits for the others.
        if (absence is null)
            return seen.Now - seen.LeadingSince < settings.ReturnGrace;

        // A drill measures the failover of a node that is known not to return.
        var isDrilled = state.OpenDrill is { TakesNodeDown: true, StruckAt: not null } drill && drill.Hits(node.Name);
        var mayReturn = (signs.IsDaemonExpected && silence < settings.ReturnGrace) || seen.HasJustResumed;
        return silence < settings.SilentGrace || (mayReturn && !isDrilled);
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

    private static bool KeepsGuests(NodeRecord node, Observations seen)
    {
        var hasLostHeartbeat = seen.LifeSigns.GetValueOrDefault(node.Name).Pulse == Pulse.Stopped;
        return node.Freeze is { KeepsGuests: true } terms && !(terms.NeedsStorage && hasLostHeartbeat);
    }
}
