using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions;

/// <summary>What the log and the membership say of one node.</summary>
internal sealed class NodeSight(NodeRecord node, NodeReport? report)
{
    public NodeRecord Node => node;

    /// <summary>The report of its committed session; null where it is no member or has not reported in it.</summary>
    public NodeReport? Report => report;
}

/// <summary>What the nodes of a few boots have answered.</summary>
/// <param name="Nodes">The nodes, by name.</param>
/// <param name="Sessions">Their sessions, in the same order.</param>
/// <param name="AsOf">The log index that the oldest of their reports answers.</param>
internal sealed record BootAnswers(ImmutableArray<NodeSight> Nodes, ImmutableArray<Session> Sessions, long AsOf);

/// <summary>The nodes under one look: made once, so that a pass over thousands of resources looks each node up by its hash.</summary>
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

    /// <summary>The adoption of a copy. One that no order was ever given for gets a token, so that it is confirmed on its node, which then writes its owner records.</summary>
    public AdoptGuest Adoption(ResourceRecord resource, Session session, GuestReport guest) =>
        new(resource.Id, session, guest.Token == Token.None && resource.Token == Token.None ? _fresh : guest.Token);

    /// <summary>The node of that name; null where none was ever admitted.</summary>
    public NodeSight? Of(NodeName name) => _nodes.GetValueOrDefault(name);

    /// <summary>The node whose newest committed session is this one; null where another one is.</summary>
    public NodeSight? Of(Session session) => Of(session.Node) is { } sight && sight.Node.Session == session ? sight : null;

    /// <summary>The nodes that report a guest which is not known to have ended, by name.</summary>
    public ImmutableArray<NodeSight> Alive(ResourceId id) => (_alive ??= FindAlive()).GetValueOrDefault(id, []);

    /// <summary>What all of these boots have answered; null while one of them has not. Thousands of resources in a row ask the same.</summary>
    public BootAnswers? AnswersOf(ImmutableSortedSet<Boot> boots)
    {
        if (!ReferenceEquals(_asked, boots))
            (_asked, _answers) = (boots, Collect(boots));
        return _answers;
    }

    /// <summary>Whether may-run holds every node that the guest can be moved to. Thousands share one set.</summary>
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
