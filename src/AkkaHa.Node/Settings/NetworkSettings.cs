using System.Collections.Immutable;
using System.Net;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Node.Settings;

/// <summary>The migration network and the monitoring of cluster links.</summary>
internal sealed record NetworkSettings
{
    /// <summary>The local address or network for incoming migrations; null for the cluster address.</summary>
    public string? Migration { get; init; }

    /// <summary>
    /// The probe interval of a cluster link while a reply is overdue. Otherwise probes are less frequent.
    /// </summary>
    public TimeSpan ProbeInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>A link is down after this long without a reply.</summary>
    public TimeSpan LinkTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long the first link must be sound before traffic returns to it.</summary>
    public TimeSpan StableFor { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>This node's address for incoming migrations.</summary>
    /// <exception cref="InvalidOperationException">The host has no address in the network.</exception>
    public string MigrationHost(PeerSettings self)
    {
        if (Migration is null)
            return self.Host;
        if (!IPNetwork.TryParse(Migration, out var network))
            return Migration;
        return Interfaces.AddressIn(network)?.ToString()
            ?? throw new InvalidOperationException(
                $"{self.Name}: akkaha.network.migration is {Migration}, but no interface of this host has an address there. Bring it up, or correct the network.");
    }

    /// <summary>This node's two cluster links; null if it has only one.</summary>
    public LinkSettings? Links(PeerSettings self, IEnumerable<PeerSettings> nodes)
    {
        if (PairOf(self) is not { } own)
            return null;
        var peers = nodes.Where(n => n.Name != self.Name).Select(n => (n.Name, Pair: PairOf(n))).Where(n => n.Pair is not null)
            .ToImmutableSortedDictionary(n => n.Name, n => n.Pair!);
        return new LinkSettings(own, peers, self.Port)
        {
            ProbeInterval = ProbeInterval,
            LinkTimeout = LinkTimeout,
            StableFor = StableFor,
        };
    }

    private static LinkPair? PairOf(PeerSettings node) =>
        node.SecondAddress is { } second ? new LinkPair(IPAddress.Parse(node.Host), second) : null;
}
