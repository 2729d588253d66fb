using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Core.State;

namespace AkkaHa.Protocol.Lrm;

/// <summary>The LRM of a non-voting node, which has no log replica, asks the CRM for the list of guests.</summary>
/// <param name="Digest">The digest of the last list that it received; 0 if there was none.</param>
internal sealed record KnownGuestsRequest(long Digest);

/// <summary>
/// All managed guests. A node uses their identities and disks to recognize copies that were started or migrated there
/// manually. The digest changes whenever the guests or their definitions change.
/// </summary>
internal sealed record KnownGuests(long Digest, ImmutableArray<ResourceDefinition> Guests)
{
    /// <summary>Returns null if the node's list is up to date.</summary>
    public static KnownGuests? Answer(ClusterState committed, KnownGuestsRequest request)
    {
        var resources = LocalManager.GuestsOf(committed);
        var digest = resources.Aggregate(
            1L,
            (sum, r) => unchecked(
                (((sum * 31) + r.ChangedIndex) * 31) + (r.StartedAs is null ? 0 : r.Recognized.Disks.Count + 1)));
        return digest == request.Digest ? null : new KnownGuests(digest, [.. resources.Select(r => r.Recognized)]);
    }
}
