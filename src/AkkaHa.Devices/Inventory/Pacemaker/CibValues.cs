using System.Globalization;
using System.Text.RegularExpressions;
using System.Xml;
using System.Xml.Linq;

namespace AkkaHa.Devices.Inventory.Pacemaker;

/// <summary>Names and values from the CIB, with Pacemaker's spellings of booleans, scores and durations.</summary>
internal sealed partial class CibValues(IEnumerable<KeyValuePair<string, string>> firstWins)
{
    public const int Infinity = 1_000_000;

    public IReadOnlyDictionary<string, string> All { get; } =
        firstWins.DistinctBy(pair => pair.Key).ToDictionary(StringComparer.Ordinal);

    public string? this[string name] => All.GetValueOrDefault(name);

    /// <summary>
    /// Merges the sets of one kind, the earlier owner first. Sets that depend on a rule are left out.
    /// </summary>
    public static CibValues Of(string kind, params IEnumerable<XElement?> owners) => new(
        from owner in owners.OfType<XElement>()
        from set in owner.Elements(kind).Select(Resolved)
            .OrderByDescending(set => Id(set) == "cib-bootstrap-options")
            .ThenByDescending(set => ParseScore((string?)set.Attribute("score")) ?? 0)
        where set.Element("rule") is null
        from pair in set.Elements("nvpair").Select(Resolved)
        let value = (string?)pair.Attribute("value")
        where value is not (null or "#default")
        select KeyValuePair.Create((string?)pair.Attribute("name") ?? "", value));

    public static CibValues OfAttributes(XElement element) =>
        new(element.Attributes().Select(each => KeyValuePair.Create(each.Name.LocalName, each.Value)));

    public static string Id(XElement element) => (string?)element.Attribute("id") ?? "";

    public static int? ParseScore(string? text) => text?.ToUpperInvariant() switch
    {
        "INFINITY" or "+INFINITY" => Infinity,
        "-INFINITY" => -Infinity,
        _ => long.TryParse(text, CultureInfo.InvariantCulture, out var number)
            ? (int)Math.Clamp(number, -Infinity, Infinity)
            : null,
    };

    /// <summary>Minus infinity outweighs everything, and infinity everything else.</summary>
    public static int Sum(IEnumerable<int> scores) => scores.Aggregate(0, (a, b) =>
        Math.Min(a, b) == -Infinity ? -Infinity
        : Math.Max(a, b) == Infinity ? Infinity
        : Math.Clamp(a + b, -Infinity, Infinity));

    public static TimeSpan? ParseDuration(string? text)
    {
        if (Amount().Match(text ?? "") is { Success: true } match)
        {
            var unit = match.Groups[2].Value.ToLowerInvariant() switch
            {
                "us" or "usec" => 1e-6,
                "ms" or "msec" => 1e-3,
                "m" or "min" => 60,
                "h" or "hr" => 3600,
                _ => 1,
            };
            return TimeSpan.FromSeconds(unit * double.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture));
        }

        try
        {
            return text is ['P', ..] ? XmlConvert.ToTimeSpan(text) : null;
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            return null;
        }
    }

    public bool? Flag(string name) => this[name]?.ToLowerInvariant() switch
    {
        "true" or "on" or "yes" or "y" or "1" => true,
        "false" or "off" or "no" or "n" or "0" => false,
        _ => null,
    };

    public int? Score(string name) => ParseScore(this[name]);

    public TimeSpan? Duration(string name) => ParseDuration(this[name]);

    private static XElement Resolved(XElement element) => (string?)element.Attribute("id-ref") is { } id
        ? element.Ancestors().Last().Descendants(element.Name).FirstOrDefault(each => Id(each) == id) ?? element
        : element;

    [GeneratedRegex(@"^\s*(-?[0-9]{1,7}(?:\.[0-9]+)?)\s*([um]?s(?:ec)?|m|min|hr?)?\s*$", RegexOptions.IgnoreCase)]
    private static partial Regex Amount();
}
