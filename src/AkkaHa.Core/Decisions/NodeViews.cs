using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.MayRun;

namespace AkkaHa.Core.Decisions;

/// <summary>A node's log record and its current report.</summary>
internal sealed class NodeView(NodeRecord node, NodeReport? report)
{
    public NodeRecord Node => node;

    /// <summary>The report of its committed session; null if it is not a member or has not reported in it.</summary>
    public NodeReport? Report => report;
}

/// <summary>The answers of a set of boots, in node order. <c>AsOf</c> is the log index of the oldest report.</summary>
internal sealed record BootAnswers(ImmutableArray<NodeView> Nodes, ImmutableArray<Session> Sessions, long AsOf);

/// <summary>A hash index of the nodes, built once per pass over thousands of resources.</summary>
internal sealed class NodeViews
{
    private readonly ClusterState _state;
    private readonly Dictionary<NodeName, NodeView> _nodes;
    private readonly Token _fresh;
    private Dictionary<ResourceId, ImmutableArray<NodeView>>? _alive;
    private ImmutableSortedSet<Boot>? _asked;
    private BootAnswers? _answers;
    private ImmutableSortedSet<Boot>? _compared;
    private bool _coversAllTargets;

    public NodeViews(ClusterState state, Observations seen)
    {
        _state = state;
        _fresh = new Token(seen.Epoch, state.AppliedIndex);
        _nodes = new Dictionary<NodeName, NodeView>(state.Nodes.Count);
        foreach (var (name, node) in state.Nodes)
            _nodes[name] = new NodeView(node, seen.ReportOf(node));
    }

    /// <summary>
    /// Adopts a copy. One that never had an order gets a token, so that its node receives a confirming start and writes
    /// the ownership records.
    /// </summary>
    public AdoptGuest Adoption(ResourceRecord resource, Session session, GuestReport guest) =>
        new(resource.Id, session, guest.Token == Token.None && resource.Token == Token.None ? _fresh : guest.Token);

    /// <summary>Null if the node was never admitted.</summary>
    public NodeView? Of(NodeName name) => _nodes.GetValueOrDefault(name);

    /// <summary>Null unless this is its node's newest committed session.</summary>
    public NodeView? Of(Session session) => Of(session.Node) is { } view && view.Node.Session == session ? view : null;

    /// <summary>The nodes that report the guest as not yet released, in name order.</summary>
    public ImmutableArray<NodeView> Alive(ResourceId id) => (_alive ??= FindAlive()).GetValueOrDefault(id, []);

    /// <summary>Null until all these boots have answered. Cached, since thousands of resources share one set.</summary>
    public BootAnswers? AnswersOf(ImmutableSortedSet<Boot> boots)
    {
        if (!ReferenceEquals(_asked, boots))
            (_asked, _answers) = (boots, Collect(boots));
        return _answers;
    }

    /// <summary>Whether may-run holds every node that the guest can be migrated to. Cached likewise.</summary>
    public bool CoversAllTargets(ResourceRecord guest)
    {
        var targets = LiveBoots.MigrationTargets(_state.Nodes);
        if (!ReferenceEquals(_compared, guest.MayRun))
            (_compared, _coversAllTargets) = (guest.MayRun, targets.IsSubsetOf(guest.MayRun));
        return _coversAllTargets || ManualStarts.Suspects(_state, guest, targets).IsSubsetOf(guest.MayRun);
    }

    private BootAnswers? Collect(ImmutableSortedSet<Boot> boots)
    {
        var nodes = ImmutableArray.CreateBuilder<NodeView>(boots.Count);
        var sessions = ImmutableArray.CreateBuilder<Session>(boots.Count);
        var asOf = long.MaxValue;
        foreach (var boot in boots)
        {
            if (Of(boot.Node) is not { Report: { } report, Node.IsOnline: true } view || view.Node.Admitted != boot)
                return null;
            nodes.Add(view);
            sessions.Add(report.Session);
            asOf = Math.Min(asOf, report.AsOf);
        }

        return new BootAnswers(nodes.MoveToImmutable(), sessions.MoveToImmutable(), asOf);
    }

    private Dictionary<ResourceId, ImmutableArray<NodeView>> FindAlive()
    {
        var alive = new Dictionary<ResourceId, ImmutableArray<NodeView>>();
        foreach (var view in _nodes.Values.Where(s => s.Report is { Guests.IsEmpty: false }))
        {
            foreach (var (id, guest) in view.Report!.Guests)
            {
                if (!guest.IsReleased)
                    alive[id] = alive.TryGetValue(id, out var others) ? others.Add(view) : [view];
            }
        }

        return alive;
    }
}
