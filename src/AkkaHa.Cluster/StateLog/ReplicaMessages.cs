using Akka.Actor;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Cluster.StateLog;

/// <summary>Asks this node's replica for its <see cref="ReplicaStatus"/>.</summary>
internal sealed record ReplicaStatusRequest
{
    public static ReplicaStatusRequest Instance { get; } = new();
}

/// <summary>The status of a replica.</summary>
/// <param name="PromisedEpoch">The highest epoch it promised.</param>
/// <param name="Configuration">The newest configuration in its log; null before genesis.</param>
/// <param name="Learns">Why it has no vote; null if it has one.</param>
/// <param name="Committed">Its committed state, which a node without a CRM reports as stale.</param>
internal sealed record ReplicaStatus(
    Epoch PromisedEpoch, Configuration? Configuration, LearnerReason? Learns, ClusterState Committed)
{
    /// <inheritdoc cref="Replica.Disarms" />
    public bool Disarms { get; init; }
}

/// <summary>Asks this node's replica for its <see cref="ReplicaConfiguration"/>.</summary>
internal sealed record ReplicaConfigurationRequest
{
    public static ReplicaConfigurationRequest Instance { get; } = new();
}

/// <summary>The voters known to this node's replica. Published on the event stream after every change.</summary>
/// <param name="Configuration">The newest configuration in its log, committed or not; null before genesis.</param>
/// <param name="IsSound">Whether the replica is up and not a learner.</param>
internal sealed record ReplicaConfiguration(Configuration? Configuration, bool IsSound)
{
    /// <summary>The newest configuration known to be committed; null if there is none.</summary>
    public Configuration? Committed { get; init; }

    /// <summary>The replica id that a configuration can make a voter; empty if it is down or needs a reset.</summary>
    public Guid Replica { get; init; }

    public bool IsDamaged { get; init; }

    public static ReplicaConfiguration Of(Replica replica) => new(replica.Configuration, replica.IsSound)
    {
        Committed = replica.Committed,
        Replica = replica.Candidate,
        IsDamaged = replica.Damage is not null,
    };
}

/// <summary>Gives this node's replica a voter configuration that other nodes have committed, to persist.</summary>
/// <param name="Committed">The configuration.</param>
internal sealed record HearConfiguration(Configuration Committed) : INoSerializationVerificationNeeded;

/// <summary>Lets this node's replica begin a generation that an operator forces, even if it has lost entries.</summary>
/// <param name="Generation">The generation.</param>
internal sealed record PardonReplica(long Generation) : INoSerializationVerificationNeeded;

/// <summary>The reply to <see cref="HearConfiguration"/>: the configuration is on this node's disk.</summary>
/// <param name="Version">The version of that configuration.</param>
internal sealed record ConfigurationKept(ConfigurationVersion Version) : INoSerializationVerificationNeeded;
