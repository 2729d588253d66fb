using AkkaHa.Core.Model;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Credentials;

/// <summary>When a node with the authority's key renews which certificates, and when it tries again.</summary>
internal sealed class RenewalSchedule(NodeName self, TimeProvider time)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan LongestPause = TimeSpan.FromHours(1);

    private readonly Dictionary<CertificateFacts, (long At, TimeSpan Pause, string Text)> _attempts = [];

    public List<NodeName> Due(CredentialBook book)
    {
        // If several nodes have the key, each gives those before it time to act.
        var before = book.Nodes.TakeWhile(node => node.Key != self).Count(node => node.Value.HasAuthorityKey);
        var now = time.GetUtcNow() - (Interval * 2 * before);
        return
        [
            .. from node in book.Nodes
               let used = node.Value.Current
               where used.IsDueForRenewal(now) && book.RevocationOf(used) is null && !IsPaused(used)
               select node.Key,
        ];
    }

    /// <summary>Records an attempt, and returns whether an operator should hear of it.</summary>
    public bool IsNewFailure(CertificateFacts certificate, NodeRenewal result)
    {
        // A node that is down is renewed as soon as it returns.
        if (result.Outcome is RenewalOutcome.Renewed or RenewalOutcome.Unreachable)
            return false;
        var last = _attempts.GetValueOrDefault(certificate);
        var pause = TimeSpan.FromTicks(Math.Clamp(last.Pause.Ticks * 2, Interval.Ticks, LongestPause.Ticks));
        _attempts[certificate] = (time.GetTimestamp(), pause, result.Text);
        return result.Outcome == RenewalOutcome.Failed && result.Text != last.Text;
    }

    private bool IsPaused(CertificateFacts certificate) =>
        _attempts.TryGetValue(certificate, out var last) && time.GetElapsedTime(last.At) < last.Pause;
}
