using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Core.State;

namespace AkkaHa.Protocol.Lrm;

/// <summary>The LRM of a node without a vote, where the log is not, asks the CRM what guests there are.</summary>
/// <param name="Digest">The digest of what it was told last; 0 if it was told nothing.</param>
internal sealed record KnownGuestsRequest(long Digest);

/// <summary>What guests there are: by their identities and disks a node recognizes copies that somebody has started or moved there by hand.</summary>
/// <param name="Digest">Another one where the guests or their definitions are others.</param>
/// <param name="Guests">All guests that HA cares for.</param>
internal sealed record KnownGuests(long Digest, ImmutableArray<ResourceDefinition> Guests)
{
    /// <summary>The answer to a request; null where the node knows all already.</summary>
    public static KnownGuests? Answer(ClusterState committed, KnownGuestsRequest request)
    {
        var resources = LocalManager.GuestsOf(committed);
        var digest = resources.Aggregate(1L, (sum, r) => unchecked((((sum * 31) + r.ChangedIndex) * 31) + (r.StartedAs is null ? 0 : r.Recognized.Disks.Count + 1)));
        return digest == request.Digest ? null : new KnownGuests(digest, [.. resources.Select(r => r.Recognized)]);
    }
}
