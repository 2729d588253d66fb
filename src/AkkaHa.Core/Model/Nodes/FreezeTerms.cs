using System.Collections.Immutable;

namespace AkkaHa.Core.Model;

/// <summary>The conditions on which a boot keeps its guests running after its lease has ended.</summary>
/// <param name="Revision">Increases with each change within the boot.</param>
/// <param name="NeedsStorage">Whether the guests run only while the node can write and read all of its areas.</param>
/// <param name="Ttl">How long the guests may run after the start of such a write.</param>
/// <param name="Areas">The ids of the heartbeat areas in which the node checks for its denial.</param>
internal sealed record FreezeTerms(long Revision, bool NeedsStorage, TimeSpan Ttl, ImmutableSortedSet<Guid> Areas)
{
    /// <summary>Whether guests can outlive the lease at all.</summary>
    public bool KeepsGuests => !NeedsStorage || !Areas.IsEmpty;

    /// <summary>How long the node holds its guests when they may no longer run; zero if it kills them.</summary>
    internal TimeSpan HoldLimit { get; init; }

    internal bool Holds => HoldLimit > TimeSpan.Zero;

    /// <summary>
    /// Whether both the daemon and its feeder write to each area before the read that extends the guests. Those of
    /// 0.5.0 extend on a read alone, so their last heartbeat says nothing about their last extension.
    /// </summary>
    internal bool WritesFirst { get; init; }

    /// <summary>
    /// How long its guests keep running after the lease and its extension have ended. A guest that cannot be held
    /// outlives a network gap this way, and the self-fence bound is longer by as much.
    /// </summary>
    internal TimeSpan Overrun { get; init; }

    /// <summary>
    /// The guests that HA does not manage, and that the node neither holds nor kills. Time proves nothing about them.
    /// </summary>
    internal ImmutableSortedSet<ResourceId> Spared { get; init; } = [];

    /// <inheritdoc />
    public bool Equals(FreezeTerms? other) => other is not null
        && (Revision, NeedsStorage, Ttl, HoldLimit) == (other.Revision, other.NeedsStorage, other.Ttl, other.HoldLimit)
        && WritesFirst == other.WritesFirst && Areas.SequenceEqual(other.Areas)
        && Overrun == other.Overrun && Spared.SequenceEqual(other.Spared);

    /// <inheritdoc />
    public override int GetHashCode() => Revision.GetHashCode();
}
