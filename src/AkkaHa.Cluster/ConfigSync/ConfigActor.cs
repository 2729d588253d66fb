using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Membership;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.ConfigSync;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.ConfigSync;

/// <summary>Installs committed configuration files, passes them to nodes that are behind, and reports drift.</summary>
internal sealed class ConfigActor : TimedActor
{
    private sealed record TickDue;

    private sealed record Scanned(ConfigScan Scan);

    private sealed record Exported(NodeName To, ConfigBundle Bundle);

    private sealed record Imported;

    private sealed record Installed;

    private sealed record StoreFailed(string Reason);

    /// <summary>The committed state for a reload; null if the replica did not reply in time.</summary>
    private sealed record ReplicaRead(IActorRef Asker, ClusterState? Committed);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly LocalNode _node;
    private readonly IConfigStore _store;
    private readonly Concerns? _concerns;
    private readonly IActorRef _crm;
    private readonly IActorRef _events;
    private readonly SortedDictionary<NodeName, ConfigGossip> _peers = [];
    private MembershipView _view = MembershipView.Empty;
    private ImmutableList<string> _reported = [];
    private ConfigScan? _scan;
    private string? _installError;

    public ConfigActor(
        LocalNode node, IConfigStore store, Concerns? concerns,
        IActorRef crm, IActorRef replica, IActorRef membership, IActorRef events)
    {
        (_node, _store, _concerns, _crm, _events) = (node, store, concerns, crm, events);
        membership.Tell(WatchMembership.Instance, Self);
        Receive<TickDue>(_ => OnTick());
        Receive<MembershipView>(view => _view = view);
        Receive<SettingsReloaded>(_ => Scan());

        Receive<ShowConfig>(_ => Answer(Sender, _store.Show));
        Receive<ReloadConfig>(_ => Reload(replica, Sender));
        Receive<ChangeConfig>(request =>
        {
            var (asker, view) = (Sender, _view);
            Context.ActorOf(Props.Create(() => new ConfigTransaction(node, store, crm, view, request, asker)));
        });

        Receive<StageConfig>(m => _store.RunAsync(() => _store.Stage(m)).PipeTo(Sender, Self, failure: Failed));
        Receive<InstallConfig>(m =>
            _store.RunAsync(() => _store.Install(m.Revision)).PipeTo(Sender, Self, failure: Failed));
        Receive<ConfigBundle>(m => Run(() => _store.Import(m), _ => new Imported()));
        Receive<ConfigGossip>(OnGossip);
        Receive<CommittedConfig>(OnCommitted);
        Receive<CommandRefused>(_ => { });
        Receive<ReplicaRead>(OnReplicaRead);
        Receive<Scanned>(m => OnScanned(m.Scan));
        Receive<Exported>(m => Peer(m.To).Tell(m.Bundle));
        Receive<Imported>(_ => _installError = null);
        Receive<Installed>(_ => { });
        Receive<StoreFailed>(m =>
        {
            _installError = m.Reason;
            Report();
        });
    }

    internal static CommandRefused Refused(Exception cause) => new(Reason(cause)) { IsInputWrong = true };

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(SettingsReloaded));
        Timers.StartPeriodicTimer("tick", new TickDue(), Interval);
    }

    private static string Reason(Exception cause) => ((cause as AggregateException)?.InnerException ?? cause).Message;

    private void OnTick()
    {
        Scan();
        _crm.Tell(new CommittedConfigRequest());

        // The resolver ignores a removed node that has joined again. If it then dies, it would block all later joins.
        var cluster = Akka.Cluster.Cluster.Get(Context.System);
        foreach (var member in cluster.State.Unreachable.Where(member => _node.NodeAt(member.Address) is null))
            cluster.Down(member.Address);
    }

    private void Scan() => Run(_store.Scan, scan => new Scanned(scan));

    private void OnScanned(ConfigScan scan)
    {
        _installError = scan.Gossip.Revision == _scan?.Gossip.Revision ? _installError : null;
        (_scan, _peers[_node.Self]) = (scan, scan.Gossip);
        // A node that is behind may need a revision in order to join.
        var peers = scan.Gossip.Revision == default ? _view.Reachable : _node.Nodes.Keys;
        foreach (var peer in peers.Where(peer => peer != _node.Self))
            Peer(peer).Tell(scan.Gossip);
        Report();
    }

    private void OnGossip(ConfigGossip gossip)
    {
        _peers[gossip.Node] = gossip;
        if (_scan?.Gossip is not { } own)
            return;
        if (gossip.Revision.IsAfter(own.Revision))
            Sender.Tell(own);
        // The files go to the configured address, never to the sender.
        else if (own.Revision.IsAfter(gossip.Revision) && _node.Nodes.ContainsKey(gossip.Node))
            Run(_store.Export, bundle => new Exported(gossip.Node, bundle));
        Report();
    }

    private void OnCommitted(CommittedConfig committed)
    {
        if (committed.Retired.Contains(_node.Self))
            _store.Retire();
        else if (_scan is not null && committed.Revision.IsAfter(_scan.Gossip.Revision))
            Run(() => _store.Install(committed.Revision), _ => new Installed());
    }

    private void Reload(IActorRef replica, IActorRef asker) =>
        replica.Ask<ReplicaStatus>(ReplicaStatusRequest.Instance, _node.Times.StatusTimeout)
            .PipeTo(Self, Self, status => new ReplicaRead(asker, status.Committed), _ => new ReplicaRead(asker, null));

    private void OnReplicaRead(ReplicaRead read)
    {
        if (read.Committed is { } committed)
            Answer(read.Asker, () => new ConfigReport(null, [_store.Reload(committed)], []));
        else
            read.Asker.Tell(new CommandRefused($"The state log of {_node.Self} is busy. Try again."));
    }

    private void Report()
    {
        var peers = _peers.Values.Where(p => _view.Reachable.Contains(p.Node) && p.Revision == _scan!.Gossip.Revision);
        ImmutableList<string> problems = [.. _scan?.Problems ?? [], .. _scan is null ? [] : Drift(peers)];
        if (_installError is not null)
            problems = problems.Add($"{_node.Self} cannot synchronize the cluster's configuration: {_installError}");
        foreach (var problem in problems.Except(_reported))
            _events.Tell(new RecordEvent(EventKinds.ConfigDrift, _node.Self.Value, problem));
        _reported = problems;
        _concerns?.OfConfig = problems;
    }

    private static IEnumerable<string> Drift(IEnumerable<ConfigGossip> nodes) =>
        from node in nodes
        from digest in node.Digests
        group (node.Node, Digest: digest.Value) by digest.Key into part
        let sides = part.GroupBy(each => each.Digest, each => each.Node).Select(side => string.Join(", ", side)).ToList()
        where sides.Count > 1
        select $"{part.Key} differs between nodes ({string.Join(" | ", sides)}). "
            + "Run 'akkaha config apply' on a node that is right, or fix the files and reload";

    private void Run<T>(Func<T> work, Func<T, object> done) =>
        _store.RunAsync(work).PipeTo(Self, Self, done, cause => new StoreFailed(Reason(cause)));

    private void Answer<T>(IActorRef asker, Func<T> work) =>
        _store.RunAsync(work).PipeTo(asker, Self, failure: Refused);

    private NodeConfigResult Failed(Exception cause) => new(_node.Self, default) { Error = Reason(cause) };

    private ActorSelection Peer(NodeName node) => Context.ActorSelection(_node.PathOn(node, ActorNames.Config));
}
