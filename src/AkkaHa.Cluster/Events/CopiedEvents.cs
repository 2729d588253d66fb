using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Events;

/// <summary>The newest events of the other nodes, in the order of their arrival.</summary>
internal sealed class CopiedEvents
{
    public const int Max = 10_000;

    private readonly Queue<EventRecord> _events = [];
    private readonly HashSet<EventRecord> _known = [];
    private readonly Dictionary<NodeName, DateTimeOffset> _last = [];

    public IEnumerable<EventRecord> All => _events;

    /// <summary>Whether the event is new.</summary>
    public bool Add(EventRecord e)
    {
        if (!_known.Add(e))
            return false;
        _events.Enqueue(e);
        _last[e.Node] = e.At;
        if (_events.Count > Max)
            _known.Remove(_events.Dequeue());
        return true;
    }

    public DateTimeOffset? LastOf(NodeName node) => _last.TryGetValue(node, out var at) ? at : null;
}
