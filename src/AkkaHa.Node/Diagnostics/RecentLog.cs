using Microsoft.Extensions.Logging;

namespace AkkaHa.Node.Diagnostics;

/// <summary>The daemon's newest log lines, for a bug report from a host without journald.</summary>
internal sealed class RecentLog
{
    private const int MaxLines = 1000;

    private readonly Queue<string> _lines = new();

    public IReadOnlyList<string> Lines
    {
        get
        {
            lock (_lines)
                return [.. _lines];
        }
    }

    /// <summary>Loggers that write to the host's, and here. They only count a repeated error.</summary>
    public ILoggerFactory Beside(ILoggerFactory loggers, TimeProvider time) =>
        new RepeatedErrors(new Factory(this, loggers, time), time);

    private void Add(string line)
    {
        lock (_lines)
        {
            _lines.Enqueue(line);
            if (_lines.Count > MaxLines)
                _lines.Dequeue();
        }
    }

    private sealed class Factory(RecentLog log, ILoggerFactory host, TimeProvider time) : ILoggerFactory
    {
        public ILogger CreateLogger(string categoryName) => new Logger(log, host.CreateLogger(categoryName), time);

        public void AddProvider(ILoggerProvider provider) => host.AddProvider(provider);

        // The host owns its loggers.
        public void Dispose()
        {
        }
    }

    private sealed class Logger(RecentLog log, ILogger host, TimeProvider time) : ILogger
    {
        public IDisposable? BeginScope<T>(T state)
            where T : notnull => host.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => host.IsEnabled(logLevel);

        public void Log<T>(
            LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter)
        {
            host.Log(logLevel, eventId, state, exception, formatter);
            log.Add(
                $"{time.GetUtcNow().UtcDateTime:O} {logLevel}: {formatter(state, exception)} {exception}".TrimEnd());
        }
    }
}
