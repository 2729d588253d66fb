using Akka.Actor;

namespace AkkaHa.Cluster.Membership;

/// <summary>
/// Published at every check while a node answers link probes, but its heartbeats or its replies during cluster
/// formation are missing.
/// </summary>
/// <param name="Member">Its address.</param>
internal sealed record MemberStalled(Address Member) : INoSerializationVerificationNeeded;
