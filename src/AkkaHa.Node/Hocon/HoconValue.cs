using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using AkkaHa.Node.Hocon.Syntax;

namespace AkkaHa.Node.Hocon;

/// <summary>A resolved, immutable value.</summary>
internal abstract class HoconValue(SourcePosition position)
{
    // Values are traversed recursively, which must not overflow the stack.
    public const int MaxHeight = 500;

    // A few lines of substitutions can expand to more values than fit in memory.
    public const int MaxSize = 1_000_000;

    public SourcePosition Position { get; } = position;

    /// <summary>The nesting depth of objects and lists, including this one.</summary>
    public virtual int Height => 0;

    /// <summary>The total number of values, including this one.</summary>
    public virtual long Size => 1;

    /// <summary>The description of this value in error messages.</summary>
    public abstract string Kind { get; }

    /// <summary>Overrides a lower value: objects are merged field by field, anything else replaces it.</summary>
    public virtual HoconValue Over(HoconValue lower) => this;

    /// <exception cref="HoconException">This is not a scalar.</exception>
    public virtual string? GetString() => throw Mismatch("a text");

    /// <exception cref="HoconException">This is not a list.</exception>
    public virtual IReadOnlyList<HoconValue> GetArray() => throw Mismatch("a list");

    /// <exception cref="HoconException">This is not an object.</exception>
    public virtual HoconObject GetObject() => throw Mismatch("an object");

    private HoconException Mismatch(string expected) => new($"{Position}: expected {expected}, found {Kind}.");
}

/// <summary>A scalar, or null. The reader decides whether it is a string, a number or a duration.</summary>
internal sealed class HoconText(SourcePosition position, string? text) : HoconValue(position)
{
    public string? Text { get; } = text;

    public override string Kind => Text is null ? "null" : $"'{Text}'";

    public override string? GetString() => Text;

    // .NET's configuration turns an empty JSON array into an empty string.
    public override IReadOnlyList<HoconValue> GetArray() => Position.IsKey && Text is "" ? [] : base.GetArray();
}

internal sealed class HoconList(SourcePosition position, IReadOnlyList<HoconValue> items) : HoconValue(position)
{
    public IReadOnlyList<HoconValue> Items { get; } = items;

    public override int Height { get; } = 1 + items.Select(v => v.Height).DefaultIfEmpty().Max();

    public override long Size { get; } = 1 + items.Sum(v => v.Size);

    public override string Kind => "a list";

    public override IReadOnlyList<HoconValue> GetArray() => Items;
}

/// <summary>An object, with its fields in source order.</summary>
internal sealed partial class HoconObject(
    SourcePosition position, OrderedDictionary<string, HoconValue> fields, bool hidesLower = false)
    : HoconValue(position)
{
    private readonly OrderedDictionary<string, HoconValue> _fields = fields;

    public IReadOnlyDictionary<string, HoconValue> Fields => _fields;

    /// <summary>
    /// Whether this object overrides a non-object, such as null. That cleared the field, so objects of still lower
    /// layers, such as the defaults, are not merged in.
    /// </summary>
    public bool HidesLower { get; } = hidesLower;

    public override int Height { get; } = 1 + fields.Values.Select(v => v.Height).DefaultIfEmpty().Max();

    public override long Size { get; } = 1 + fields.Values.Sum(v => v.Size);

    public override string Kind => "an object";

    /// <summary>Gets a field's value, unless it is missing or null.</summary>
    public bool TryGet(string key, [NotNullWhen(true)] out HoconValue? value) =>
        _fields.TryGetValue(key, out value) && value is not HoconText { Text: null };

    public override HoconObject GetObject() => this;

    /// <summary>The values with integer keys, ordered by key.</summary>
    public override IReadOnlyList<HoconValue> GetArray()
    {
        var items = new SortedDictionary<int, HoconValue>();
        foreach (var (key, value) in _fields)
        {
            if (int.TryParse(key, NumberStyles.None, CultureInfo.InvariantCulture, out var index))
                items[index] = value;
        }

        return items.Count > 0 ? [.. items.Values] : base.GetArray();
    }

    public override HoconValue Over(HoconValue lower) =>
        lower is HoconObject below ? Over(below)
        : HidesLower ? this : new HoconObject(Position, _fields, hidesLower: true);

    public HoconObject Over(HoconObject below)
    {
        if (HidesLower)
            return this;
        var merged = new OrderedDictionary<string, HoconValue>(below._fields);
        foreach (var (key, value) in _fields)
            merged[key] = merged.TryGetValue(key, out var hidden) ? value.Over(hidden) : value;
        return new HoconObject(Position, merged, below.HidesLower);
    }
}
