using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>How much of the log a voter is known to have acknowledged.</summary>
/// <param name="Replica">The voter's replica. Another replica on the same node is not bound by it.</param>
/// <param name="Epoch">The epoch of the leader that received the acknowledgement.</param>
/// <param name="Index">The last index at which the voter's log matched that leader's.</param>
internal readonly record struct Acknowledgement(Guid Replica, Epoch Epoch, long Index)
{
    /// <summary>Whether this acknowledgement is later than the other, by epoch and then by index.</summary>
    public bool Exceeds(Acknowledgement other)
    {
        var byEpoch = Epoch.CompareTo(other.Epoch);
        return byEpoch > 0 || (byEpoch == 0 && Index > other.Index);
    }
}

internal static class Acknowledgements
{
    /// <summary>Keeps the later acknowledgement of each node, even if it is from another replica.</summary>
    public static ImmutableSortedDictionary<NodeName, Acknowledgement> MergedWith(
        this ImmutableSortedDictionary<NodeName, Acknowledgement> known,
        ImmutableSortedDictionary<NodeName, Acknowledgement> reported)
    {
        foreach (var (node, acknowledgement) in reported)
        {
            if (!known.TryGetValue(node, out var old) || acknowledgement.Exceeds(old))
                known = known.SetItem(node, acknowledgement);
        }
        return known;
    }
}
