using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>The settings of a guest that has left the platform's HA, kept for its return.</summary>
/// <param name="Definition">Its last definition.</param>
/// <param name="At">When it was removed.</param>
/// <param name="Dependents">The guests that were started after it.</param>
/// <param name="Rules">The affinity rules that named it, and that the platform does not have.</param>
internal sealed record RetiredGuest(
    ResourceDefinition Definition, DateTimeOffset At, ImmutableSortedSet<ResourceId> Dependents,
    ImmutableList<AffinityRule> Rules);

/// <summary>What the cluster remembers while it follows a platform's HA configuration.</summary>
internal sealed record FollowedHa
{
    /// <summary>The groups that came from the platform, and go when it drops them. Others are AkkaHa's own.</summary>
    public ImmutableSortedSet<GroupName> Groups { get; init; } = [];

    /// <summary>The affinity rules that came from the platform.</summary>
    public ImmutableSortedSet<RuleName> Rules { get; init; } = [];

    public ImmutableList<RetiredGuest> Retired { get; init; } = [];

    /// <summary>Whether the platform's tools must leave the guests alone while the cluster is disarmed.</summary>
    public bool FreezesGuests { get; init; }

    /// <summary>Whether a guest is of the platform, whose files then own its requested state.</summary>
    public static bool Covers(ResourceDefinition guest) => guest.Driver is { IsShared: true };

    public bool IsSameAs(FollowedHa? other) =>
        other is not null && FreezesGuests == other.FreezesGuests && Groups.SetEquals(other.Groups)
        && Rules.SetEquals(other.Rules) && Retired.SequenceEqual(other.Retired);
}

/// <summary>Replaces the <see cref="FollowedHa"/>; null ends the following.</summary>
internal sealed record NoteFollowed(FollowedHa? Followed) : LogCommand
{
    internal override int Weight() => 1 + (Followed?.Retired.Count ?? 0);
}
