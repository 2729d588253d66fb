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

    /// <summary>Ask the node's own replica how it stands.</summary>
    public sealed record AskReplica : CampaignStep;

    /// <summary>Campaign for an epoch.</summary>
    /// <param name="Number">Its number.</param>
    /// <param name="Known">The newest configuration that the node knows; null before genesis.</param>
    public sealed record Begin(long Number, Configuration? Known) : CampaignStep;

    /// <summary>Leave the cluster, so that the CRM of another node can lead.</summary>
    public sealed record Resign(string Why) : CampaignStep;
}

/// <summary>What campaigns depend on.</summary>
/// <param name="Self">The CRM's node.</param>
/// <param name="Voters">The voters that the node's settings name: they count before genesis.</param>
/// <param name="AuthorityTtl">How long after its last majority round a CRM has authority.</param>
/// <param name="ResignAfter">How long a CRM may be without authority before it gives its place up.</param>
internal sealed record CampaignSettings(NodeName Self, ImmutableSortedSet<NodeName> Voters, TimeSpan AuthorityTtl, TimeSpan ResignAfter);

/// <summary>When a CRM tries to win an epoch, and when it makes room for another.</summary>
/// <param name="Settings">What that depends on.</param>
/// <param name="StartedAt">When it began, on the monotonic clock.</param>
internal sealed record Campaigns(CampaignSettings Settings, TimeSpan StartedAt)
{
    // The number of the highest epoch that it has heard of or tried.
    private long Highest { get; init; }

    private TimeSpan ReplicaHeardAt { get; init; } = StartedAt;

    private TimeSpan TriedWithoutReplicaAt { get; init; }

    private TimeSpan LedAt { get; init; } = StartedAt;

    // The newest configuration that the node's replica has told; null before genesis.
    private Configuration? Known { get; init; }

    /// <summary>Time passed.</summary>
    /// <param name="leader">The epoch that it leads or campaigns for; null for none.</param>
    /// <param name="heard">The members that are reachable now, its own node included.</param>
    /// <param name="now">The monotonic time.</param>
    public (Campaigns Next, ImmutableList<CampaignStep> Steps) Tick(Leader? leader, ImmutableSortedSet<NodeName> heard, TimeSpan now)
    {
        if (HasAuthority(leader, now))
            return (Led(now), []);
        ImmutableList<CampaignStep> steps = [new CampaignStep.AskReplica()];
        if (ShouldResign(leader?.Configuration ?? Known, heard, now))
        {
            steps = steps.Insert(
                0,
                new CampaignStep.Resign(FormattableString.Invariant(
                    $"this CRM had no quorum for {Settings.ResignAfter.TotalSeconds:0} s")));
            return (Led(now), steps);
        }

        // The log is led from memory, so that a node whose own replica hangs can do it with those of the others, and tries that now and then.
        if (leader is not null || IsReplicaAwake(now) || now - TriedWithoutReplicaAt < SilentVotes.Limit)
            return (this, steps);
        var (next, begins) = (this with { TriedWithoutReplicaAt = now }).Begin(Known, heard, Epoch.None);
        return (next, steps.AddRange(begins));
    }

    /// <summary>The node's own replica has told how it stands.</summary>
    /// <param name="known">The newest configuration that it knows; null before genesis.</param>
    /// <param name="promised">The highest epoch that it has promised.</param>
    /// <param name="isUnderWay">Whether the CRM leads an epoch, or campaigns for one.</param>
    /// <param name="heard">The members that are reachable now, its own node included.</param>
    /// <param name="now">The monotonic time.</param>
    public (Campaigns Next, ImmutableList<CampaignStep> Steps) ReplicaHeard(Configuration? known, Epoch promised, bool isUnderWay, ImmutableSortedSet<NodeName> heard, TimeSpan now)
    {
        var next = this with { ReplicaHeardAt = now, Known = known ?? Known };
        return isUnderWay ? (next, []) : next.Begin(known, heard, promised);
    }

    /// <summary>What a CRM waits for before it has authority; empty where it has.</summary>
    /// <param name="leader">The epoch that it leads or campaigns for; null for none.</param>
    /// <param name="now">The monotonic time.</param>
    public string WaitsFor(Leader? leader, TimeSpan now) =>
        leader is null ? "the CRM is waiting for quorum and for its own replica of the state log"
        : HasAuthority(leader, now) ? ""
        : leader.WaitsFor();

    /// <summary>Whether a CRM may answer for the cluster, take commands and carry out what is committed: a majority follows it (S2, S5).</summary>
    /// <param name="leader">The epoch that it leads or campaigns for; null for none.</param>
    /// <param name="now">The monotonic time.</param>
    public bool HasAuthority(Leader? leader, TimeSpan now) => leader?.HasAuthority(now, Settings.AuthorityTtl) == true;

    /// <summary>The CRM begins to lead, or gives its place up: another one has as long as this one had.</summary>
    public Campaigns Led(TimeSpan now) => this with { LedAt = now };

    /// <summary>Its epoch is over. Its next one is above the one that deposed it.</summary>
    public Campaigns Deposed(DeposedReason reason, TimeSpan now) =>
        this with { ReplicaHeardAt = now, Highest = reason is DeposedReason.HigherEpoch higher ? Math.Max(Highest, higher.Promised.Number) : Highest };

    /// <summary>
    /// Only a CRM whose node hears a majority of the votes campaigns: replicas answer whoever reaches them, and a CRM in a cluster of its own would depose
    /// the one that the majority has.
    /// </summary>
    private (Campaigns Next, ImmutableList<CampaignStep> Steps) Begin(Configuration? known, ImmutableSortedSet<NodeName> heard, Epoch promised)
    {
        if (!Votes(known).IsMajority(heard))
            return (this, []);
        var number = Math.Max(Highest, promised.Number) + 1;
        return (this with { Highest = number }, [new CampaignStep.Begin(number, known)]);
    }

    /// <summary>
    /// A CRM without authority makes room for another only if the other voters that it hears are a majority without its node. While the genesis waits there is
    /// nothing that another CRM could do better, and where its own disk hangs as well, its node would leave, not come back before the disk does, and lose its
    /// guests with its lease.
    /// </summary>
    private bool ShouldResign(Configuration? known, ImmutableSortedSet<NodeName> heard, TimeSpan now) =>
        now - LedAt > Settings.ResignAfter && IsReplicaAwake(now) && known is not null && Votes(known).IsMajority(heard.Remove(Settings.Self));

    private Electorate Votes(Configuration? known) => Electorate.Of(known, Settings.Voters);

    private bool IsReplicaAwake(TimeSpan now) => now - ReplicaHeardAt < SilentVotes.Limit;
}
