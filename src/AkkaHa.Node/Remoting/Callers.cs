using System.Collections.Concurrent;

namespace AkkaHa.Node.Remoting;

/// <summary>
/// Detects that a dial is answered by a different actor system than the one that dialed in from that address in the
/// meantime. Akka.Remote processes the inbound connection only after the answer, so it would treat the dead caller as
/// the newer system and quarantine the live one.
/// </summary>
internal sealed class Callers
{
    // For each address, the first peer that dialed in since this node last dialed it; null if none has.
    private readonly ConcurrentDictionary<string, Handshake?> _since = new(StringComparer.Ordinal);

    public void Dial(string address) => _since[address] = null;

    /// <summary>Records a peer's handshake. Returns false if the connection must be closed.</summary>
    public bool AcceptHandshake(Handshake peer, bool isOutbound)
    {
        var address = AddressOf(peer);
        if (!isOutbound)
        {
            _since.TryUpdate(address, peer, null);
            return true;
        }

        return !_since.TryRemove(address, out var caller) || caller is null || caller.Equals(peer);
    }

    public static string AddressOf(Handshake peer) => FormattableString.Invariant($"{peer.Origin?.Host}:{peer.Origin?.Port}");
}
