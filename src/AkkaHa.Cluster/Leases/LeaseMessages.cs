using Akka.Actor;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;

namespace AkkaHa.Cluster.Leases;

/// <summary>
/// From the replica to the local grant actor: the lease roster has changed. It is sent before the change is
/// acknowledged. The roster is null while the replica has no vote.
/// </summary>
internal sealed record LeaseRosterChanged(LeaseRoster? Roster);

/// <summary>A newly started grant actor asks its replica for the lease roster.</summary>
internal sealed record LeaseRosterRequest
{
    public static LeaseRosterRequest Instance { get; } = new();
}

/// <summary>
/// Asks for a lease round that begins after this request, for one start order. The reply is a <see cref="FreshLease"/>.
/// </summary>
internal sealed record FreshLeaseRequest(ResourceId Id, Token Token);

/// <summary>The result of a fresh lease round.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Token">The token of its start.</param>
/// <param name="Promised">The highest epoch promised by a voter of the round. Orders of older epochs are void.</param>
/// <param name="Problem">Why no guest may be started here now, as a sentence; null if it may.</param>
internal sealed record FreshLease(ResourceId Id, Token Token, Epoch Promised, string? Problem);

/// <summary>Asks for a lease that is long enough to restart the daemon while guests keep running.</summary>
/// <param name="Terms">The terms that set its duration, as recorded by the node's next admission.</param>
internal sealed record RestartLeaseRequest(LeaseTerms Terms) : INoSerializationVerificationNeeded;

/// <summary>The restart lease is held.</summary>
/// <param name="Until">When it expires, on CLOCK_BOOTTIME.</param>
internal sealed record RestartLease(TimeSpan Until) : INoSerializationVerificationNeeded;
