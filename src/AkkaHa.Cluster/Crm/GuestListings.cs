using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>
/// Answers the nodes' polls with only the guests that have changed. Each start in a failover would otherwise send all
/// definitions to every node.
/// </summary>
internal sealed class GuestListings
{
    // A node that is further behind gets all guests.
    private const int Kept = 32;

    private readonly List<ClusterState> _sent = [];

    public object Answer(ResourceQuery query, ClusterState state)
    {
        var answer = PlacementAnswers.Of(query, state);
        if (answer is not ResourceReply { Digest: not 0 } all || all.Digest == query.DriverDigest)
            return answer;
        var known = _sent.Find(sent => sent.AppliedIndex == query.KnownIndex && query.KnownIndex > 0)?.Resources;
        if (_sent is not [.., var last] || last.AppliedIndex != state.AppliedIndex)
            _sent.Add(state);
        if (_sent.Count > Kept)
            _sent.RemoveAt(0);
        return all with
        {
            Resources = all.Resources.RemoveAll(guest => ReferenceEquals(guest, known?.GetValueOrDefault(guest.Id))),
            Index = state.AppliedIndex,
            IsPartial = known is not null,
        };
    }
}
