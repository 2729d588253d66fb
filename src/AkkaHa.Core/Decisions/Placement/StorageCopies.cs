using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>Compares what the online hosts find on one storage. All guests share its answers.</summary>
internal sealed class StorageCopies
{
    private readonly Dictionary<NodeName, MarkView> _views = [];
    private readonly List<NodeName> _awaited = [];
    private readonly Dictionary<MarkSeries, HashSet<NodeName>> _holders = [];
    private readonly Dictionary<NodeName, List<NodeName>> _unseen = [];
    private readonly int _hosts;

    public StorageCopies(string storage, ClusterState state, Observations seen)
    {
        foreach (var node in state.Nodes.Values)
        {
            var report = node.IsOnline ? seen.ReportOf(node) : null;
            if (report?.Storages.ContainsKey(storage) != false)
                _hosts++;
            if (report is null && seen.Reached.Contains(node.Name))
                _awaited.Add(node.Name);
            if (report?.Marks.Find(view => view.Storage == storage) is { IsRead: true } view)
                _views[node.Name] = view;
        }
    }

    /// <summary>Whether it is a member whose report has not arrived yet.</summary>
    public bool IsAwaited(NodeName node) => _awaited.Contains(node);

    /// <summary>The hosts that have a series, or else those that have only lost its last writes. Null is any.</summary>
    public HashSet<NodeName> HoldersOf(MarkSeries? series)
    {
        if (series is null)
            return [.. _views.Keys];
        if (_holders.TryGetValue(series, out var holders))
            return holders;
        var hosts = _views.ToLookup(host => host.Value.AgeOf(series), host => host.Key);
        return _holders[series] = [.. hosts[hosts.Contains(MarkAge.Current) ? MarkAge.Current : MarkAge.Recent]];
    }

    /// <summary>The members whose present writes a host does not find.</summary>
    public List<NodeName> UnseenBy(NodeName node)
    {
        if (_unseen.TryGetValue(node, out var unseen))
            return unseen;
        return _unseen[node] = _views.GetValueOrDefault(node) is { } view
            ? [.. _views.Keys.Where(other => !view.SeesWritesOf(_views[other])), .. _awaited.Where(view.LacksNewestOf)]
            : [];
    }

    /// <summary>Whether that host and a majority of all have read it, and found each other's writes.</summary>
    public bool AreAgreedBy(NodeName? node) =>
        node is { } host && _views.ContainsKey(host) && 2 * _views.Count > _hosts
        && _views.Keys.All(each => UnseenBy(each).Count == 0);
}
