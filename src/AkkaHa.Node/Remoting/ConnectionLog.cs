using System.Collections.Concurrent;
using Akka.Event;

namespace AkkaHa.Node.Remoting;

/// <summary>Logs connection problems without repetition: a failing peer is retried several times a second.</summary>
internal sealed class ConnectionLog(ILoggingAdapter log, Func<TimeSpan> clock)
{
    // After a pause this long, the same error counts as a new failure.
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, (string What, TimeSpan At)> _told = new(StringComparer.Ordinal);

    /// <summary>Logs <paramref name="text"/>, unless the peer's last problem was the same.</summary>
    public void Warn(string about, string what, string text)
    {
        var now = clock();
        var isNew = !_told.TryGetValue(about, out var before) || before.What != what || now - before.At > LongestPause;
        _told[about] = (what, now);
        if (isNew)
            log.Warning("{0}", text);
    }

    /// <summary>Logs that a peer has recovered, if it had a problem.</summary>
    public void Forget(string about, string text)
    {
        if (_told.TryRemove(about, out _))
            log.Info("{0}", text);
    }
}
