using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using AkkaHa.Devices;
using AkkaHa.Node.Hocon;

namespace AkkaHa.Node.Settings;

/// <summary>Reads one configuration object strictly. Errors name the position, key and expected value.</summary>
internal sealed class Section(HoconObject fields, string path, SettingsFile file) : ISettingsSection
{
    private delegate bool TryConvert<T>(string text, [MaybeNullWhen(false)] out T value);

    public string Text(string key) => TextOrNone(key) ?? throw Wrong(key, "must not be empty");

    /// <summary>A string; null if it is empty.</summary>
    public string? TextOrNone(string key) => Read<string>(key, "a text", AsIs) is { Length: > 0 } text ? text : null;

    public string Choice(string key, params string[] choices)
    {
        var value = Text(key);
        return choices.FirstOrDefault(choice => choice.Equals(value, StringComparison.OrdinalIgnoreCase))
            ?? throw Wrong(key, $"is '{value}'; expected {string.Join(" or ", choices)}");
    }

    public bool Flag(string key) => Read<bool>(key, "on or off", TrySwitch);

    public bool IsOff(string key) => Text(key) is var text && TrySwitch(text, out var isOn) && !isOn;

    public int Number(string key, int min, int max)
    {
        var value = Read<int>(key, "a whole number", Conversions.TryInt);
        return value >= min && value <= max
            ? value
            : throw Wrong(key, FormattableString.Invariant($"is {value}; expected a whole number from {min} to {max}"));
    }

    public double Factor(string key, double min, double max)
    {
        var value = Read<double>(key, "a number", Conversions.TryDouble);
        return value >= min && value <= max
            ? value
            : throw Wrong(key, FormattableString.Invariant($"is {value}; expected a number from {min} to {max}"));
    }

    public TimeSpan Duration(string key, TimeSpan min, TimeSpan max)
    {
        var value = Read<TimeSpan>(key, "a duration such as 500ms or 2s", Conversions.TryDuration);
        var unit = LacksUnit(key, out var number)
            ? $", which has no unit and is read as milliseconds (write {number}ms or {number}s)"
            : "";
        if (value < min || value > max)
            throw Wrong(key, unit.Length > 0
                ? $"is {number}{unit}; expected a duration from {min} to {max}"
                : $"is {value}; expected a duration from {min} to {max}");
        if (unit.Length > 0 && value > TimeSpan.Zero)
            Warn(key, $"is {number}{unit}");
        return value;
    }

    public TimeSpan? DurationOrAuto(string key, TimeSpan min, TimeSpan max) =>
        "auto".Equals(Read<string>(key, "a duration such as 500ms or 2s, or auto", AsIs), StringComparison.OrdinalIgnoreCase)
            ? null
            : Duration(key, min, max);

    public long Bytes(string key)
    {
        var value = Read<long>(key, "a size such as 512MiB or 4GiB", Conversions.TryByteSize);
        if (value <= 0)
            throw Wrong(key, "must be greater than zero");
        if (LacksUnit(key, out var number))
            Warn(
                key,
                $"is {number}, which has no unit and is read as bytes (write {number}MiB, {number}GiB or {number}B)");
        return value;
    }

    public bool Has(string key)
    {
        file.Known.Add(fields, key);
        return fields.TryGet(key, out _);
    }

    /// <summary>A plugin's key as the last source spells it. .NET's configuration may have another spelling.</summary>
    public string Spelled(string key)
    {
        var letters = ConfigurationReader.Letters(key);
        var spellings = fields.Fields
            .Where(f => f.Key == key || (f.Value.Position.IsKey && ConfigurationReader.Letters(f.Key) == letters))
            .Select(f => f.Key).ToList();
        Allow(spellings);
        return spellings.LastOrDefault(key);
    }

    public void Allow(params IEnumerable<string> keys) => file.Known.Add(fields, keys);

    /// <summary>Throws a <see cref="SettingsException"/> that lists any unread keys with their lines.</summary>
    public void RefuseUnknown() => file.RefuseUnknown(fields, [.. path.Split('.', StringSplitOptions.RemoveEmptyEntries)]);

    public Section Child(string key) => new(Object(key), Full(key), file);

    public Section ChildOrEmpty(string key) => Has(key) ? Child(key) : new(new(fields.Position, []), Full(key), file);

    /// <summary>Leaves the unread keys to a later reader, which calls <see cref="RefuseUnknown"/> on the result.</summary>
    public Section Defer()
    {
        var later = new Section(fields, path, file.Unread());
        later.Allow(file.Known.Of(fields) ?? []);
        Allow(fields.Fields.Keys);
        return later;
    }

    public ImmutableList<(string Key, Section Value)> Children(string key) =>
        [.. Values(key).Select(f => (f.Key, new Section(Child(key).Object(f.Key), $"{Full(key)}.{f.Key}", file)))];

    /// <summary>The non-null fields of an object with arbitrary keys.</summary>
    public ImmutableList<(string Key, HoconValue Value)> Values(string key)
    {
        var child = Object(key);
        file.Known.Add(child, child.Fields.Keys);
        return [.. child.Fields.Where(f => child.TryGet(f.Key, out _)).Select(f => (f.Key, f.Value))];
    }

    public ImmutableList<string> Texts(string key) =>
        Read(key, "a list of strings", v => v.GetArray().Select(i => i.GetString() ?? "").ToImmutableList());

    public ImmutableSortedDictionary<string, string> TextsByKey(string key)
    {
        var texts = Read(
            key,
            "an object of strings",
            v =>
                v.GetObject().Fields.ToImmutableSortedDictionary(
                    f => f.Key, f => f.Value.GetString() ?? "", StringComparer.Ordinal));
        file.Known.Add(Object(key), texts.Keys);
        return texts;
    }

    public SettingsException Wrong(string key, string what) => new($"{PositionOf(key)}: {Full(key)} {what}.");

    /// <summary>Records a warning about a value that is valid but probably unintended.</summary>
    public void Warn(string key, string what) => file.Warnings.Add($"{PositionOf(key)}: {Full(key)} {what}.");

    ISettingsSection ISettingsSection.Child(string key) => Child(key);

    Exception ISettingsSection.Wrong(string key, string what) => Wrong(key, what);

    private static bool AsIs(string text, out string value)
    {
        value = text;
        return true;
    }

    private static bool TrySwitch(string text, out bool value) => Conversions.TryBoolean(text.ToLowerInvariant(), out value);

    private bool LacksUnit(string key, [NotNullWhen(true)] out string? number)
    {
        number = fields.TryGet(key, out var value) ? value.GetString() : null;
        return number is not null && Conversions.TryDouble(number, out _);
    }

    private string PositionOf(string key) =>
        fields.TryGet(key, out var value) && SettingsFile.IsExplicit(value) ? value.Position.ToString() : file.Name;

    private string Full(string key) => path.Length == 0 ? key : $"{path}.{key}";

    private HoconObject Object(string key) => Read(key, "an object", v => v.GetObject());

    private T Read<T>(string key, string expected, TryConvert<T> convert) => Read(key, expected, value =>
        convert(value.GetString()!, out var read) ? read : throw new HoconException($"{value.Position}: found {value.Kind}."));

    private T Read<T>(string key, string expected, Func<HoconValue, T> read)
    {
        if (!Has(key))
        {
            throw Wrong(key, Spelling.Nearest(key, fields.Fields.Keys.Except(file.Known.Of(fields)!)) is { } mistyped
                ? $"is missing; expected {expected}. Is {mistyped} at {fields.Fields[mistyped].Position} a typo?"
                : $"is missing; expected {expected}");
        }

        fields.TryGet(key, out var value);
        try
        {
            return read(value!);
        }
        catch (HoconException e)
        {
            throw new SettingsException($"{file.Name}: {Full(key)} is invalid; expected {expected}. {e.Message}", e);
        }
    }
}
