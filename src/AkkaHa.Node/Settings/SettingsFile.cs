using System.Collections.Immutable;
using AkkaHa.Node.Hocon;

namespace AkkaHa.Node.Settings;

/// <summary>A settings file being read, with the known keys and warnings that its sections collect.</summary>
internal sealed class SettingsFile(string name, Config own, HoconObject defaults)
{
    private const string ReferenceName = "AkkaHa.Node.reference.conf";

    private static readonly Lazy<HoconObject> Reference =
        new(() => HoconConfigurationFactory.FromResource(ReferenceName, typeof(SettingsFile).Assembly).Value);

    /// <summary>A node's file, with the defaults of <c>reference.conf</c>.</summary>
    public SettingsFile(string name, Config own)
        : this(name, own, Reference.Value)
    {
    }

    public string Name => name;

    public KnownKeys Known { get; } = new();

    public List<string> Warnings { get; } = [];

    /// <summary>The whole file, merged with the defaults.</summary>
    public Section Root => new(own.Value.Over(defaults), "", this);

    /// <summary>The same file, with no key marked as read.</summary>
    public SettingsFile Unread() => new(name, own, defaults);

    /// <summary>Whether a value comes from the file and not from the defaults.</summary>
    public static bool IsExplicit(HoconValue value) => value.Position is { IsNone: false, Source: not ReferenceName };

    /// <summary>The text of <c>reference.conf</c>, with its comments.</summary>
    public static string ReferenceText()
    {
        using var reader = new StreamReader(typeof(SettingsFile).Assembly.GetManifestResourceStream(ReferenceName)!);
        return reader.ReadToEnd();
    }

    public static bool HasDefault(IEnumerable<string> path) =>
        path.Aggregate((HoconValue?)Reference.Value, (at, key) => (at as HoconObject)?.Fields.GetValueOrDefault(key))
            is not (null or HoconObject);

    public static bool IsSection(string name) =>
        Reference.Value.Fields["akkaha"].GetObject().Fields.TryGetValue(name, out var section)
        && section is HoconObject;

    /// <summary>Throws if the <c>akkaha</c> section is misspelled, since all its settings would be ignored.</summary>
    public void RefuseMistypedRoot()
    {
        var meant = own.Value.Fields.FirstOrDefault(f => f.Key != "akkaha" && f.Value is HoconObject
            && Spelling.Nearest(f.Key, ["akkaha"]) is not null && !own.SourceInfo.References.Any(r => r.To[0] == f.Key));
        if (meant.Key is { } mistyped)
            throw new SettingsException($"{meant.Value.Position}: {mistyped} is not a setting; did you mean akkaha?");
    }

    /// <summary>Throws a <see cref="SettingsException"/> that lists a section's unread keys, if any.</summary>
    public void RefuseUnknown(HoconObject fields, params ImmutableList<string> path)
    {
        var below = path.Aggregate(
            defaults, (value, key) => value.Fields.GetValueOrDefault(key) as HoconObject ?? new(value.Position, []));
        var unknown = new UnknownKeys(Known, own.SourceInfo, below, path).In(fields);
        if (!unknown.IsEmpty)
            throw new SettingsException(string.Join('\n', unknown));
    }
}
