using System.Globalization;
using AkkaHa.Node.Hocon;

namespace AkkaHa.Node.Tests.Hocon;

/// <summary>Helpers to parse a document, query it and inspect its errors.</summary>
internal static class Documents
{
    public static Config Read(string text) => HoconConfigurationFactory.ParseString(text);

    /// <summary>The error of a text that is not HOCON, as "line:column message".</summary>
    public static string ErrorOf(string text)
    {
        var error = Assert.Throws<HoconParserException>(() => Read(text));
        return $"{error.LineNumber}:{error.LinePosition} {error.Message}";
    }

    /// <summary>The value at a dotted path, or null.</summary>
    public static HoconValue? At(this Config config, string path) => config.At(path.Split('.'));

    public static HoconValue? At(this Config config, params IEnumerable<string> keys) =>
        keys.Aggregate((HoconValue?)config.Value, (value, key) => value switch
        {
            HoconObject o => o.TryGet(key, out var field) ? field : null,
            HoconList list => list.Items[int.Parse(key, CultureInfo.InvariantCulture)],
            _ => null,
        });

    public static bool Has(this Config config, string path) => config.At(path) is not null;

    public static string? Text(this Config config, string path) => config.At(path)!.GetString();

    public static int Number(this Config config, string path) => Number(config.At(path)!);

    public static IEnumerable<int> Numbers(this Config config, string path) => config.At(path)!.GetArray().Select(Number);

    public static IEnumerable<string?> Texts(this Config config, string path) => config.At(path)!.GetArray().Select(i => i.GetString());

    private static int Number(HoconValue value) => int.Parse(value.GetString()!, CultureInfo.InvariantCulture);
}
