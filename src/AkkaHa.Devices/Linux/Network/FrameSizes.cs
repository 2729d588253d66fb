using System.Net;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>
/// Finds peers to which a link carries small frames and loses large ones. Heartbeats pass such a link, and TCP stalls
/// at its first full segment. Each small size probe that is answered is followed by one of full size.
/// </summary>
internal sealed class FrameSizes
{
    // Random loss also drops small probes, and so rarely lets this many pass without one large one.
    private const int LossesInARow = 10;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    private sealed record Peer(TimeSpan? AskedAt = null, int Unanswered = 0, int Mtu = 0);

    private readonly Lock _lock = new();
    private readonly Dictionary<IPEndPoint, Peer> _peers = [];

    /// <summary>Whether to send a small size probe now: with every ordinary probe while the result is open.</summary>
    public bool IsDue(IPEndPoint address, TimeSpan now)
    {
        lock (_lock)
        {
            var peer = _peers.GetValueOrDefault(address, new());
            var isOpen = peer.Unanswered is > 0 and <= LossesInARow;
            if (!isOpen && now - peer.AskedAt < Interval)
                return false;
            _peers[address] = peer with { AskedAt = now };
            return true;
        }
    }

    /// <summary>Counts a large probe. Returns false, and none is to be sent, if the address was never probed.</summary>
    public bool TrySendLarge(IPEndPoint address, int mtu) =>
        Update(address, peer => peer with { Unanswered = Math.Min(peer.Unanswered, LossesInARow) + 1, Mtu = mtu });

    public void OnLargeAnswer(IPEndPoint address) => Update(address, peer => peer with { Unanswered = 0 });

    /// <summary>The size of the packets that are lost; null if none are.</summary>
    public int? LostSize(IPEndPoint address)
    {
        lock (_lock)
            return _peers.GetValueOrDefault(address) is { Unanswered: > LossesInARow } peer ? peer.Mtu : null;
    }

    public Problem? ProblemOf(IPEndPoint address, NodeName self, NodeName peer, string link)
    {
        if (LostSize(address) is not { } mtu)
            return null;
        var text = FormattableString.Invariant(
            $"the {link} {Between(self, peer)} loses large frames: not every switch port allows the hosts' MTU of {mtu}");
        return new(ProblemKinds.LinkMtu, peer.Value, text) { Node = self };
    }

    /// <summary>The same words at both ends, so that the status shows one note.</summary>
    public static string Between(NodeName one, NodeName other) =>
        one.CompareTo(other) < 0 ? $"between {one} and {other}" : $"between {other} and {one}";

    private bool Update(IPEndPoint address, Func<Peer, Peer> change)
    {
        lock (_lock)
        {
            if (!_peers.TryGetValue(address, out var peer))
                return false;
            _peers[address] = change(peer);
            return true;
        }
    }
}
