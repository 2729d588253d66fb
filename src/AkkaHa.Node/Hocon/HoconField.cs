using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace AkkaHa.Node.Hocon;

internal sealed record HoconField(HoconValue Value)
{
    public string? GetString() => Value.GetString();

    public HoconObject GetObject() => Value.GetObject();
}

internal sealed partial class HoconObject : IEnumerable<KeyValuePair<string, HoconField>>
{
    public IEnumerable<string> Keys => _fields.Keys;

    public bool ContainsKey(string key) => _fields.ContainsKey(key);

    public bool TryGetValue(string key, [NotNullWhen(true)] out HoconField? field)
    {
        field = _fields.TryGetValue(key, out var value) ? new HoconField(value) : null;
        return field is not null;
    }

    public IEnumerator<KeyValuePair<string, HoconField>> GetEnumerator() =>
        _fields.Select(f => KeyValuePair.Create(f.Key, new HoconField(f.Value))).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}

internal static class HoconParser
{
    /// <exception cref="HoconParserException">The text is invalid, or a substitution cannot be resolved.</exception>
    public static Config Parse(string text) => HoconConfigurationFactory.ParseString(text);
}
