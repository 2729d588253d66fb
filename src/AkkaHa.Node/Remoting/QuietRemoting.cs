using Akka.Event;

namespace AkkaHa.Node.Remoting;

/// <summary>
/// Drops Akka.Remote's reports of failed dials, which come twice a second with a stack trace.
/// <see cref="NodeTransport"/> logs the failure once.
/// </summary>
internal sealed class QuietRemoting : LogFilterBase
{
    private const string ErrorEvent = "AssociationError [";
    private const string FailedDial = "Error [Association failed with ";

    private static readonly string[] _prefixes =
    [
        "Tried to associate with unreachable remote address",
        "Association with remote system {0} has failed",
        "Quarantined address [{0}] is still unreachable",
        "Removing receive buffers for ",
    ];

    public static LogFilterSetup Setup { get; } = new LogFilterSetup([new QuietRemoting()]);

    // With only source filters, loggers omit the level and time of the messages that they keep.
    public override LogFilterType FilterType => LogFilterType.Content;

    public override LogFilterDecision ShouldKeepMessage(LogEvent content, string? expandedMessage = null)
    {
        var text = content.Message is LogMessage message ? message.Format : content.Message.ToString() ?? "";
        return _prefixes.Any(prefix => text.StartsWith(prefix, StringComparison.Ordinal))
            || (text.StartsWith(ErrorEvent, StringComparison.Ordinal) && text.Contains(FailedDial, StringComparison.Ordinal))
            ? LogFilterDecision.Drop
            : LogFilterDecision.Keep;
    }
}
