using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using AkkaHa.Cluster.ConfigSync;
using AkkaHa.Cluster.Downing;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;
using AkkaCluster = Akka.Cluster.Cluster;

namespace AkkaHa.Cluster.Membership;

/// <summary>
/// Tracks the membership on every node from startup, so that a CRM that starts here knows whether an absent node was
/// downed or left voluntarily.
/// </summary>
/// <remarks>
/// Akka.Cluster marks a member unreachable for all as soon as one member cannot reach it. Packet loss on a few
/// connections thus marks nearly all members, although each node reaches a majority. Only this node's own reachability
/// counts here.
/// </remarks>
internal sealed class MembershipObserver : TimedActor
{
    private sealed record CheckDue : INoSerializationVerificationNeeded;

    /// <summary>The state that a failed observer passes to its next incarnation.</summary>
    private sealed record SavedState(
        ImmutableList<IActorRef> Subscribers, ImmutableSortedDictionary<NodeName, Absence> Absences)
        : INoSerializationVerificationNeeded;

    // The resolver repeats its notice while a member is missing. One that is older than this is about an earlier
    // outage.
    private static readonly TimeSpan SilenceValidity = TimeSpan.FromSeconds(5);

    private readonly LocalNode _node;
    private readonly IActorRef _events;
    private readonly HashSet<IActorRef> _subscribers = [];
    private readonly Dictionary<NodeName, int> _incarnations = [];
    private readonly Dictionary<NodeName, TimeSpan> _missedSince = [];
    private readonly Dictionary<NodeName, (TimeSpan HeardAt, TimeSpan MissedAt)> _silences = [];
    private readonly Dictionary<UniqueAddress, Member> _unnamed = [];

    // The members that some node cannot reach, and whether this node can.
    private readonly SortedDictionary<NodeName, Reachability> _suspected = [];
    private (ImmutableSortedSet<Peer> Members, TimeSpan At) _withoutPower = ([], default);
    private MembershipView _view = MembershipView.Empty;

    public MembershipObserver(LocalNode node, IActorRef events)
    {
        (_node, _events) = (node, events);
        var cluster = AkkaCluster.Get(Context.System);
        Receive<ClusterEvent.IMemberEvent>(e => LevelRoles.IsOutdated(e.Member, cluster), OnOutdated);
        Receive<ClusterEvent.MemberUp>(e => Up(e.Member));
        Receive<ClusterEvent.MemberDowned>(e => Down(e.Member));
        Receive<ClusterEvent.MemberRemoved>(e => Remove(e.Member, e.PreviousStatus));
        Receive<ClusterEvent.UnreachableMember>(e => Unreachable(e.Member));
        Receive<ClusterEvent.ReachableMember>(e => Reachable(e.Member));
        Receive<ClusterEvent.IMemberEvent>(_ => { });
        Receive<WatchMembership>(_ =>
        {
            if (_subscribers.Add(Sender))
                Context.Watch(Sender);
            Sender.Tell(_view);
        });
        Receive<SavedState>(Restore);
        Receive<SettingsReloaded>(_ => OnReloaded());
        Receive<Terminated>(t => _subscribers.Remove(t.ActorRef));
        Receive<CheckDue>(_ => Check());
        Receive<MemberMissing>(m => _silences[m.Node] = (m.HeardAt, Now));
        Receive<MembersWithoutPower>(m => _withoutPower = (m.Members, Now));
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(MembersWithoutPower));
        Context.System.EventStream.Subscribe(Self, typeof(MemberMissing));
        Context.System.EventStream.Subscribe(Self, typeof(SettingsReloaded));
        AkkaCluster.Get(Context.System).Subscribe(
            Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.IReachabilityEvent));
    }

    protected override void PreRestart(Exception reason, object message)
    {
        Self.Tell(new SavedState([.. _subscribers], _view.Absences));
        base.PreRestart(reason, message);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        AkkaCluster.Get(Context.System).Unsubscribe(Self);
        base.PostStop();
    }

    private void Restore(SavedState saved)
    {
        foreach (var subscriber in saved.Subscribers.Where(_subscribers.Add))
            Context.Watch(subscriber);
        Publish(_view with { Absences = saved.Absences.RemoveRange(_view.Members).SetItems(_view.Absences) });
    }

    // A node can join before this one has learned its name.
    private void OnReloaded()
    {
        foreach (var name in _view.Members.Union(_suspected.Keys).Except(_node.Nodes.Keys))
        {
            _suspected.Remove(name);
            _incarnations.Remove(name);
            Publish(Without(name));
        }

        foreach (var member in _unnamed.Values.Where(member => Name(member) is not null).ToList())
        {
            _unnamed.Remove(member.UniqueAddress);
            Up(member);
            if (AkkaCluster.Get(Context.System).State.Unreachable.Contains(member))
                Unreachable(member);
        }
    }

    // It never counts as a member, so it is never admitted.
    private void OnOutdated(ClusterEvent.IMemberEvent news)
    {
        if (news is ClusterEvent.MemberJoined or ClusterEvent.MemberUp && Name(news.Member) is { } name)
            Publish(_view with { Levels = _view.Levels.SetItem(name, LevelRoles.Read(news.Member.Roles)) });
    }

    private void Up(Member member)
    {
        if (Name(member) is not { } name)
        {
            _unnamed[member.UniqueAddress] = member;
            return;
        }

        _incarnations[name] = member.UniqueAddress.Uid;
        _missedSince.Remove(name);
        _silences.Remove(name);
        Publish(_view with
        {
            Members = _view.Members.Add(name),
            Absences = _view.Absences.Remove(name),
            Levels = _view.Levels.SetItem(name, LevelRoles.Read(member.Roles)),
        });
        Record(EventKinds.NodeUp, name, $"{name} is a member of the cluster");
    }

    private void Down(Member member)
    {
        if (Name(member) is not { } name || !IsCurrent(name, member))
            return;
        var isNews = _view.Members.Contains(name) && !_suspected.ContainsKey(name);
        var absence = Absence.OfDowned(Now, LastObservation(name, member), _view.Absences.GetValueOrDefault(name));
        PublishAbsence(name, absence);
        // A power reading or another member's decision can come before this node's failure detector.
        if (absence.Downed && isNews)
            RecordUnreachable(name);
        Record(
            EventKinds.NodeDowned,
            name,
            name == _node.Self ? $"{name} is cut off from a majority, and leaves the cluster to join it again"
            : absence.Downed ? absence.Describe(name)
            : $"{name} was downed although it answers: its daemon has restarted, or not all members reach it");
    }

    private void Remove(Member member, MemberStatus previous)
    {
        _unnamed.Remove(member.UniqueAddress);
        if (Name(member) is not { } name || !IsCurrent(name, member))
            return;
        _incarnations.Remove(name);
        var absence = Absence.OfRemoved(
            Now, LastObservation(name, member), previous == MemberStatus.Down, _view.Absences.GetValueOrDefault(name));
        _suspected.Remove(name);
        PublishAbsence(name, absence);
        Record(EventKinds.NodeRemoved, name, $"{name} is no longer a member");
    }

    private void Unreachable(Member member)
    {
        if (Name(member) is not { } name || !IsCurrent(name, member))
            return;
        _suspected.TryAdd(name, default);
        _missedSince.TryAdd(name, Now);
        Check();
        if (_view.Members.Contains(name))
            RecordUnreachable(name);
    }

    private void Reachable(Member member)
    {
        if (Name(member) is not { } name || !IsCurrent(name, member))
            return;
        _suspected.Remove(name);
        _missedSince.Remove(name);
        _silences.Remove(name);
        Check();
        Record(EventKinds.NodeReachable, name, $"{name} is reachable again");
    }

    private void Check()
    {
        foreach (var (name, before) in _suspected.ToList())
            _suspected[name] = _node.ReachabilityOf(
                _node.PathOn(name, ActorNames.Membership).Address, before, AkkaCluster.Get(Context.System), Now);
        foreach (var (name, _) in _suspected.Where(s => s.Value.IsStalled))
            Context.System.EventStream.Publish(new MemberStalled(_node.PathOn(name, ActorNames.Membership).Address));
        var silent = Reachability.Silent(_view.Members, _suspected);
        if (!silent.SetEquals(_view.Unreachable))
            Publish(_view with { Unreachable = silent });
        if (_suspected.Count > 0 && !Timers.IsTimerActive("look"))
            Timers.StartSingleTimer("look", new CheckDue(), ResolverSettings.TickInterval);
    }

    private void PublishAbsence(NodeName name, Absence absence)
    {
        var heardAt = _view.Absences.GetValueOrDefault(name)?.HeardAt ?? LastHeard(name);
        Publish(Without(name) with { Absences = _view.Absences.SetItem(name, absence with { HeardAt = heardAt }) });
    }

    private TimeSpan? LastHeard(NodeName name) =>
        _silences.TryGetValue(name, out var silence) && Now - silence.MissedAt < SilenceValidity
            ? silence.HeardAt
            : null;

    private MembershipView Without(NodeName name) =>
        _view with { Members = _view.Members.Remove(name), Unreachable = _view.Unreachable.Remove(name) };

    private LastSight LastObservation(NodeName name, Member member) => new(
        _suspected.ContainsKey(name),
        _node.HasAnswered(name),
        IsWithoutPower(name, member),
        _missedSince.TryGetValue(name, out var since) ? since : null);

    private NodeName? Name(Member member) => _node.NodeAt(member.Address);

    private bool IsWithoutPower(NodeName name, Member member) =>
        _withoutPower.Members.Contains(new Peer(name, member.UniqueAddress.Uid))
        && PowerWatch.Explains(_withoutPower.At, _node.IsMissing(name), Now);

    private bool IsCurrent(NodeName name, Member member) =>
        !_incarnations.TryGetValue(name, out var uid) || uid == member.UniqueAddress.Uid;

    private void Publish(MembershipView view)
    {
        var before = _view.ReturnedAt;
        _view = view with
        {
            ReturnedAt = view.Reachable.ToImmutableSortedDictionary(n => n, n => before.GetValueOrDefault(n, Now)),
        };
        foreach (var subscriber in _subscribers)
            subscriber.Tell(_view);
    }

    private void RecordUnreachable(NodeName name)
    {
        if (LastHeard(name) is { } heardAt)
        {
            var text = $"{name} was heard for the last time";
            _events.Tell(new RecordEvent(EventKinds.NodeSilent, name.Value, text) { Ago = Now - heardAt });
        }

        Record(EventKinds.NodeUnreachable, name, $"{name} is unreachable");
    }

    private void Record(string kind, NodeName subject, string text) => _events.Tell(new RecordEvent(kind, subject.Value, text));
}
