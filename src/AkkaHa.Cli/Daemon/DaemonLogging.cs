using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;

namespace AkkaHa.Cli.Daemon;

/// <summary>The daemon's log: with syslog priorities under journald, and with timestamps elsewhere.</summary>
internal static class DaemonLogging
{
    public static ILoggerFactory Create() => LoggerFactory.Create(logging =>
    {
        // Akka.NET has already applied akkaha.log-level.
        logging.SetMinimumLevel(LogLevel.Debug);
        logging.AddConsole(console =>
        {
            console.LogToStandardErrorThreshold = LogLevel.Warning;
            // A stalled journald must not block the code that enforces the lease.
            console.QueueFullMode = ConsoleLoggerQueueFullMode.DropWrite;
        });
        if (Console.IsErrorRedirected && Environment.GetEnvironmentVariable("JOURNAL_STREAM") is not null)
        {
            logging.AddSystemdConsole();
            return;
        }

        logging.AddSimpleConsole(format =>
        {
            format.SingleLine = true;
            format.UseUtcTimestamp = true;
            format.TimestampFormat = "yyyy-MM-ddTHH:mm:ss.fffZ ";
        });
    });
}
