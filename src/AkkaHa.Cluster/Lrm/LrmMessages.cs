using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Cluster.Lrm;

/// <summary>The daemon is stopping: asks the LRM to leave cleanly, if no guest runs here.</summary>
internal sealed record LeaveRequest
{
    public static LeaveRequest Instance { get; } = new();
}

/// <summary>The result of a <see cref="LeaveRequest"/>.</summary>
/// <param name="IsCommitted">Whether the log has committed that the node left with no running guests.</param>
/// <param name="Warning">Why it is unknown whether a guest runs here, as a sentence; null if it is known.</param>
internal sealed record LeaveReply(bool IsCommitted, string? Warning = null);

/// <summary>Asks the LRM of this node for the guests that it knows.</summary>
internal sealed record GuestsRequest
{
    public static GuestsRequest Instance { get; } = new();
}

/// <summary>The guests that run on this node, and those for which it has received orders.</summary>
internal sealed record GuestsReply(ImmutableSortedDictionary<ResourceId, GuestReport> Guests);
