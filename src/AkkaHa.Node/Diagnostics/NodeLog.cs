using Microsoft.Extensions.Logging;

namespace AkkaHa.Node.Diagnostics;

/// <summary>Logging for the parts of a node that run outside its actor system.</summary>
internal static class NodeLog
{
    /// <summary>For a node that was constructed without a host: its warnings must not be lost.</summary>
    public static ILogger StandardError { get; } = new StandardErrorLogger();

    /// <summary>Logs a complete message. It can contain user input, so it must not be used as a template.</summary>
    public static void Warn(this ILogger logger, string message) => logger.LogWarning("{Message}", message);

    /// <summary>Shows a message on all terminals: journald forwards the priority "emergency" to them.</summary>
    public static void Broadcast(string message)
    {
        if (Console.IsErrorRedirected && Environment.GetEnvironmentVariable("JOURNAL_STREAM") is not null)
            Console.Error.WriteLine($"<0>{message.ReplaceLineEndings(" ")}");
    }

    private sealed class StandardErrorLogger : ILogger
    {
        public IDisposable? BeginScope<T>(T state)
            where T : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<T>(
            LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter) =>
            Console.Error.WriteLine(formatter(state, exception));
    }
}
