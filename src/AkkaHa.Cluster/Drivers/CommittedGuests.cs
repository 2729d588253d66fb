using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Drivers;

/// <summary>
/// All guests or those that name a driver, from the active CRM. The local replica is not enough: it can be far behind
/// after a reboot, and a node without a vote has none.
/// </summary>
internal sealed class CommittedGuests(DriverContext node, bool includesAll = false)
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(3);

    private long _digest;
    private long _index;

    public ImmutableList<ResourceRecord> All { get; private set; } = [];

    /// <inheritdoc cref="ResourceReply.Hosts" />
    public ImmutableSortedDictionary<NodeName, HostState> Hosts { get; private set; } =
        ImmutableSortedDictionary<NodeName, HostState>.Empty;

    /// <summary>Asks the CRM. Returns false, and keeps the list, if none answers.</summary>
    public async Task<bool> RefreshAsync(CancellationToken stop)
    {
        try
        {
            var query = new ResourceQuery(null)
            {
                DriverDigest = _digest,
                IncludesAll = includesAll,
                KnownIndex = _index,
            };
            var answer = await node.Ask(query, _timeout, stop).ConfigureAwait(false);
            if (answer is not ResourceReply { IsStale: false } reply)
                return false;
            if (reply.Digest == 0 || reply.Digest != _digest)
            {
                var guests = reply.Resources.FindAll(guest => includesAll || guest.Definition.Driver is not null);
                if (reply.IsPartial)
                    guests = [.. guests.UnionBy(All, guest => guest.Id).OrderBy(guest => guest.Id)];

                // A partial answer does not name the guests that were removed.
                if (reply.IsPartial && DefinitionDuties.Digest(guests) != reply.Digest)
                {
                    _index = 0;
                    return await RefreshAsync(stop).ConfigureAwait(false);
                }

                (All, _index) = (guests, reply.Index);
            }

            (Hosts, _digest) = (reply.Hosts, reply.Digest);
            return true;
        }
        catch (Exception e) when (e is not OutOfMemoryException && !stop.IsCancellationRequested)
        {
            // A timeout, or an actor system that is shutting down.
            return false;
        }
    }
}
