using System.Collections.Immutable;

namespace AkkaHa.Core.Model.Disks;

/// <summary>Identifies the data with which a guest last ran, whatever the names of its disks mean on a node.</summary>
/// <param name="Series">For each storage, the series of marks that its node wrote there meanwhile.</param>
/// <param name="Disks">That node's fingerprints.</param>
internal sealed record GuestData(ImmutableSortedDictionary<string, MarkSeries> Series, GuestDisks Disks)
{
    public static GuestData Unknown { get; } =
        new(ImmutableSortedDictionary.Create<string, MarkSeries>(StringComparer.Ordinal), GuestDisks.None);

    /// <summary>The memory that it uses, with a margin for growth; null if that was never measured.</summary>
    public int? NeededMemoryMib { get; init; }

    /// <summary>
    /// For a guest with replicas, when it was last noted as running. No replica was too old between then and the next
    /// note. Null without such a note.
    /// </summary>
    public DateTimeOffset? RanAt { get; init; }

    public bool Equals(GuestData? other) =>
        other is not null && (Disks, NeededMemoryMib, RanAt) == (other.Disks, other.NeededMemoryMib, other.RanAt)
        && Series.Count == other.Series.Count
        && Series.All(each => other.Series.GetValueOrDefault(each.Key) == each.Value);

    public override int GetHashCode() => Series.Count;
}
