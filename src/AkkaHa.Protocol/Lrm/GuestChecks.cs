using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Lrm;

/// <summary>The CRM tells an LRM which of its guests to look after, and how: all of them at once, again and again.</summary>
/// <param name="Session">The session it is for.</param>
/// <param name="Checks">The checks; a guest that is not among them is not looked after.</param>
internal sealed record GuestChecks(Session Session, ImmutableSortedDictionary<ResourceId, HealthCheck> Checks)
{
    /// <summary>The guests that HA is to leave alone: none of them is stopped because its command calls it failed.</summary>
    public ImmutableSortedSet<ResourceId> LeftAlone { get; init; } = [];
}
