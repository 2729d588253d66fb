using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;

namespace AkkaHa.Core.State.Nodes;

/// <summary>Records a boot's Ceph clients and daemons, so that any later CRM can report them as dead.</summary>
internal sealed record SetCephIdentities(Session Session, ImmutableList<CephIdentity> Identities) : LogCommand
{
    public Applied Apply(ClusterState state) =>
        state.Nodes.GetValueOrDefault(Session.Node) is { IsOnline: true } node && node.Session == Session
            ? state.With(node with { CephIdentities = Identities })
            : new Applied(state, $"{Session.Node}: it is not online in that session.");
}

/// <summary>Records the end of a BMC's event log at some time during a boot. Null withdraws that.</summary>
internal sealed record SetEventLogMark(Boot Boot, EventLogMark? Mark) : LogCommand
{
    public Applied Apply(ClusterState state) =>
        state.Nodes.GetValueOrDefault(Boot.Node) is { IsOnline: true } node && node.Admitted == Boot
            ? state.With(node with { EventLogMark = Mark })
            : new Applied(state, $"{Boot.Node}: it is not online with that boot.");
}
