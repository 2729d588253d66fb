using System.Net;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>A node's address on each of the two links.</summary>
/// <param name="First">Where its remoting listens.</param>
/// <param name="Second">Its address on the second link, of the same family.</param>
internal sealed record LinkPair(IPAddress First, IPAddress Second);

/// <summary>The two links of a node to every other.</summary>
/// <param name="Self">This node's addresses.</param>
/// <param name="Peers">The addresses of every other node that has two.</param>
/// <param name="Port">The UDP port of the probes.</param>
internal sealed record LinkSettings(LinkPair Self, IReadOnlyDictionary<NodeName, LinkPair> Peers, int Port)
{
    /// <summary>The interval between probes while an answer is missing; see <see cref="ProbePace"/>.</summary>
    public TimeSpan ProbeInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>A link is down after this long without an answer.</summary>
    public TimeSpan LinkTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>A node is unreachable after this long without an answer on either link.</summary>
    public TimeSpan SilentAfter { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Traffic returns to the first link after it has been sound for this long.</summary>
    public TimeSpan StableFor { get; init; } = TimeSpan.FromSeconds(5);
}

/// <summary>The link that carries the traffic to a node.</summary>
internal enum LinkChoice
{
    /// <summary>The link of its remoting address, using the host's normal routes.</summary>
    First,

    /// <summary>The second link, using a route to that address for the cluster port.</summary>
    Second,
}
