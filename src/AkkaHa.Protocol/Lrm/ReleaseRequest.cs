using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Lrm;

/// <summary>Asks a node to reply once it has handed a removed guest back to its platform.</summary>
internal sealed record ReleaseRequest(ResourceId Id);

/// <summary>The node will not touch the guest's definition again.</summary>
internal sealed record ReleaseReply;
