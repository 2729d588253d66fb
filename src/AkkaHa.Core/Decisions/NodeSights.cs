using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions;

/// <summary>A node's log record and its current report.</summary>
internal sealed class NodeSight(NodeRecord node, NodeReport? report)
{
    public NodeRecord Node => node;

    /// <summary>The report of its committed session; null if it is not a member or has not reported in it.</summary>
    public NodeReport? Report => report;
}

/// <summary>The answers of a set of boots, in node order. <c>AsOf</c> is the log index of the oldest report.</summary>
internal sealed record BootAnswers(ImmutableArray<NodeSight> Nodes, ImmutableArray<Session> Sessions, long AsOf);

/// <summary>A hash index of the nodes, built once per pass over thousands of resources.</summary>
internal sealed class NodeSights
{
    private readonly ClusterState _state;
    private readonly Dictionary<NodeName, NodeSight> _nodes;
    private readonly Token _fresh;
    private Dictionary<ResourceId, ImmutableArray<NodeSight>>? _alive;
    private ImmutableSortedSet<Boot>? _asked;
    private BootAnswers? _answers;
    private ImmutableSortedSet<Boot>? _compared;
    private bool _areAllTakingIn;

    public NodeSights(ClusterState state, Observations seen)
    {
        _state = state;
        _fresh = new Token(seen.Epoch, state.AppliedIndex);
        _nodes = new Dictionary<NodeName, NodeSight>(state.Nodes.Count);
        foreach (var (name, node) in state.Nodes)
            _nodes[name] = new NodeSight(node, seen.ReportOf(node));
    }

    /// <summary>
    /// Adopts a copy. One that never had an order gets a token, so that its node receives a confirming start and writes
    /// the ownership records.
    /// </summary>
    public AdoptGuest Adoption(ResourceRecord resource, Session session, GuestReport guest) =>
        new(resource.Id, session, guest.Token == Token.None && resource.Token == Token.None ? _fresh : guest.Token);

    /// <summary>Null if the node was never admitted.</summary>
    public NodeSight? Of(NodeName name) => _nodes.GetValueOrDefault(name);

    /// <summary>Null unless this is its node's newest committed session.</summary>
    public NodeSight? Of(Session session) => Of(session.Node) is { } sight && sight.Node.Session == session ? sight : null;

    /// <summary>The nodes that report the guest as not yet released, in name order.</summary>
    public ImmutableArray<NodeSight> Alive(ResourceId id) => (_alive ??= FindAlive()).GetValueOrDefault(id, []);

    /// <summary>Null until all these boots have answered. Cached, since thousands of resources share one set.</summary>
    public BootAnswers? AnswersOf(ImmutableSortedSet<Boot> boots)
    {
        if (!ReferenceEquals(_asked, boots))
            (_asked, _answers) = (boots, Collect(boots));
        return _answers;
    }

    /// <summary>Whether may-run holds every node that the guest can be migrated to. Cached likewise.</summary>
    public bool AreAllTakingIn(ResourceRecord guest)
    {
        var taking = LiveBoots.TakingIn(_state.Nodes);
        if (!ReferenceEquals(_compared, guest.MayRun))
            (_compared, _areAllTakingIn) = (guest.MayRun, taking.IsSubsetOf(guest.MayRun));
        return _areAllTakingIn || ManualStarts.Suspects(_state, guest, taking).IsSubsetOf(guest.MayRun);
    }

    private BootAnswers? Collect(ImmutableSortedSet<Boot> boots)
    {
        var nodes = ImmutableArray.CreateBuilder<NodeSight>(boots.Count);
        var sessions = ImmutableArray.CreateBuilder<Session>(boots.Count);
        var asOf = long.MaxValue;
        foreach (var boot in boots)
        {
            if (Of(boot.Node) is not { Report: { } report, Node.IsOnline: true } sight || sight.Node.Admitted != boot)
                return null;
            nodes.Add(sight);
            sessions.Add(report.Session);
            asOf = Math.Min(asOf, report.AsOf);
        }

        return new BootAnswers(nodes.MoveToImmutable(), sessions.MoveToImmutable(), asOf);
    }

    private Dictionary<ResourceId, ImmutableArray<NodeSight>> FindAlive()
    {
        var alive = new Dictionary<ResourceId, ImmutableArray<NodeSight>>();
        foreach (var sight in _nodes.Values.Where(s => s.Report is { Guests.IsEmpty: false }))
        {
            foreach (var (id, guest) in sight.Report!.Guests)
            {
                if (!guest.IsReleased)
                    alive[id] = alive.TryGetValue(id, out var others) ? others.Add(sight) : [sight];
            }
        }

        return alive;
    }
}
