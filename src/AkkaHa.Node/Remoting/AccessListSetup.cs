using Akka.Actor.Setup;
using AkkaHa.Devices.Linux.Security;

namespace AkkaHa.Node.Remoting;

/// <summary>Passes the revocations to the transport, which Akka.Remote creates itself.</summary>
internal sealed class AccessListSetup(AccessList? list) : Setup
{
    public AccessList? List => list;
}
