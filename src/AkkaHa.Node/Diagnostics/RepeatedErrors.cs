using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;

namespace AkkaHa.Node.Diagnostics;

/// <summary>
/// Loggers that write a repeated warning or error once, and then only how often it recurs, at growing intervals.
/// </summary>
internal sealed partial class RepeatedErrors(ILoggerFactory host, TimeProvider time) : ILoggerFactory
{
    // Messages that differ only in numbers may name different guests, or be one error with a counter or a time in it.
    private const int MaxVariants = 100;
    private const int MaxSeries = 1000;

    private static readonly TimeSpan FirstInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LongestInterval = TimeSpan.FromHours(1);

    private readonly Dictionary<string, Series> _series = [];

    public ILogger CreateLogger(string categoryName) => new Logger(this, host.CreateLogger(categoryName));

    public void AddProvider(ILoggerProvider provider) => host.AddProvider(provider);

    // The host owns its loggers.
    public void Dispose()
    {
    }

    [GeneratedRegex("[0-9a-f-]*[0-9][0-9a-f-]*|\\$[a-zA-Z0-9+~]+")]
    private static partial Regex Numbers();

    private bool IsNew(ILogger logger, LogLevel level, string message)
    {
        var pattern = Numbers().Replace(message, "#");
        lock (_series)
        {
            if (!_series.TryGetValue(pattern, out var series))
            {
                if (_series.Count >= MaxSeries)
                    return true;
                _series[pattern] = series = new Series(logger, level);
                series.Timer =
                    time.CreateTimer(_ => Summarize(pattern, series), null, FirstInterval, Timeout.InfiniteTimeSpan);
            }

            if (series.Logged.Count < MaxVariants && series.Logged.Add(message))
                return true;
            (series.Repeats, series.Last) = (series.Repeats + 1, message);
            return false;
        }
    }

    // An interval without a repetition ends the series, so the next occurrence is logged in full.
    private void Summarize(string pattern, Series series)
    {
        string summary;
        lock (_series)
        {
            if (series.Repeats == 0)
            {
                _series.Remove(pattern);
                series.Timer!.Dispose();
                return;
            }

            summary = FormattableString.Invariant(
                $"{series.Repeats} more like this within {series.Interval.TotalMinutes:0} min: {series.Last}");
            series.Repeats = 0;
            series.Interval = 2 * series.Interval < LongestInterval ? 2 * series.Interval : LongestInterval;
            series.Timer!.Change(series.Interval, Timeout.InfiniteTimeSpan);
        }

        series.Logger.Log(series.Level, "{Message}", summary);
    }

    private sealed record Series(ILogger Logger, LogLevel Level)
    {
        public HashSet<string> Logged { get; } = [];

        public long Repeats { get; set; }

        public string Last { get; set; } = "";

        public TimeSpan Interval { get; set; } = FirstInterval;

        public ITimer? Timer { get; set; }
    }

    private sealed class Logger(RepeatedErrors errors, ILogger host) : ILogger
    {
        public IDisposable? BeginScope<T>(T state)
            where T : notnull => host.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => host.IsEnabled(logLevel);

        public void Log<T>(
            LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter)
        {
            if (logLevel < LogLevel.Warning
                || errors.IsNew(host, logLevel, $"{formatter(state, exception)} {exception?.Message}".TrimEnd()))
                host.Log(logLevel, eventId, state, exception, formatter);
        }
    }
}
