using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Network;

/// <summary>
/// Knows whether other nodes answer on the network, by datagrams of its own: lost packets can hold up a TCP stream, and the heartbeats in it, for many
/// seconds, though both its ends are well.
/// </summary>
public interface ILinkWitness
{
    /// <summary>Whether a node has answered within the time that the failure detector tolerates, too.</summary>
    bool Answers(NodeName node);

    /// <summary>Whether the answers of a node that has given some have begun to stay out. That is known about a second earlier, and may pass.</summary>
    bool IsMissing(NodeName node);
}
