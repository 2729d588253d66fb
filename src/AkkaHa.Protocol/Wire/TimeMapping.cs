namespace AkkaHa.Protocol.Wire;

/// <summary>
/// Times on the wire are ticks of 100 ns. An invalid time throws <see cref="ArgumentException"/>, which drops the
/// message.
/// </summary>
internal static class TimeMapping
{
    public static DateTimeOffset Time(long ticks) => new(ticks, TimeSpan.Zero);

    public static DateTimeOffset? Time(bool isGiven, long ticks) => isGiven ? Time(ticks) : null;

    public static TimeSpan? Duration(bool isGiven, long ticks) => isGiven ? TimeSpan.FromTicks(ticks) : null;
}
