using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Leases;

/// <summary>The CRM's statement that a boot may keep its guests without a lease. It never permits a start.</summary>
/// <param name="Session">The session that it is for.</param>
/// <param name="Cluster">The cluster.</param>
/// <param name="AsOf">The boot was online at this position. Only a later denial revokes the permit.</param>
/// <param name="Terms">The committed terms.</param>
/// <param name="Slot">The node's slot in the heartbeat areas.</param>
/// <param name="Guests">The guests that may outlive the lease.</param>
internal sealed record FreezePermit(
    Session Session, Guid Cluster, LogPosition AsOf, FreezeTerms Terms, int Slot, ImmutableSortedSet<ResourceId> Guests)
{
    /// <summary>Whether the node is in maintenance, so that an operator may want to unmount its storages.</summary>
    public bool IsInMaintenance { get; init; }

    /// <summary>The storages that the next terms should name, in order; empty for all.</summary>
    internal ImmutableList<string> Storages { get; init; } = [];

    /// <summary>Whether all nodes understand a hold, so that the next terms may include one.</summary>
    internal bool AllowsHold { get; init; }

    /// <summary>Whether all nodes understand <see cref="FreezeTerms.WritesFirst"/>.</summary>
    internal bool AllowsWritesFirst { get; init; }

    /// <summary>The guests that are in a migration. They are not held, because they have a second copy.</summary>
    internal ImmutableSortedSet<ResourceId> Migrating { get; init; } = [];

    /// <summary>Whether all nodes understand <see cref="FreezeTerms.Overrun"/>.</summary>
    internal bool AllowsOverrun { get; init; }

    /// <summary>Those of the guests that HA starts nowhere, so that the next terms may spare them.</summary>
    internal ImmutableSortedSet<ResourceId> Unmanaged { get; init; } = [];

    /// <summary>Whether the other permit differs at most in its position.</summary>
    public bool SaysTheSameAs(FreezePermit other)
    {
        var withItsLists = this with
        {
            AsOf = other.AsOf,
            Guests = other.Guests,
            Storages = other.Storages,
            Migrating = other.Migrating,
            Unmanaged = other.Unmanaged,
        };
        return withItsLists == other && Guests.SequenceEqual(other.Guests) && Storages.SequenceEqual(other.Storages)
            && Migrating.SequenceEqual(other.Migrating) && Unmanaged.SequenceEqual(other.Unmanaged);
    }
}
