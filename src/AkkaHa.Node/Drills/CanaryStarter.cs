using System.Net;
using AkkaHa.Client;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Node.Embedding;
using AkkaHa.Node.Settings;
using AkkaHa.Protocol.Operator;
using RequestedState = AkkaHa.Core.Model.RequestedState;

namespace AkkaHa.Node.Drills;

/// <summary>Gives the cluster a running canary, for a caller of the API.</summary>
/// <param name="settings">This node's current settings.</param>
/// <param name="time">The clock of the tools that it runs.</param>
internal sealed class CanaryStarter(Func<NodeSettings> settings, TimeProvider time)
{
    private int _isCreating;

    /// <summary>Starts the cluster's canary, or creates one that prefers <paramref name="home"/>.</summary>
    public async Task<ResourceId> EnsureAsync(NodeRequests node, NodeName? home, CancellationToken stop)
    {
        // Two callers would create two guests, and a hung storage would block a thread for each.
        if (Interlocked.Exchange(ref _isCreating, 1) == 1)
            throw Refused("A canary is being added already. Try again in a moment.");
        try
        {
            var known = (await Ask(node, new ResourceQuery(null), stop).ConfigureAwait(false)).Resources;
            if (known.Where(guest => guest.Definition.IsCanary).MaxBy(guest => guest.IsWanted) is not { } canary)
                return await AddAsync(node, known, home, stop).ConfigureAwait(false);
            var start = new Submit(new SetRequested(canary.Id, RequestedState.Started));
            if (!canary.IsWanted)
                await Ask(node, start, stop).ConfigureAwait(false);
            return canary.Id;
        }
        finally
        {
            Volatile.Write(ref _isCreating, 0);
        }
    }

    private async Task<ResourceId> AddAsync(
        NodeRequests node, IEnumerable<ResourceRecord> known, NodeName? home, CancellationToken stop)
    {
        var own = settings();
        if (CanaryFactory.DefaultDisk(own) is not { } disk)
            throw Refused(CanaryFactory.NoDisk);
        if (home is { } name && !own.Nodes.ContainsKey(name))
            throw Refused($"{name} is not a cluster node; expected one of {string.Join(", ", own.Nodes.Keys)}.");
        var id = CanaryFactory.FreeId(known, own);
        var creation = own.DefaultDriver.Setup is IClusterPlatform platform
            ? CanaryFactory.OnPlatformAsync(
                platform, own.HostForSetup(time, _ => { }), id, disk.Storage, home,
                () => Ask(node, FoundGuestsRequest.Instance, stop))
            : CanaryFactory.OnDiskAsync(id, disk, home, [.. own.Storages.Values.Select(s => s.Definition)], time);
        await Ask(node, await creation.ConfigureAwait(false), stop).ConfigureAwait(false);
        return id;
    }

    private static Task<T> Ask<T>(NodeRequests node, IOperatorRequest<T> request, CancellationToken stop) =>
        node.AskAsync(() => request, reply => reply, stop);

    private static AkkaHaException Refused(string reason) => new(HttpStatusCode.Conflict, reason);
}
