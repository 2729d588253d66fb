using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Node.Hocon;

namespace AkkaHa.Simulation.Scenarios;

/// <summary>Reads the fields of one object in a scenario file, and reports errors with their location.</summary>
internal sealed class ScenarioFields
{
    private readonly HoconObject? _fields;
    private readonly string _where;

    /// <param name="fields">The object; null for one without fields.</param>
    /// <param name="where">Its name in errors; empty for the file itself.</param>
    /// <param name="known">The keys that it may have; null for any.</param>
    /// <exception cref="FormatException">It has an unknown key.</exception>
    public ScenarioFields(HoconObject? fields, string where, params string[]? known)
    {
        _fields = fields;
        _where = where;
        if (known is not null && fields?.Keys.FirstOrDefault(k => !known.Contains(k)) is { } other)
            throw new FormatException(
                $"{Prefix}'{other}' is not a known key; expected one of {string.Join(", ", known)}");
    }

    public IEnumerable<string> Keys => _fields is null ? [] : _fields.Keys;

    private string Prefix => _where.Length == 0 ? "" : $"{_where}: ";

    public bool Has(string key) => _fields?.ContainsKey(key) == true;

    public string Required(string key) => Text(key) ?? throw new FormatException($"{Prefix}'{key}' is missing");

    /// <summary>The text of a field; null if it is missing or <c>null</c>.</summary>
    public string? Text(string key) =>
        Value(key) is { } value && Of(key, value, v => v.GetString()) is { } text && text != "null" ? text : null;

    public bool? Flag(string key) => Text(key) switch
    {
        null => null,
        "true" or "on" or "yes" => true,
        "false" or "off" or "no" => false,
        var text => throw new FormatException($"{Prefix}'{key}' is '{text}'; expected true or false"),
    };

    public int? Number(string key) => Text(key) switch
    {
        null => null,
        var text when int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) => number,
        var text => throw new FormatException($"{Prefix}'{key}' is '{text}'; expected a number, 0 or more"),
    };

    /// <summary>A field that holds one of the given words; null if it is missing.</summary>
    public string? OneOf(string key, params string[] words) => Text(key) is not { } text || words.Contains(text)
        ? Text(key)
        : throw new FormatException($"{Prefix}'{key}' is '{text}'; expected {string.Join(" or ", words)}");

    /// <summary>A field that holds an enum value in lower case; null if it is missing.</summary>
    public T? Choice<T>(string key)
        where T : struct, Enum => Text(key) is { } text
            ? ScenarioSyntax.Parse<T>(text)
                ?? throw new FormatException($"{Prefix}'{key}' is '{text}'; expected {ScenarioSyntax.AnyOf<T>()}")
            : null;

    public NodeName? Node(string key, ImmutableSortedSet<NodeName> nodes) => Text(key) is { } text ? NodeOf(text, nodes) : null;

    public NodeName NodeOf(string text, ImmutableSortedSet<NodeName> nodes)
    {
        var name = new NodeName(text);
        return nodes.Contains(name)
            ? name
            : throw new FormatException($"{Prefix}{text} is not one of its nodes ({string.Join(", ", nodes)})");
    }

    public ImmutableList<string> Texts(string key) =>
    [
        .. List(key).Select(v =>
            Of(key, v, i => i.GetString()) ?? throw new FormatException($"{Prefix}'{key}' holds a null")),
    ];

    public IEnumerable<HoconValue> List(string key) => Value(key) is { } value ? Of(key, value, v => v.GetArray()) : [];

    public IEnumerable<HoconObject> Objects(string key) => List(key).Select(v => Of(key, v, i => i.GetObject()));

    public HoconObject? Object(string key) => Value(key) is { } value ? Of(key, value, v => v.GetObject()) : null;

    private HoconValue? Value(string key) => _fields is not null && _fields.TryGetValue(key, out var field) ? field.Value : null;

    private T Of<T>(string key, HoconValue value, Func<HoconValue, T> read)
    {
        try
        {
            return read(value);
        }
        catch (HoconException e)
        {
            throw new FormatException($"{Prefix}'{key}': {e.Message}", e);
        }
    }
}
