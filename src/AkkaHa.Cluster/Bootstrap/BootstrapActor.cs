using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.Singleton;
using Akka.Event;
using Akka.Remote;
using AkkaHa.Cluster.ConfigSync;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.Membership;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Formation;
using AkkaHa.Protocol.Operator;
using AkkaCluster = Akka.Cluster.Cluster;

namespace AkkaHa.Cluster.Bootstrap;

/// <summary>Asks for the node's <see cref="BootstrapStatus"/>.</summary>
internal sealed record BootstrapStatusRequest
{
    public static BootstrapStatusRequest Instance { get; } = new();
}

/// <summary>The node's progress in joining a quorate cluster.</summary>
/// <param name="Standing">The current stage.</param>
/// <param name="Votes">The number of reachable votes, including its own.</param>
/// <param name="WaitsFor">What it is waiting for, as a sentence; empty in a quorate cluster.</param>
internal sealed record BootstrapStatus(FormationStanding Standing, int Votes, string WaitsFor)
{
    /// <summary>The newest voter set that the node knows.</summary>
    public required Electorate Electorate { get; init; }

    /// <summary>The reachable voters, including this node.</summary>
    public required ImmutableSortedSet<NodeName> Reachable { get; init; }

    /// <summary>The reachable nodes that currently have no vote.</summary>
    public ImmutableSortedSet<NodeName> Voteless { get; init; } = [];

    /// <inheritdoc cref="Formation.Damaged" />
    public ImmutableSortedSet<NodeName> Damaged { get; init; } = [];
}

/// <summary>
/// Executes <see cref="Formation"/>: forms or joins a cluster, and answers other nodes that search for one. If the
/// cluster stays without quorum, it terminates the actor system; the node then starts a new one and searches again.
/// </summary>
internal sealed class BootstrapActor : TimedActor
{
    private sealed record TickDue;

    private sealed record StallCheckDue;

    private const string DrillRescue = "drill-rescue";
    private static readonly TimeSpan AskOthersEvery = TimeSpan.FromSeconds(1);

    private readonly LocalNode _node;
    private readonly FenceDevices _fencing;
    private readonly FormationSettings _settings;
    private readonly Func<Agreement> _agreement;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly AkkaCluster _cluster = AkkaCluster.Get(Context.System);
    private readonly ICanTell _membership;
    private readonly Dictionary<NodeName, TimeSpan> _refusedUntil = [];
    private readonly HashSet<NodeName> _unanswered = [];
    private Formation _formation;
    private MembershipView _view = MembershipView.Empty;
    private ClusterStay? _stay;
    private string _loggedWait = "";
    private ReplicaConfiguration? _replica;
    private Configuration? _lastCommitted;
    private int _askedLast;

    public BootstrapActor(
        LocalNode node, FenceDevices fencing, FormationSettings settings, Func<Agreement> agreement, bool mayDiffer,
        Action<Guid> onCluster, IActorRef membership)
    {
        (_node, _fencing, _settings, _agreement, _membership) = (node, fencing, settings, agreement, membership);
        fencing.Owners.Know(node.Self, agreement());
        // The current voters, and whether this node's vote is valid, are unknown until the replica is up.
        _formation = new Formation(node.Self, node.Voters, settings)
        {
            IsSound = false,
            Agreement = agreement(),
            MayDiffer = mayDiffer,
            StartedAt = Now,
            Outdated = [.. node.OutdatedPeers.Select(peer => (peer.Key, peer.Value))],
        };
        Receive<TickDue>(_ => OnTick());
        Receive<StallCheckDue>(_ => ReportStalledOutsiders());
        Receive<FormationQuestion>(question =>
        {
            if (Now < _refusedUntil.GetValueOrDefault(question.Node))
                return;
            var uid = _cluster.SelfUniqueAddress.Uid;
            var standing = _formation.Standing(_view.Members, _view.Reachable, IsLeaving);
            Sender.Tell(new FormationAnswer(_node.Self, uid, standing, Votes.Version.Generation)
            {
                Electorate = _formation.Told,
                Committed = _replica?.Committed,
                HasNoVote = _formation.HasNoVote,
                IsDamaged = _replica?.IsDamaged == true,
                YourReplica = _replica?.Configuration?.VoterOn(question.Node)?.Replica ?? Guid.Empty,
                Agreement = _agreement(),
            });
            Remember(question.Committed);
            Learn(question.Electorate);
        });
        Receive<FormationAnswer>(answer =>
        {
            _fencing.Owners.Know(answer.Node, answer.Agreement);
            _unanswered.Remove(answer.Node);
            Remember(answer.ToRemember);
            if (_stay is not null)
                Learn(answer.Electorate);
            else
                _formation = _formation.Heard(answer, Now);
        });
        Receive<ReplicaConfiguration>(m =>
        {
            // The stand-in for a replica that was damaged while it ran knows no voters, and needs them for its reset.
            _lastCommitted = m.Committed ?? _lastCommitted;
            if (m is { Committed: null, IsDamaged: true } && _lastCommitted is { } known)
                Context.Local(ActorNames.Replica).Tell(new HearConfiguration(known));
            _replica = m;
            if (Formation.ClusterOf(m.Committed, m.Configuration) is { } cluster)
                onCluster(cluster);
            _formation = _formation with { IsSound = m.IsSound, Replica = m.Replica };
            if (m.Committed is not null)
                _formation = _formation.Remembering(m.Committed.Version);
            if (m.Configuration is not null)
                _formation = _formation.Knowing(Electorate.Of(m.Configuration, _node.Voters), Now);
        });
        Receive<ConfigurationKept>(kept => _formation = _formation.Remembering(kept.Version));
        Receive<PromiseRequest>(request =>
        {
            (_formation, var isGranted) = _formation.Requested(request.Node, Now, request.Version);
            Sender.Tell(new PromiseAnswer(_node.Self, request.Round, isGranted));
        });
        Receive<PromiseAnswer>(answer =>
        {
            (_formation, var steps) = _formation.Answered(answer.Node, answer.Round, answer.Granted, Now);
            Do(steps);
        });
        Receive<SettingsReloaded>(_ =>
        {
            _fencing.Owners.Know(_node.Self, _agreement());
            _formation = _formation with { Agreement = _agreement() };
        });
        Receive<MembershipView>(view =>
        {
            _view = view;
            // The view may show only a part of the members that a node learns of when it joins.
            if (view.Levels.Values.Any(level => level < FeatureLevel.Oldest))
                _cluster.SendCurrentClusterState(Self);
        });
        Receive<ClusterEvent.CurrentClusterState>(CheckLevels);
        Receive<ThisActorSystemQuarantinedEvent>(OnQuarantined);
        Receive<FSMBase.CurrentState<ClusterSingletonState>>(_ => { });
        Receive<FSMBase.Transition<ClusterSingletonState>>(transition =>
        {
            if (transition.To == ClusterSingletonState.End && _stay is not null)
                _stay = _stay with { HandedOverAt = Now };
        });
        Receive<BootstrapStatusRequest>(_ => Sender.Tell(Status()));
    }

    private FormationStanding Standing => _formation.Standing(_view.Members, _view.Reachable);

    private bool IsQuorate => Standing == FormationStanding.Quorate;

    private bool IsLeaving => _cluster.SelfMember.Status is MemberStatus.Leaving or MemberStatus.Exiting;

    private Electorate Votes => _formation.Electorate;

    protected override void PreStart()
    {
        _membership.Tell(WatchMembership.Instance, Self);
        Context.System.EventStream.Subscribe(Self, typeof(ReplicaConfiguration));
        Context.System.EventStream.Subscribe(Self, typeof(SettingsReloaded));
        Context.System.EventStream.Subscribe(Self, typeof(ThisActorSystemQuarantinedEvent));
        Context.Local(ActorNames.Replica).Tell(ReplicaConfigurationRequest.Instance);
        Timers.StartPeriodicTimer("tick", new TickDue(), TimeSpan.Zero, _settings.AskInterval);
        Context.ActorOf(Props.Create(() => new DrillRescueActor(_node, _fencing)), DrillRescue);
    }

    private void OnTick()
    {
        if (_stay is not null)
        {
            ReportStalledOutsiders();
            AskOthers();
            var (next, end) = _stay.Watch(IsQuorate, Votes, _settings.QuorumTimeout, Now);
            Stay((next, end ?? next.WatchHandOver(IsLeaving, Now)));
            return;
        }

        (_formation, var steps) = _formation.Tick(Now);
        Do(steps);
        foreach (var name in _formation.Stalled(_node.Nodes.Keys, _node.HasAnswered, Now))
            Context.System.EventStream.Publish(new MemberStalled(_node.Nodes[name]));
        var waits = _formation.WaitsFor(Now);
        if (waits != _loggedWait && _stay is null)
            _log.Info("{0} has not joined a cluster: {1}", _node.Self, _loggedWait = waits);
    }

    /// <summary>
    /// Non-members get no heartbeats. While this node keeps a stalled connection to one, its replies go there, and that
    /// node cannot join although it has reconnected.
    /// </summary>
    private void ReportStalledOutsiders()
    {
        _unanswered.RemoveWhere(name => _view.Members.Contains(name) || !_node.Nodes.ContainsKey(name));
        var stalled = _unanswered.Where(_node.HasAnswered).Order().ToList();
        if (stalled.Count == 0)
            return;
        stalled.ForEach(name => Context.System.EventStream.Publish(new MemberStalled(_node.Nodes[name])));
        Timers.StartSingleTimer("stalls", new StallCheckDue(), _settings.AskInterval);
    }

    private void Do(ImmutableList<FormationStep> steps)
    {
        foreach (var step in steps)
        {
            switch (step)
            {
                case FormationStep.Ask:
                    foreach (var other in _node.Nodes.Keys.Where(n => n != _node.Self))
                        Peer(other).Tell(Question);
                    break;
                case FormationStep.RequestPromises request:
                    foreach (var voter in request.Voters)
                        Peer(voter).Tell(
                            new PromiseRequest(_node.Self, _cluster.SelfUniqueAddress.Uid,
                                request.Round, Votes.Version));
                    break;
                case FormationStep.Form:
                    Enter(_node.Self, "is forming a cluster with a majority of the votes");
                    break;
                case FormationStep.Join join:
                    Enter(join.Contact, $"is joining the cluster through {join.Contact}");
                    break;
                case FormationStep.StartOver over:
                    _log.Warning("{0} {1}; starting a new actor system", _node.Self, over.Why);
                    StartOver();
                    break;
                default:
                    throw new InvariantViolation($"{step.GetType().Name} is no step that this actor takes by itself");
            }
        }
    }

    private void Enter(NodeName contact, string how)
    {
        _log.Info("{0} {1}", _node.Self, how);
        foreach (var difference in _formation.Differences(Now))
            _log.Warning("{0}: {1}; joining anyway because akkaha.settings-may-differ is on", _node.Self, difference);
        foreach (var difference in _formation.FencingDifferences(Now))
            Context.Local(ActorNames.Events)
                .Tell(new RecordEvent(EventKinds.FenceTestFailed, _node.Self.Value, difference));
        _stay = new ClusterStay(Now);
        // A stall that began before keeps its age.
        _unanswered.UnionWith(_formation.Stalled(_node.Nodes.Keys, _node.HasAnswered, Now));
        ReportStalledOutsiders();
        Context.Stop(Context.Child(DrillRescue));
        // From here on the actor only monitors the cluster, so it can tick less often.
        Timers.StartPeriodicTimer("tick", new TickDue(), AskOthersEvery);
        _cluster.Join(_node.Nodes[contact]);
    }

    private void CheckLevels(ClusterEvent.CurrentClusterState state)
    {
        var members = state.Members
            .Where(member => member.Status != MemberStatus.Down && _node.NodeAt(member.Address) is not null)
            .ToDictionary(member => _node.NodeAt(member.Address)!.Value);
        var outdated = members.Where(member => LevelRoles.IsOutdated(member.Value, _cluster)).ToDictionary();
        if (outdated.Count == 0 || !members.TryGetValue(_node.Self, out var self))
            return;
        var wereThereFirst = outdated.Values.Any(old => old.Status != MemberStatus.Joining && old.IsOlderThan(self));
        switch (OutdatedMembers.Decide(Votes, members.Keys.Except(outdated.Keys), wereThereFirst))
        {
            case OutdatedStep.Leave:
                foreach (var (name, member) in outdated)
                    _node.OutdatedPeers[name] = member.UniqueAddress.Uid;
                _log.Error("{0} leaves the cluster: {1}", _node.Self, OutdatedMembers.WhyOutside(outdated.Keys));
                _cluster.Down(_cluster.SelfAddress);
                break;
            case OutdatedStep.Refuse:
                foreach (var (name, member) in outdated)
                {
                    _refusedUntil[name] = Now + OutdatedMembers.RefusalTime;
                    _log.Warning("{0}", OutdatedMembers.Refusal(name));
                    _cluster.Down(member.Address);
                }

                break;
        }
    }

    private void OnQuarantined(ThisActorSystemQuarantinedEvent quarantine)
    {
        if (_node.NodeAt(quarantine.RemoteAddress) is not { } by)
            return;
        if (_formation.GivesWayTo(by, _view.Members))
            DownSelf(by);
        else
            _formation = _formation.QuarantinedBy(by, Now);
    }

    /// <summary>
    /// Downs this node without waiting for its resolver. The resolver would notice only after the lease has expired,
    /// because nodes that answer link probes count as reachable for a while without heartbeats.
    /// </summary>
    private void DownSelf(NodeName by)
    {
        _log.Warning(
            "{0} was removed from the cluster because {1} quarantined its actor system; trying to rejoin",
            _node.Self,
            by);
        _cluster.Down(_cluster.SelfAddress);
    }

    private void StartOver()
    {
        Timers.CancelAll();
        Context.System.Terminate();
    }

    /// <summary>
    /// Polls all non-members, which may know a newer generation than this cluster, and one member in turn, because a
    /// node that has lost its vote does not learn the current voters from the log.
    /// </summary>
    private void AskOthers()
    {
        var others = _node.Nodes.Keys.Where(n => n != _node.Self).ToLookup(_view.Members.Contains);
        // A node that is still joining knows no members, and must not break its connection to the contact.
        if (_view.Members.Contains(_node.Self))
            _unanswered.UnionWith(others[false]);
        foreach (var other in others[false])
            Peer(other).Tell(Question);
        if (others[true].ToList() is { Count: > 0 } members)
            Peer(members[++_askedLast % members.Count]).Tell(Question);
    }

    private void Remember(Configuration? committed)
    {
        if (_formation.MustRemember(committed))
            Context.Local(ActorNames.Replica).Tell(new HearConfiguration(committed!));
    }

    private void Learn(Electorate? electorate)
    {
        if (electorate is not null && _stay is not null)
            Stay(_stay.OnVotersReported(electorate, Votes, Now));
    }

    private void Stay((ClusterStay Next, string? End) step)
    {
        _stay = step.Next;
        if (step.End is null)
            return;
        _log.Warning("{0} {1}", _node.Self, step.End);
        StartOver();
    }

    private FormationQuestion Question =>
        new(_node.Self, _cluster.SelfUniqueAddress.Uid)
        {
            Electorate = _formation.Told,
            Committed = _replica?.Committed,
        };

    private BootstrapStatus Status()
    {
        if (_stay is null)
        {
            return new BootstrapStatus(Standing, _formation.Heard(Now).Count, _formation.WaitsFor(Now))
            {
                Electorate = Votes,
                Reachable = _formation.Heard(Now),
                Voteless = _formation.Voteless(Now),
                Damaged = _formation.Damaged(Now),
            };
        }

        // A node that has just downed itself is missing from its own view, but is still reachable.
        var reachable = _view.Reachable.Add(_node.Self);
        var votes = Votes.VotesOf(reachable);
        var missing = Votes.Voters.Except(reachable);
        return new BootstrapStatus(Standing, votes, IsQuorate
            ? ""
            : $"{VoteProblems.NoQuorum(votes, Votes.Voters.Count)}; unreachable: {string.Join(", ", missing)}")
        {
            Electorate = Votes,
            Reachable = Votes.Voters.Intersect(reachable),
        };
    }

    private ActorSelection Peer(NodeName node) => Context.ActorSelection(_node.PathOn(node, ActorNames.Bootstrap));
}
