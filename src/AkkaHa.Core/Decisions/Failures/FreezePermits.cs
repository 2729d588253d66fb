using System.Collections.Immutable;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>Decides which freeze terms are committed, and which permits the CRM sends.</summary>
internal sealed class FreezePermits
{
    // Permits are not acknowledged, so they are repeated.
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(2);

    private readonly Dictionary<NodeName, FreezePermit> _sent = [];
    private ClusterState? _state;
    private TimeSpan _repeatAt;

    /// <summary>The command for terms that a node proposes; null if there is nothing to commit now.</summary>
    public static SetFreezeTerms? Proposal(NodeRecord node, NodeReport report) =>
        report.Freeze is not { } terms || node.Freeze?.Revision >= terms.Revision || node.Terms.IsRestarting
            ? null
            : new SetFreezeTerms(report.Session, terms);

    /// <summary>The permits to send. They go out before the orders, so that a new guest is covered.</summary>
    public List<FreezePermit> Due(ClusterState committed, Observations seen)
    {
        var repeats = seen.Now >= _repeatAt;
        if (!repeats && ReferenceEquals(_state, committed))
            return [];
        if (repeats || !ReferenceEquals(_state?.Nodes, committed.Nodes))
        {
            _sent.Clear();
            _repeatAt = seen.Now + RepeatInterval;
        }

        _state = committed;
        var due = Of(committed, seen)
            .Where(p => _sent.GetValueOrDefault(p.Session.Node)?.SaysTheSameAs(p) != true).ToList();
        due.ForEach(permit => _sent[permit.Session.Node] = permit);
        return due;
    }

    private static IEnumerable<FreezePermit> Of(ClusterState committed, Observations seen)
    {
        var position = new LogPosition(seen.Epoch.Number, committed.AppliedIndex);
        var owned = committed.Resources.Values.ToLookup(r => r.Owner?.Boot, r => r.Id);
        // The target of a migration resumes the guest before it owns it.
        var awaited = committed.Resources.Values.Where(r => r.Migration is not null)
            .ToLookup(r => (Boot?)r.Migration!.Target.Boot, r => r.Id);
        var migrating = awaited.SelectMany(guests => guests).ToImmutableSortedSet();
        var hasLevel7 = committed.FeatureLevel >= FeatureLevel.Release07;
        return
            from node in committed.Nodes.Values
            where node is { IsOnline: true, Freeze: not null }
            let report = seen.ReportOf(node)
            where report is not null
            let others = report.Guests.Values
                .Where(g => !g.IsReleased && MayStay(committed, node, g.Id)).Select(g => g.Id)
            let guests = owned[node.Admitted].Union(awaited[node.Admitted]).Concat(others).ToImmutableSortedSet()
            select new FreezePermit(
                report.Session, committed.ClusterId, position, node.Freeze!, node.HeartbeatSlot, guests)
            {
                IsInMaintenance = node.Maintenance,
                AllowsHold = true,
                AllowsWritesFirst = committed.FeatureLevel >= FeatureLevel.Release06,
                AllowsOverrun = hasLevel7,
                Unmanaged = hasLevel7 ? [.. guests.Where(id => IsUnmanaged(committed, id))] : [],
                Migrating = migrating.Intersect(guests),
                // A node without guests covers the storages of all guests, since it may get any of them.
                Storages = StoragesOf(committed, guests.IsEmpty ? committed.Resources.Keys : guests),
            };
    }

    private static ImmutableList<string> StoragesOf(ClusterState committed, IEnumerable<ResourceId> guests) =>
    [
        .. guests.SelectMany(id => committed.Resources.GetValueOrDefault(id)?.Running.Storages ?? [])
            .Distinct().Order(StringComparer.Ordinal),
    ];

    // HA starts an unmanaged guest nowhere else, and the source of a migration may still have to resume.
    private static bool MayStay(ClusterState committed, NodeRecord node, ResourceId id) =>
        IsUnmanaged(committed, id) || committed.Resources[id].Migration?.Source.Boot == node.Admitted;

    private static bool IsUnmanaged(ClusterState committed, ResourceId id) => committed.Resources.GetValueOrDefault(id)
        is null
        or { Requested: RequestedState.Ignored, Migration: null }
        or { Requested: RequestedState.Disabled, Owner: null };
}
