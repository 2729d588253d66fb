using Akka.Actor;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Cluster.StateLog;

/// <summary>Asks this node's replica how it stands.</summary>
internal sealed record ReplicaStatusRequest
{
    /// <summary>The one request.</summary>
    public static ReplicaStatusRequest Instance { get; } = new();
}

/// <summary>How a replica stands.</summary>
/// <param name="PromisedEpoch">The highest epoch it promised.</param>
/// <param name="Configuration">The newest configuration in its log; null before genesis.</param>
/// <param name="Learns">Why it has no vote; null if it has one.</param>
/// <param name="Committed">The state that its committed entries make: what a node without a CRM can still tell, marked stale.</param>
internal sealed record ReplicaStatus(Epoch PromisedEpoch, Configuration? Configuration, LearnerReason? Learns, ClusterState Committed)
{
    /// <inheritdoc cref="Replica.Disarms" />
    public bool Disarms { get; init; }
}

/// <summary>Asks this node's replica for its <see cref="ReplicaConfiguration"/>.</summary>
internal sealed record ReplicaConfigurationRequest
{
    /// <summary>The one request.</summary>
    public static ReplicaConfigurationRequest Instance { get; } = new();
}

/// <summary>Who votes, as this node's replica knows it. Published on the event stream of the actor system with every change.</summary>
/// <param name="Configuration">The newest configuration in its log, committed or not; null before genesis.</param>
/// <param name="IsSound">Whether the replica is up and no learner.</param>
internal sealed record ReplicaConfiguration(Configuration? Configuration, bool IsSound)
{
    /// <summary>The newest configuration that it knows as committed; null if it knows of none.</summary>
    public Configuration? Committed { get; init; }

    /// <summary>The replica, if it votes once a configuration names it; empty while it is not up, and when it must begin anew first.</summary>
    public Guid Replica { get; init; }
}

/// <summary>Tells this node's replica who votes by what others have committed; it keeps that for good.</summary>
/// <param name="Committed">The configuration.</param>
public sealed record HearConfiguration(Configuration Committed) : INoSerializationVerificationNeeded;

/// <summary>Tells this node's replica that an operator begins a generation with it, whatever it has forgotten.</summary>
/// <param name="Generation">The generation.</param>
public sealed record PardonReplica(long Generation) : INoSerializationVerificationNeeded;

/// <summary>Who votes since then is on this node's disk.</summary>
/// <param name="Version">The configuration that the replica was told of.</param>
public sealed record ConfigurationKept(ConfigurationVersion Version) : INoSerializationVerificationNeeded;
