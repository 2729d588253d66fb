using AkkaHa.Node.Hocon;

namespace AkkaHa.Node.Settings;

/// <summary>Records the keys read from each object, so that no separate list of valid settings is needed.</summary>
internal sealed class KnownKeys
{
    private readonly Dictionary<HoconObject, SortedSet<string>> _keys = new(ReferenceEqualityComparer.Instance);

    public void Add(HoconObject fields, params IEnumerable<string> keys)
    {
        if (!_keys.TryGetValue(fields, out var known))
            _keys[fields] = known = new SortedSet<string>(StringComparer.Ordinal);
        known.UnionWith(keys);
    }

    /// <summary>The keys read from an object; null if it was never read.</summary>
    public IReadOnlyCollection<string>? Of(HoconObject fields) => _keys.GetValueOrDefault(fields);
}
