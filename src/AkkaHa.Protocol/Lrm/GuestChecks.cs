using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Lrm;

/// <summary>
/// The CRM periodically sends an LRM session its complete set of health checks. Unlisted guests are not checked.
/// </summary>
internal sealed record GuestChecks(Session Session, ImmutableSortedDictionary<ResourceId, HealthCheck> Checks)
{
    /// <summary>The guests that HA must leave alone, even if their status command reports a failure.</summary>
    public ImmutableSortedSet<ResourceId> LeftAlone { get; init; } = [];
}
