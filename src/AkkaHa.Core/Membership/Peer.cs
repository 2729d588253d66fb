using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Membership;

/// <summary>A cluster member: one incarnation of a node's actor system. The next incarnation is another peer.</summary>
/// <param name="Node">Its node.</param>
/// <param name="Incarnation">The uid of the actor system.</param>
internal readonly record struct Peer(NodeName Node, long Incarnation) : IComparable<Peer>
{
    /// <inheritdoc />
    public int CompareTo(Peer other)
    {
        var byNode = Node.CompareTo(other.Node);
        return byNode != 0 ? byNode : Incarnation.CompareTo(other.Incarnation);
    }

    /// <inheritdoc />
    public override string ToString() => Node.Value;
}

internal static class PeerSets
{
    /// <summary>Compares two sorted sets in a single pass.</summary>
    public static bool IsSameAs(this ImmutableSortedSet<Peer> one, ImmutableSortedSet<Peer> other)
    {
        if (ReferenceEquals(one, other))
            return true;
        if (one.Count != other.Count)
            return false;
        using var others = other.GetEnumerator();
        foreach (var peer in one)
        {
            if (!others.MoveNext() || others.Current != peer)
                return false;
        }

        return true;
    }
}
