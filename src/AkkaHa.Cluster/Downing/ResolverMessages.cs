using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Cluster.Downing;

/// <summary>Asks for the status of this node's split-brain resolver.</summary>
internal sealed record ResolverStatusRequest : INoSerializationVerificationNeeded
{
    /// <summary>The only instance.</summary>
    public static ResolverStatusRequest Instance { get; } = new();
}

/// <summary>The status of the split-brain resolver.</summary>
/// <param name="Verdict">The result of its last check, as a phrase.</param>
internal sealed record ResolverStatus(string Verdict) : INoSerializationVerificationNeeded;

/// <summary>Published locally with all silent members whose power some member has read as off.</summary>
internal sealed record MembersWithoutPower(ImmutableSortedSet<Peer> Members) : INoSerializationVerificationNeeded;

/// <summary>Published locally while a member is missing, with the monotonic time of its last sign of life.</summary>
internal sealed record MemberMissing(NodeName Node, TimeSpan HeardAt) : INoSerializationVerificationNeeded;

/// <summary>Registers this node's resolver with its proxy.</summary>
internal sealed record RegisterResolver(IActorRef Resolver) : INoSerializationVerificationNeeded;
