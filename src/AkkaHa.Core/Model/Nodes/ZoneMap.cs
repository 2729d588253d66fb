using System.Collections.Immutable;

namespace AkkaHa.Core.Model;

/// <summary>The name of a set of nodes that may fail together, such as those of a rack or a room.</summary>
internal readonly record struct ZoneName(string Value) : IComparable<ZoneName>
{
    public int CompareTo(ZoneName other) => string.CompareOrdinal(Value, other.Value);

    public override string ToString() => Value;
}

/// <summary>The zone of each node that has one. A node without one fails alone.</summary>
internal sealed class ZoneMap : IEquatable<ZoneMap>
{
    public ZoneMap(IEnumerable<KeyValuePair<NodeName, ZoneName>> labels)
    {
        Labels = labels.ToImmutableSortedDictionary();
        Members = Labels.GroupBy(label => label.Value, label => label.Key)
            .ToImmutableSortedDictionary(zone => zone.Key, zone => zone.ToImmutableSortedSet());
    }

    public static ZoneMap None { get; } = new([]);

    public ImmutableSortedDictionary<NodeName, ZoneName> Labels { get; }

    public ImmutableSortedDictionary<ZoneName, ImmutableSortedSet<NodeName>> Members { get; }

    public bool IsEmpty => Labels.IsEmpty;

    public ZoneName? Of(NodeName node) => Labels.TryGetValue(node, out var zone) ? zone : null;

    /// <summary>The nodes that fail with this one, including itself.</summary>
    public ImmutableSortedSet<NodeName> Around(NodeName node) => Of(node) is { } zone ? Members[zone] : [node];

    /// <summary>Whether an operator who gives this name in place of a node's means a zone.</summary>
    public bool IsZone(NodeName name) => Members.ContainsKey(new(name.Value)) && !Labels.ContainsKey(name);

    /// <summary>The nodes that the name of a zone or of a node stands for.</summary>
    public ImmutableSortedSet<NodeName> Resolve(NodeName name) => IsZone(name) ? Members[new(name.Value)] : [name];

    public bool Equals(ZoneMap? other) => other is not null && Labels.SequenceEqual(other.Labels);

    public override bool Equals(object? obj) => Equals(obj as ZoneMap);

    public override int GetHashCode() => Labels.Count;

    public override string ToString() =>
        IsEmpty ? "none" : string.Join("; ", Members.Select(zone => $"{zone.Key}: {string.Join(", ", zone.Value)}"));
}
