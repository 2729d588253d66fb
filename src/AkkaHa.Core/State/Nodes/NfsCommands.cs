using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;

namespace AkkaHa.Core.State.Nodes;

/// <summary>Records a node's NFS clients, so that any later CRM can release their locks.</summary>
internal sealed record SetNfsClients(Session Session, ImmutableList<NfsClient> Clients) : LogCommand
{
    public Applied Apply(ClusterState state) =>
        state.Nodes.GetValueOrDefault(Session.Node) is { IsOnline: true } node && node.Session == Session
            ? state.With(node with { NfsClients = Clients })
            : new Applied(state, $"{Session.Node}: it is not online in that session.");
}

/// <summary>Records why the last release of locks on a storage failed. An empty reason clears that.</summary>
internal sealed record SetNfsFailure(string Storage, string Reason) : LogCommand
{
    public Applied Apply(ClusterState state) => state with
    {
        NfsFailures = Reason == "" ? state.NfsFailures.Remove(Storage) : state.NfsFailures.SetItem(Storage, Reason),
    };
}
