using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>
/// Checks the reachability of other nodes with UDP probes. Packet loss can stall a TCP stream, and the heartbeats in
/// it, for many seconds although both ends are healthy.
/// </summary>
internal interface ILinkWitness
{
    /// <summary>Whether a node has answered within the failure detector's tolerance.</summary>
    bool Answers(NodeName node);

    /// <summary>
    /// Whether a node that used to answer has missed several probes. This shows about a second earlier than
    /// <see cref="Answers"/>, and may be transient.
    /// </summary>
    bool IsMissing(NodeName node);

    /// <summary>Whether a node answers, but only over links that are slow or lose frames.</summary>
    bool IsDegraded(NodeName node);

    /// <summary>The round trip to a node that answers, if the link in use is slow; otherwise zero.</summary>
    TimeSpan DelayOf(NodeName node);
}
