using System.Collections.Concurrent;
using Akka.Event;

namespace AkkaHa.Node.Remoting;

/// <summary>Logs connection problems without repetition: a failing peer is retried several times a second.</summary>
internal sealed class ConnectionLog(ILoggingAdapter log, Func<TimeSpan> clock)
{
    // After a pause this long, the same error counts as a new failure.
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, (string What, TimeSpan At)> _logged = new(StringComparer.Ordinal);

    /// <summary>Logs <paramref name="text"/>, unless the peer's last problem was the same.</summary>
    public void Warn(string peer, string problem, string text)
    {
        var now = clock();
        var isNew = !_logged.TryGetValue(peer, out var before) || before.What != problem || now - before.At > LongestPause;
        _logged[peer] = (problem, now);
        if (isNew)
            log.Warning("{0}", text);
    }

    /// <summary>Logs that a peer has recovered, if it had a problem.</summary>
    public void Forget(string peer, string text)
    {
        if (_logged.TryRemove(peer, out _))
            log.Info("{0}", text);
    }
}
