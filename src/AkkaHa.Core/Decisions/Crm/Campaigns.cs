using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>What a CRM does next about its epoch.</summary>
internal abstract record CampaignStep
{
    private CampaignStep()
    {
    }

    public sealed record AskReplica : CampaignStep;

    /// <summary>Campaign for an epoch, with the newest known configuration (null before genesis).</summary>
    public sealed record Begin(long Number, Configuration? Known) : CampaignStep;

    /// <summary>Leave the cluster, so that the CRM of another node can lead.</summary>
    public sealed record Resign(string Why) : CampaignStep;
}

/// <param name="Self">The CRM's node.</param>
/// <param name="Voters">The voters in the node's settings, which count before genesis.</param>
/// <param name="AuthorityTtl">How long a CRM has authority after its last majority round.</param>
/// <param name="ResignAfter">How long a CRM may lack authority before it resigns.</param>
internal sealed record CampaignSettings(
    NodeName Self, ImmutableSortedSet<NodeName> Voters, TimeSpan AuthorityTtl, TimeSpan ResignAfter);

/// <summary>
/// Decides when a CRM campaigns for an epoch, and when it resigns. Times are monotonic. <c>leader</c> is the epoch that
/// it leads or campaigns for, if any. The reachable members include its own node.
/// </summary>
internal sealed record Campaigns(CampaignSettings Settings, TimeSpan StartedAt)
{
    // The highest epoch number that it has seen or tried.
    private long Highest { get; init; }

    private TimeSpan ReplicaRepliedAt { get; init; } = StartedAt;

    private TimeSpan TriedWithoutReplicaAt { get; init; }

    private TimeSpan LedAt { get; init; } = StartedAt;

    // The newest configuration that the local replica has reported; null before genesis.
    private Configuration? Known { get; init; }

    public (Campaigns Next, ImmutableList<CampaignStep> Steps) Tick(
        Leader? leader, ImmutableSortedSet<NodeName> reachable, TimeSpan now)
    {
        if (HasAuthority(leader, now))
            return (Led(now), []);
        ImmutableList<CampaignStep> steps = [new CampaignStep.AskReplica()];
        // Until the others are a majority no CRM can do better, so a late voter must not find the time used up.
        var since = CouldOthersLead(leader?.Configuration ?? Known, reachable) ? LedAt : now;
        // With a hung disk the node could not rejoin after leaving, and would lose its lease and its guests.
        if (now - since > Settings.ResignAfter && IsReplicaResponsive(now))
        {
            steps = steps.Insert(
                0,
                new CampaignStep.Resign(FormattableString.Invariant(
                    $"this CRM had no quorum for {Settings.ResignAfter.TotalSeconds:0} s")));
            return (Led(now), steps);
        }

        // The leader works from memory, so a node whose replica hangs can lead with the others. It retries
        // periodically.
        if (leader is not null || IsReplicaResponsive(now) || now - TriedWithoutReplicaAt < SilentVotes.Limit)
            return (Led(since), steps);
        var (next, begins) = (Led(since) with { TriedWithoutReplicaAt = now }).Begin(Known, reachable, Epoch.None);
        return (next, steps.AddRange(begins));
    }

    /// <summary>
    /// Handles the local replica's status. <paramref name="isUnderWay"/> means that the CRM already leads or campaigns.
    /// </summary>
    public (Campaigns Next, ImmutableList<CampaignStep> Steps) ReplicaReplied(
        Configuration? known, Epoch promised, bool isUnderWay, ImmutableSortedSet<NodeName> reachable, TimeSpan now)
    {
        var next = this with { ReplicaRepliedAt = now, Known = known ?? Known };
        return isUnderWay ? (next, []) : next.Begin(known, reachable, promised);
    }

    /// <summary>Why the CRM has no authority yet; empty if it has.</summary>
    public string WaitsFor(Leader? leader, TimeSpan now) =>
        leader is null ? "the CRM is waiting for quorum and for its own replica of the state log"
        : HasAuthority(leader, now) ? ""
        : leader.WaitsFor();

    /// <summary>
    /// Whether a majority follows the CRM, so that it may answer for the cluster, accept commands and act on commits
    /// (S2 and S5 in docs/safety.md).
    /// </summary>
    public bool HasAuthority(Leader? leader, TimeSpan now) => leader?.HasAuthority(now, Settings.AuthorityTtl) == true;

    /// <summary>Restarts the resignation timer.</summary>
    public Campaigns Led(TimeSpan now) => this with { LedAt = now };

    /// <summary>The epoch has ended. The next one will be above the one that deposed it.</summary>
    public Campaigns Deposed(DeposedReason reason, TimeSpan now) => this with
    {
        ReplicaRepliedAt = now,
        Highest = reason is DeposedReason.HigherEpoch higher ? Math.Max(Highest, higher.Promised.Number) : Highest,
    };

    /// <summary>
    /// A CRM campaigns only if its node reaches a majority of the votes. Replicas answer any CRM, so one in a separate
    /// cluster would otherwise depose the majority's CRM.
    /// </summary>
    private (Campaigns Next, ImmutableList<CampaignStep> Steps) Begin(
        Configuration? known, ImmutableSortedSet<NodeName> reachable, Epoch promised)
    {
        if (!Votes(known).IsMajority(reachable))
            return (this, []);
        var number = Math.Max(Highest, promised.Number) + 1;
        return (this with { Highest = number }, [new CampaignStep.Begin(number, known)]);
    }

    /// <summary>
    /// A CRM without authority resigns only if the other reachable voters are a majority. Before genesis another CRM
    /// could do no better.
    /// </summary>
    private bool CouldOthersLead(Configuration? known, ImmutableSortedSet<NodeName> reachable) =>
        known is not null && Votes(known).IsMajority(reachable.Remove(Settings.Self));

    private Electorate Votes(Configuration? known) => Electorate.Of(known, Settings.Voters);

    private bool IsReplicaResponsive(TimeSpan now) => now - ReplicaRepliedAt < SilentVotes.Limit;
}
