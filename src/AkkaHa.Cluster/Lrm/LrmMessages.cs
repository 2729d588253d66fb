using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Cluster.Lrm;

/// <summary>The daemon is being stopped: asks the LRM to leave cleanly, if nothing runs here.</summary>
internal sealed record LeaveRequest
{
    /// <summary>The one request.</summary>
    public static LeaveRequest Instance { get; } = new();
}

/// <summary>How that ended.</summary>
/// <param name="IsCommitted">Whether it is committed that the node has left, running nothing.</param>
/// <param name="Doubt">Why it cannot be told whether a guest runs here, as a sentence; null where that is known.</param>
internal sealed record LeaveReply(bool IsCommitted, string? Doubt = null);

/// <summary>Asks the LRM of this node for the guests that it knows.</summary>
internal sealed record GuestsRequest
{
    /// <summary>The one request.</summary>
    public static GuestsRequest Instance { get; } = new();
}

/// <summary>The guests that live on this node, and those that it was ordered about.</summary>
/// <param name="Guests">Where each stands.</param>
internal sealed record GuestsReply(ImmutableSortedDictionary<ResourceId, GuestReport> Guests);
