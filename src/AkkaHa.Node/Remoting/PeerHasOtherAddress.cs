using Akka.Actor;

namespace AkkaHa.Node.Remoting;

/// <summary>
/// Published when a dialed system calls itself by another address, such as its IP address instead of its name. It
/// drops all messages for the dialed one.
/// </summary>
internal sealed record PeerHasOtherAddress(Address Dialed, string Host, int Port) : INoSerializationVerificationNeeded;
