using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Operator;

/// <summary>An operator's query or command about votes. Any node's gateway forwards it.</summary>
internal interface IQuorumRequest;

/// <summary>
/// Writes the genesis entry although not all configured voters have reported an empty log; answered like a
/// <see cref="Submit"/>.
/// </summary>
internal sealed record InitCluster : IQuorumRequest, IOperatorRequest<CommandAccepted>
{
    /// <summary>The shared instance.</summary>
    public static InitCluster Instance { get; } = new();
}

/// <summary>A change to a node's vote.</summary>
internal enum VoterChange
{
    /// <summary>The node gets a vote.</summary>
    Add,

    /// <summary>The node loses its vote.</summary>
    Remove,

    /// <summary>The vote moves to the node's current replica.</summary>
    Replace,
}

/// <summary>Changes one node's vote; answered like a <see cref="Submit"/>.</summary>
internal sealed record ChangeVoter(VoterChange Change, NodeName Node)
    : IQuorumRequest, IOperatorRequest<CommandAccepted>;

/// <summary>
/// Starts a new generation with fewer expected votes after the majority is lost; answered like a <see cref="Submit"/>.
/// Dangerous: excluded voters that are still running may have a majority of their own.
/// </summary>
/// <param name="Votes">The new expected votes: all but the excluded voters. Redundant, to catch mistakes.</param>
/// <param name="Dead">The voters to exclude.</param>
/// <param name="OperatorKnowsOff">
/// Whether the operator confirms that they are off. If not, a fence device must prove it for each.
/// </param>
internal sealed record ForceExpected(int Votes, ImmutableSortedSet<NodeName> Dead, bool OperatorKnowsOff)
    : IQuorumRequest, IOperatorRequest<CommandAccepted>
{
    /// <summary>Whether the confirmation overrides a fence device that reads one of them as on.</summary>
    public bool IsForced { get; init; }

    /// <summary>
    /// Whether the new generation starts disarmed, so that an operator can redo changes missing from the log before any
    /// guest starts.
    /// </summary>
    public bool Disarms { get; init; }

    // Longer than the node takes to ask fence devices and the remaining voters.
    TimeSpan IOperatorRequest.Timeout => TimeSpan.FromSeconds(25);
}

/// <summary>Asks for the status of votes, replicas and the resolver.</summary>
internal sealed record QuorumRequest : IQuorumRequest, IOperatorQuery<QuorumStatus>
{
    /// <summary>The shared instance.</summary>
    public static QuorumRequest Instance { get; } = new();
}

/// <summary>A voter in the status.</summary>
/// <param name="Node">Its node.</param>
/// <param name="IsHeard">Whether it is reachable from the answering node.</param>
/// <param name="IsArbiter">Whether it only votes.</param>
/// <param name="Replica">Its replica's status, as seen by the CRM; empty if no CRM answers.</param>
internal sealed record VoterStatus(NodeName Node, bool IsHeard, bool IsArbiter, string Replica)
{
    /// <summary>Whether it has told a node without quorum that its journal is damaged.</summary>
    public bool IsDamaged { get; init; }

    /// <summary>Whether it answers a node without quorum, and can vote.</summary>
    public bool IsIntact { get; init; }
}

/// <summary>The status of votes, replicas and the resolver, as seen by one node.</summary>
internal sealed record QuorumStatus
{
    /// <summary>The node that answers.</summary>
    public required NodeName AnsweredBy { get; init; }

    /// <summary>The cluster's id; empty before genesis.</summary>
    public Guid ClusterId { get; init; }

    /// <summary>The newest voter set that the node knows.</summary>
    public required Electorate Electorate { get; init; }

    /// <summary>Whether a majority of the votes is present.</summary>
    public bool IsQuorate { get; init; }

    /// <summary>The number of votes present.</summary>
    public int Votes { get; init; }

    /// <summary>What the node is waiting for; empty if nothing.</summary>
    public string WaitsFor { get; init; } = "";

    /// <summary>The result of the split-brain resolver's last evaluation.</summary>
    public string Resolver { get; init; } = "";

    /// <summary>The node's own replica.</summary>
    public string OwnReplica { get; init; } = "";

    /// <summary>The voters.</summary>
    public ImmutableList<VoterStatus> Voters { get; init; } = [];
}

/// <summary>Asks the active CRM for the status of the voters' replicas.</summary>
internal sealed record VotersRequest
{
    /// <summary>The shared instance.</summary>
    public static VotersRequest Instance { get; } = new();
}

/// <summary>The active CRM's view of the voters' replicas.</summary>
/// <param name="Replicas">Each replica's status, as a phrase.</param>
/// <param name="WaitsFor">What the CRM itself is waiting for; empty while it leads.</param>
internal sealed record VotersReply(ImmutableSortedDictionary<NodeName, string> Replicas, string WaitsFor)
{
    /// <summary>The members whose replicas do not respond. Their votes do not count.</summary>
    public ImmutableSortedSet<NodeName> Silent { get; init; } = [];
}

/// <summary>Asks a node's replica for its identity.</summary>
internal sealed record ReplicaIdentityRequest
{
    /// <summary>The shared instance.</summary>
    public static ReplicaIdentityRequest Instance { get; } = new();
}

/// <summary>A replica's identity.</summary>
/// <param name="Node">Its node.</param>
/// <param name="Replica">Its UUID.</param>
/// <param name="StartCounter">How many times it has started.</param>
/// <param name="ClusterId">The cluster whose log it holds; empty if it holds none.</param>
internal sealed record ReplicaIdentity(NodeName Node, Guid Replica, long StartCounter, Guid ClusterId);
