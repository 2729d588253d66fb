using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>Compares what the online hosts find on one storage. All guests share its answers.</summary>
internal sealed class StorageCopies
{
    private readonly Dictionary<NodeName, MarkView> _views = [];
    private readonly List<NodeName> _awaited = [];
    private readonly List<NodeName> _pending = [];
    private readonly List<NodeName> _cutOff = [];
    private readonly HashSet<NodeName> _justBack = [];
    private readonly Dictionary<MarkSeries, HashSet<NodeName>> _holders = [];
    private readonly Dictionary<NodeName, List<NodeName>> _unseen = [];
    private readonly Dictionary<NodeName, List<NodeName>> _doubters = [];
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
            var view = report?.Marks.Find(each => each.Storage == storage);
            if (view is { IsRead: true })
                _views[node.Name] = view;
            if (!node.IsOnline || !seen.Reached.Contains(node.Name))
                continue;
            var status = report?.Storages.GetValueOrDefault(storage) ?? default;
            if (report is null || (view is { IsRead: false, Error: "" } && status.IsReachable))
                _pending.Add(node.Name);
            else if (view is { IsRead: false } && !status.IsReachable)
                _cutOff.Add(node.Name);
            else if (status.IsJustBack)
                _justBack.Add(node.Name);
        }
    }

    /// <summary>
    /// The hosts that find the series up to date. If none does, those that lack only its last writes may count.
    /// Without a series, all hosts do.
    /// </summary>
    public HashSet<NodeName> HoldersOf(MarkSeries? series)
    {
        if (series is null)
            return [.. _views.Keys];
        if (_holders.TryGetValue(series, out var holders))
            return holders;
        var hosts = _views.ToLookup(host => host.Value.AgeOf(series), host => host.Key);
        // A server that loses its write cache sets all its clients back. If only a few hosts are behind, they may have
        // a recent copy of the storage instead.
        var hasLostCache = !hosts.Contains(MarkAge.Current) && _pending.Count == 0
            && AreHalf(hosts[MarkAge.Recent].Count());
        return _holders[series] = [.. hosts[hasLostCache ? MarkAge.Recent : MarkAge.Current]];
    }

    /// <summary>The members that may have the same data as this node, but on another copy of the storage.</summary>
    public List<NodeName> RivalsOf(NodeName node, MarkSeries? series)
    {
        var isWriter = series is not null && series == _views.GetValueOrDefault(node)?.Own;
        var holders = HoldersOf(series);
        return
        [
            .. UnseenBy(node).Union(isWriter ? [] : DoubtersOf(node))
                .Where(other => holders.Contains(other) || !_views.ContainsKey(other)),
        ];
    }

    /// <summary>The members whose current marks this node does not find on the storage.</summary>
    public List<NodeName> UnseenBy(NodeName node)
    {
        if (_unseen.TryGetValue(node, out var unseen))
            return unseen;
        return _unseen[node] = _views.GetValueOrDefault(node) is { } view
            ? [.. _views.Keys.Where(other => !view.SeesWritesOf(_views[other])), .. _awaited.Where(view.LacksNewestOf)]
            : [];
    }

    /// <summary>
    /// Whether this node and a majority of the hosts have read the storage, and all find each other's marks.
    /// </summary>
    public bool AreAgreedBy(NodeName? node) =>
        node is { } host && _views.ContainsKey(host) && 2 * _views.Count > _hosts
        && _views.Keys.All(each => UnseenBy(each).Count == 0);

    // The hosts that have not confirmed this node's view. A host that has just booted remembers old counts, so an old
    // copy can look current to it. Its view is trusted once the others have found its new series, and half of the
    // hosts are enough if the rest have not read it yet. Hosts that cannot reach the storage are awaited only while
    // they may be returning from a common outage.
    private List<NodeName> DoubtersOf(NodeName node)
    {
        if (_doubters.TryGetValue(node, out var doubters))
            return doubters;
        var own = _views.GetValueOrDefault(node)?.Own;
        doubters = [.. _views.Keys.Where(other => own is not null && _views[other].AgeOf(own) == MarkAge.Missing)];
        var isFirstBack = _justBack.Contains(node) && AreHalf(_cutOff.Count);
        return _doubters[node] = AreHalf(_views.Count - doubters.Count)
            ? doubters
            : [.. doubters, .. _pending, .. isFirstBack ? _cutOff : []];
    }

    private bool AreHalf(int hosts) => 2 * hosts >= _hosts;
}
