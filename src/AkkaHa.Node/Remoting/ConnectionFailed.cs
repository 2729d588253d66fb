using Akka.Actor;

namespace AkkaHa.Node.Remoting;

/// <summary>Published to the event stream when an outbound connection fails or is refused.</summary>
/// <param name="Remote">The other system.</param>
/// <param name="Reason">The reason, as a sentence.</param>
/// <param name="IsRefusal">Whether either side refused the other.</param>
internal sealed record ConnectionFailed(
    Address Remote, string Reason, bool IsRefusal) : INoSerializationVerificationNeeded;
