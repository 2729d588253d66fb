using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.Nodes;

/// <summary>
/// Records the orderly stop of a daemon. The boots that it names are marked as lease-free, as by
/// <see cref="SetArmed"/>, and are not lost for being absent.
/// </summary>
/// <param name="Node">The node whose daemon stops.</param>
/// <param name="Session">Its session; null for an arbiter, and after a clean leave.</param>
internal sealed record StopDaemon(NodeName Node, Session? Session) : LogCommand
{
    /// <summary>The boots that are left without quorum.</summary>
    public ImmutableSortedSet<Boot> Others { get; init; } = [];

    internal Applied Apply(ClusterState state, LogEntry entry)
    {
        if (Session is { } session && (session.Node != Node || !state.IsOpen(session)))
            return new Applied(state, $"{Node}: it is not online in that session.");
        foreach (var node in state.Nodes.Values.Where(node => node is { IsOnline: true, IsStopped: false }))
        {
            var isStopping = node.Session == Session;
            if (!isStopping && !Others.Contains(node.Admitted!.Value))
                continue;
            state = state.With(node with
            {
                Daemon = isStopping ? DaemonState.Stopped : DaemonState.MayStop,
                // A new index voids any arming that is still under way. A disarmed cluster has none, so it keeps the
                // old index.
                LeaseFreeSince = state.IsArmed ? entry.Index : node.LeaseFreeSince ?? entry.Index,
            });
        }

        return state;
    }
}
