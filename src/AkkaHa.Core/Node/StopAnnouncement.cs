using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Core.Node;

/// <summary>How the announcement of an orderly stop has ended.</summary>
/// <param name="Failure">Why the cluster has not accepted it, as a phrase; null if it has.</param>
internal sealed record StopAnswer(string? Failure)
{
    public static StopAnswer Accepted { get; } = new(Failure: null);

    /// <summary>Whether the cluster has quorum, but a node that cannot read <see cref="StopDaemon"/>.</summary>
    public bool NeedsUpgrade { get; init; }
}

/// <summary>A stopping daemon's side of <see cref="DaemonStops"/>: what it asks the CRM, and for how long.</summary>
/// <param name="Self">Its node.</param>
/// <param name="Boot">The boot to disarm; null for an arbiter, and after a clean leave.</param>
/// <param name="BeganAt">When the stop began, on the monotonic clock.</param>
internal sealed record StopAnnouncement(NodeName Self, Boot? Boot, TimeSpan BeganAt)
{
    /// <summary>Allows for several changes of the CRM, as when all daemons are stopped at once.</summary>
    public static readonly TimeSpan CommitTimeout = TimeSpan.FromSeconds(15);

    /// <summary>How long a start or a move may delay the stop. Without the daemon, its guest would stay down.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    /// <summary>The CRM's last reason to wait.</summary>
    public string WaitsFor { get; init; } = "no CRM answers";

    /// <summary>The request to send; null while the log has not admitted the boot.</summary>
    public StopDaemon? Request(ClusterState committed) =>
        Boot is null ? new(Self, Session: null)
        : committed.Nodes.GetValueOrDefault(Self) is { IsOnline: true } node && node.Admitted == Boot
            ? new(Self, node.Session)
        : null;

    /// <summary>Why to give up; null to keep asking.</summary>
    public StopAnswer? Outcome(
        ClusterState committed, ImmutableSortedSet<NodeName> reachable, bool hasOlderMembers, TimeSpan now)
    {
        if (committed.Configuration?.IsMajority(reachable) != true)
            return new("it has no quorum");
        if (hasOlderMembers || committed.FeatureLevel < FeatureLevel.Release06)
            return new($"not all nodes have AkkaHa {FeatureLevel.Release06.Version()}") { NeedsUpgrade = true };
        var finishesOrders = committed.Nodes.GetValueOrDefault(Self) is { IsOnline: true, IsStopped: true }
            && DaemonStops.UnderWay(committed, Self).Count > 0;
        return now - BeganAt < (finishesOrders ? Limit : CommitTimeout) ? null : new(WaitsFor);
    }
}
