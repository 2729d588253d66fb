using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Node.GuestProperties;

/// <summary>Parses the values of command-line options. Errors name the option and what it expects.</summary>
internal static class OptionValues
{
    public const string None = "none";

    private static readonly TimeSpan Longest = TimeSpan.FromDays(36_500);

    public static bool OnOff(string text, string option) => text switch
    {
        "on" or "yes" or "1" => true,
        "off" or "no" or "0" => false,
        _ => throw new FormatException($"{option} is '{text}': expected on or off."),
    };

    public static int AtLeast(int min, int value, string option) =>
        value >= min
            ? value
            : throw new FormatException(FormattableString.Invariant($"{option} is {value}: expected {min} or more."));

    /// <summary>A duration with its unit: <c>500ms</c>, <c>30s</c>, <c>10m</c>, <c>2h</c>, <c>1d</c>.</summary>
    public static TimeSpan Duration(string text, string option) =>
        DurationOrNull(text)
        ?? throw new FormatException(
            $"{option} is '{text}': expected a duration with its unit, such as 30s, 10m or 2h.");

    /// <summary>Parses a duration; null if the text is invalid.</summary>
    public static TimeSpan? DurationOrNull(string text)
    {
        var unit = text.TrimStart("0123456789.".ToCharArray());
        TimeSpan? one = unit switch
        {
            "ms" => TimeSpan.FromMilliseconds(1),
            "s" => TimeSpan.FromSeconds(1),
            "m" => TimeSpan.FromMinutes(1),
            "h" => TimeSpan.FromHours(1),
            "d" => TimeSpan.FromDays(1),
            _ => null,
        };
        return one is { } length
            && double.TryParse(
                text[..^unit.Length], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
            && number <= Longest / length
            ? number * length
            : null;
    }

    public static Func<string, string, int> Count(int min) => (text, option) =>
        int.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out var value)
            ? AtLeast(min, value, option)
            : throw new FormatException($"{option} is '{text}': expected a whole number.");

    public static T Choice<T>(string text, string option)
        where T : struct, Enum
    {
        var values = Enum.GetValues<T>();
        var words = Array.ConvertAll(values, value => value.Word());
        return Array.IndexOf(words, text) is >= 0 and var index
            ? values[index]
            : throw new FormatException($"{option} is '{text}': expected {string.Join(", ", words[..^1])} or {words[^1]}.");
    }
}
