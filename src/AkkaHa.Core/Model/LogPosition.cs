namespace AkkaHa.Core.Model;

/// <summary>
/// A point in the committed history. The epoch comes first, because indexes are used again after a restore or a new
/// generation, and epochs are not.
/// </summary>
/// <param name="Epoch">The number of the epoch that wrote the entry.</param>
/// <param name="Index">The index of the entry.</param>
internal readonly record struct LogPosition(long Epoch, long Index)
{
    /// <summary>Whether this position is later than the other.</summary>
    public bool IsAfter(LogPosition other) => Epoch == other.Epoch ? Index > other.Index : Epoch > other.Epoch;
}
