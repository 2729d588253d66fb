using System.Collections.Immutable;
using AkkaHa.Node.Hocon;

namespace AkkaHa.Node.Settings;

/// <summary>A file of settings while it is read: what its sections note of it together.</summary>
/// <param name="name">What errors call it.</param>
/// <param name="own">What it says.</param>
/// <param name="defaults">What holds where it says nothing.</param>
internal sealed class SettingsFile(string name, Config own, HoconObject defaults)
{
    private const string ReferenceName = "AkkaHa.Node.reference.conf";

    private static readonly Lazy<HoconObject> Reference = new(() => HoconConfigurationFactory.FromResource(ReferenceName, typeof(SettingsFile).Assembly).Value);

    /// <summary>A node's file.</summary>
    public SettingsFile(string name, Config own)
        : this(name, own, Reference.Value)
    {
    }

    public string Name => name;

    public KnownKeys Known { get; } = new();

    /// <summary>What can be used, and most likely means something else than what it says: with its place, a sentence each.</summary>
    public List<string> Doubts { get; } = [];

    /// <summary>The whole file, over the defaults.</summary>
    public Section Root => new(own.Value.Over(defaults), "", this);

    /// <summary>The same file, with no key marked as read.</summary>
    public SettingsFile Unread() => new(name, own, defaults);

    /// <summary>Whether a value stands in the file; the others are defaults.</summary>
    public static bool Holds(HoconValue value) => value.Position is { IsNone: false, Source: not ReferenceName };

    /// <summary>Whether there is a section <c>akkaha.NAME</c>.</summary>
    public static bool IsSection(string name) => Reference.Value.Fields["akkaha"].GetObject().Fields.TryGetValue(name, out var section) && section is HoconObject;

    /// <summary>Refuses a file whose <c>akkaha</c> is spelt otherwise: all that stands there would be as if it were not.</summary>
    /// <exception cref="SettingsException">There is such a section.</exception>
    public void RefuseMistypedRoot()
    {
        var meant = own.Value.Fields.FirstOrDefault(f => f.Key != "akkaha" && f.Value is HoconObject && Spelling.Nearest(f.Key, ["akkaha"]) is not null && !own.Writing.References.Any(r => r.To[0] == f.Key));
        if (meant.Key is { } mistyped)
            throw new SettingsException($"{meant.Value.Position}: {mistyped} is not a setting; did you mean akkaha?");
    }

    /// <summary>Refuses what nobody has read of a section.</summary>
    /// <param name="fields">The section.</param>
    /// <param name="path">Where it stands.</param>
    /// <exception cref="SettingsException">There is such a thing; names each with its line.</exception>
    public void RefuseUnknown(HoconObject fields, params ImmutableList<string> path)
    {
        var below = path.Aggregate(
            defaults, (value, key) => value.Fields.GetValueOrDefault(key) as HoconObject ?? new(value.Position, []));
        var unknown = new UnknownKeys(Known, own.Writing, below, path).In(fields);
        if (!unknown.IsEmpty)
            throw new SettingsException(string.Join('\n', unknown));
    }
}
