namespace AkkaHa.Node.Answers;

/// <summary>Converts the API's durations, which are in seconds.</summary>
internal static class Time
{
    private const double Longest = 36_500.0 * 24 * 60 * 60;

    /// <exception cref="FormatException">The value is out of range.</exception>
    public static TimeSpan FromApi(double seconds, string name) => seconds is >= 0 and <= Longest
        ? TimeSpan.FromSeconds(seconds)
        : throw new FormatException(FormattableString.Invariant($"{name} is {seconds}; expected seconds, 0 or more"));

    public static TimeSpan? FromApi(double? seconds, string name) => seconds is { } given ? FromApi(given, name) : null;
}
