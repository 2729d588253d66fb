using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Event;
using Microsoft.Extensions.Logging;
using AkkaLevel = Akka.Event.LogLevel;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace AkkaHa.Node.Diagnostics;

/// <summary>Gives an actor system the host's loggers.</summary>
internal sealed class LoggerSetup(ILoggerFactory loggers) : Setup
{
    public ILoggerFactory Loggers => loggers;
}

/// <summary>Forwards the log of Akka.NET and the actors to <see cref="ILogger"/>, with one category per class.</summary>
internal sealed class LoggerBridge : DefaultLogger
{
    public const string ClassName = "AkkaHa.Node.Diagnostics.LoggerBridge, AkkaHa.Node";

    private readonly ActorSystem _system = Context.System;

    protected override void Print(LogEvent logEvent)
    {
        if (_system.Settings.Setup.Get<LoggerSetup>() is not { HasValue: true, Value.Loggers: var loggers })
        {
            base.Print(logEvent);
            return;
        }

        var logger = loggers.CreateLogger(logEvent.LogClass?.FullName ?? "Akka");
        var level = logEvent.LogLevel() switch
        {
            AkkaLevel.DebugLevel => LogLevel.Debug,
            AkkaLevel.InfoLevel => LogLevel.Information,
            AkkaLevel.WarningLevel => LogLevel.Warning,
            _ => LogLevel.Error,
        };
        if (logger.IsEnabled(level) && _system.Settings.LogFilter.ShouldTryKeepMessage(logEvent, out _))
            logger.Log(level, logEvent.Cause, "{Message}", logEvent.Message?.ToString());
    }
}
