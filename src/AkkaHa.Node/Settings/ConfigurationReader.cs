using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Text.RegularExpressions;
using AkkaHa.Node.Diagnostics;
using AkkaHa.Node.Embedding;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Hocon.Syntax;
using Microsoft.Extensions.Configuration;

namespace AkkaHa.Node.Settings;

/// <summary>
/// Turns a section of .NET's configuration into the values that a HOCON file would give. The position of each value is
/// its key, so errors name it as the program's user knows it.
/// </summary>
internal sealed partial class ConfigurationReader(IConfiguration configuration)
{
    private const string SectionName = "AkkaHa";

    // The comments of reference.conf name the settings without a default, but not all keys of storages and devices.
    private static readonly Lazy<FrozenDictionary<string, string>> Spellings = new(() =>
        HyphenatedWord().Matches(SettingsFile.ReferenceText()).Select(word => word.Value)
            .Concat(Plugins.BuiltIn.FenceDevices.SelectMany(type => type.Keys)).Concat(ReportedSettings.HarmlessKeys)
            .DistinctBy(Letters).ToFrozenDictionary(Letters, word => word));

    /// <param name="earlier">The sources that this one overrides; null if there are none.</param>
    /// <exception cref="SettingsException">The section is ambiguous.</exception>
    public Config Read(Config? earlier)
    {
        var section = configuration as IConfigurationSection ?? configuration.GetSection(SectionName);
        var akkaha = Fields(section, [], earlier?.Value.Fields.GetValueOrDefault("akkaha"));
        return new(new(akkaha.Position, new() { ["akkaha"] = akkaha }));
    }

    /// <summary>What the spellings of one key have in common: DataDirectory, DATA_DIRECTORY, data-directory.</summary>
    public static string Letters(string key) => string.Concat(key.Where(c => c is not ('-' or '_'))).ToLowerInvariant();

    // These keys are chosen by the user or by a plugin, and their spelling matters.
    private static bool HoldsNames(ImmutableList<string> path) => path is ["nodes" or "storage"]
        or ["fencing", "nodes" or "devices"] or ["fencing", "devices", _, _, ..] or ["hypervisor", "drivers", ..]
        or ["health" or "maintenance", "commands"] or ["hypervisor", "ocf", "parameters"];

    private static bool IsList(List<IConfigurationSection> children) => children is [{ Key: "0" }, ..]
        && children.TrueForAll(child => child.Key.All(char.IsAsciiDigit));

    private static SourcePosition PositionOf(IConfigurationSection section) => SourcePosition.OfKey(section.Path);

    private static List<IConfigurationSection> Children(IConfigurationSection section) =>
        [.. section.GetChildren().Where(child => child.Exists())];

    private HoconValue Value(IConfigurationSection section, ImmutableList<string> path, HoconValue? earlier)
    {
        var children = Children(section);
        if (children.Count == 0)
            return new HoconText(PositionOf(section), section.Value);
        if (!string.IsNullOrEmpty(section.Value))
            throw new SettingsException($"{section.Path} has both a value and the key {children[0].Path}. Remove one.");
        return IsList(children)
            ? new HoconList(PositionOf(section), children.ConvertAll(item => Value(item, path.Add(item.Key), null)))
            : Fields(section, path, earlier);
    }

    private HoconObject Fields(IConfigurationSection section, ImmutableList<string> path, HoconValue? earlier)
    {
        var below = (earlier as HoconObject)?.Fields;
        var fields = new OrderedDictionary<string, HoconValue>();
        foreach (var child in Children(section))
        {
            var key = HoldsNames(path)
                ? FirstSpelling(section, child.Key, below?.Keys ?? [])
                : Spellings.Value.GetValueOrDefault(Letters(child.Key), child.Key.ToLowerInvariant());
            // .NET takes them for two keys, and does not tell which has precedence.
            if (!fields.TryAdd(key, Value(child, path.Add(key), below?.GetValueOrDefault(key))))
                throw new SettingsException($"{fields[key].Position} and {child.Path} are one key. Spell them alike.");
        }

        return new(PositionOf(section), fields);
    }

    // An override in an upper-case environment variable must not rename a node or a storage.
    private string FirstSpelling(IConfigurationSection parent, string name, IEnumerable<string> earlier)
    {
        var providers = (configuration as IConfigurationRoot)?.Providers ?? [];
        return earlier.OrderByDescending(other => other == name)
            .Concat(providers.SelectMany(provider => provider.GetChildKeys([], parent.Path)))
            .FirstOrDefault(other => other.Equals(name, StringComparison.OrdinalIgnoreCase), name);
    }

    [GeneratedRegex("[a-z0-9]+(-[a-z0-9]+)+")]
    private static partial Regex HyphenatedWord();
}
