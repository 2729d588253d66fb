using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Remote;
using AkkaHa.Cluster.ConfigSync;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Downing;
using AkkaCluster = Akka.Cluster.Cluster;

namespace AkkaHa.Cluster.Downing;

/// <summary>
/// Executes <see cref="VoteMajority"/> on one member: feeds it the failure detector's results, exchanges reports and
/// confirmations with the other resolvers, and downs the members that it selects.
/// </summary>
internal sealed class ResolverActor : TimedActor
{
    public const string CrmRole = "crm";

    private sealed record CheckDue : INoSerializationVerificationNeeded;

    private sealed record ReadingEnded(ResolverStep.ReadPower Reading) : INoSerializationVerificationNeeded;

    // Extra checks allowed between two ticks: one when a member misses a node, and one when it reads its power as off.
    private const int EarlyChecksPerNode = 2;

    private static readonly TimeSpan RegisterInterval = TimeSpan.FromSeconds(1);

    private readonly LocalNode _node;
    private readonly FenceDevices _fencing;
    private readonly Func<bool> _lacksStorage;
    private readonly AkkaCluster _cluster = AkkaCluster.Get(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Dictionary<Address, Reachability> _reachability = [];
    private readonly Dictionary<NodeName, ActorSelection> _proxies = [];
    private readonly Peer _self;
    private VoteMajority _resolver;
    private ReplicaConfiguration _replica = new(null, IsSound: false);
    private string _loggedVerdict = "";
    private ImmutableSortedSet<Peer> _publishedOff = [];
    private CachedView? _cachedView;
    private TimeSpan? _registeredAt;
    private int _earlyChecks;

    // The last view and its inputs. Each check polls the failure detector, but rebuilds the view only after a change.
    private sealed record CachedView(
        Surroundings View,
        ClusterEvent.CurrentClusterState State,
        ReplicaConfiguration Replica,
        ImmutableArray<(Member Member, MemberSight Sight)> Members);

    public ResolverActor(LocalNode node, FenceDevices fencing, ResolverSettings settings, Func<bool> lacksStorage)
    {
        (_node, _fencing, _lacksStorage) = (node, fencing, lacksStorage);
        _self = new Peer(node.Self, _cluster.SelfUniqueAddress.Uid);
        _resolver = new VoteMajority(_self, settings, Now);
        Receive<CheckDue>(_ =>
        {
            _earlyChecks = 0;
            Check();
        });
        Receive<ReplicaConfiguration>(configuration => _replica = configuration);
        Receive<MemberReports>(m =>
        {
            var before = _resolver.News;
            _resolver = _resolver.Heard(m.Reports, Now);
            // A node that is off need not be waited for, so check early. The number is limited because each check sends
            // reports, and members that disagree on the membership would treat each other's as new forever.
            var hasPowerLossNews = !ReferenceEquals(_resolver.News, before) && !_resolver.Off.IsEmpty;
            if (hasPowerLossNews && ++_earlyChecks <= EarlyChecksPerNode * _node.Nodes.Count)
                Check();
        });
        Receive<SettingsReloaded>(_ =>
        {
            _cachedView = null;
            _proxies.Clear();
        });
        Receive<PowerLossFound>(OnPowerLoss);
        Receive<ReadingEnded>(m => _resolver = _resolver.ReadingEnded(m.Reading, Now));
        Receive<SetProposal>(OnProposed);
        Receive<SetAnswer>(OnAnswered);
        Receive<ResolverStatusRequest>(_ => Sender.Tell(new ResolverStatus(_resolver.Verdict.Why)));
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(ReplicaConfiguration));
        Context.System.EventStream.Subscribe(Self, typeof(SettingsReloaded));
        Context.Local(ActorNames.Replica).Tell(ReplicaConfigurationRequest.Instance);
        Timers.StartPeriodicTimer("look", new CheckDue(), ResolverSettings.TickInterval);
    }

    // The failed resolver may have been bound for an extended time.
    protected override void PostRestart(Exception reason)
    {
        _resolver = _resolver with { StartedAt = Now + ResolverSettings.MaxExtension };
        base.PostRestart(reason);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        base.PostStop();
    }

    private void OnPowerLoss(PowerLossFound found)
    {
        _log.Warning("{0} does not respond, and its fence devices report it as off", found.Reading.Member);
        _resolver = _resolver.FoundOff(found.Reading);
        Check();
    }

    private void PublishPowerLoss()
    {
        var off = _resolver.Off;
        var isNews = !off.SetEquals(_publishedOff);
        _publishedOff = off;
        if (off.IsEmpty || !isNews)
            return;
        Context.System.EventStream.Publish(new MembersWithoutPower(off));
    }

    private void Check()
    {
        // Repeated, because the proxy may have been restarted.
        if (_registeredAt is not { } registeredAt || Now - registeredAt >= RegisterInterval)
        {
            _registeredAt = Now;
            Context.Local(ActorNames.Resolver).Tell(new RegisterResolver(Self));
        }

        if (CurrentView() is not { } view)
            return;
        foreach (var member in view.Missing.Union(_resolver.Off))
        {
            if (_resolver.HeardAt(member) is { } heardAt)
                Context.System.EventStream.Publish(new MemberMissing(member.Node, heardAt));
        }

        if (_resolver.Verdict is not Verdict.Keep)
        {
            var delays = view.Settled.Remove(_self).Select(member => _node.DelayOf(member.Node));
            _resolver = _resolver with { LinkDelay = delays.DefaultIfEmpty().Max() };
        }

        (_resolver, var steps) = _resolver.Look(view, Now);
        LogVerdict(_resolver.Verdict);
        PublishPowerLoss();
        Do(steps);
        if (_resolver.UntilGone(Now) is { } left)
            Timers.StartSingleTimer("gone", new CheckDue(), left);
    }

    private void OnProposed(SetProposal proposal)
    {
        if (CurrentView() is not { } view)
            return;
        (_resolver, var answer) = _resolver.Proposed(proposal, view, Now);
        if (answer.Refusal is { } refusal)
            _log.Info("{0} does not confirm the set that {1} proposes: {2}", _node.Self, proposal.From, refusal);
        Sender.Tell(answer);
    }

    private void OnAnswered(SetAnswer answer)
    {
        if (answer.Refusal is { } refusal)
            _log.Info("{0} did not get the confirmation of {1}: {2}", _node.Self, answer.From, refusal);
        (_resolver, var steps) = _resolver.Answered(answer, Now);
        Do(steps);
    }

    private void Do(ImmutableList<ResolverStep> steps)
    {
        foreach (var step in steps)
        {
            switch (step)
            {
                case ResolverStep.Report report:
                    var reports = new MemberReports(report.Reports);
                    foreach (var to in report.To)
                        ProxyOn(to.Node).Tell(reports);
                    break;
                case ResolverStep.Propose propose:
                    foreach (var voter in propose.Voters)
                        ProxyOn(voter.Node).Tell(propose.Proposal);
                    break;
                case ResolverStep.ReadPower reading:
                    var reader = Context.ActorOf(Props.Create(() => new PowerLossActor(
                        _node, _fencing, reading, PowerWatch.RequiredReadings, PowerWatch.Pause, asksHost: false)));
                    Context.WatchWith(reader, new ReadingEnded(reading));
                    break;
                case ResolverStep.Down down:
                    Down(down);
                    break;
                default:
                    throw new InvariantViolation($"{step.GetType().Name} is no known step of a resolver");
            }
        }
    }

    private void Down(ResolverStep.Down down)
    {
        _log.Warning("{0} downs {1}: {2}", _node.Self, string.Join(", ", down.Members), down.Why);
        foreach (var member in _cluster.State.Members)
        {
            // The address alone could match the node's next incarnation.
            if (PeerOf(member) is not { } peer || !down.Members.Contains(peer))
                continue;
            _cluster.Down(member.Address);
            // A downed member is removed once it is unreachable. Quarantine avoids waiting for the failure detector.
            if (down.Off.Contains(peer))
                ((IRemoteActorRefProvider)((ExtendedActorSystem)Context.System).Provider)
                    .Quarantine(member.Address, member.UniqueAddress.Uid);
        }
    }

    /// <summary>This member's view of the cluster; null while it is not a member.</summary>
    private Surroundings? CurrentView()
    {
        var state = _cluster.State;
        if (_cachedView is { } last && IsCurrent(last, state))
            return last.View;
        _cachedView = null;
        if (!state.Members.Any(m => m.UniqueAddress == _cluster.SelfUniqueAddress && StageOf(m) is not null))
            return null;
        ImmutableArray<(Member Member, MemberSight Sight)> members =
        [
            .. from member in state.Members.OrderBy(m => m, Member.AgeOrdering)
               let memberView = ViewOf(member)
               where memberView is not null
               select (member, memberView),
        ];
        var view = Surroundings.Of(
            _self,
            [.. members.Select(m => m.Sight)],
            Electorate.Of(_replica.Configuration, _node.Voters),
            _replica.IsSound) with
        {
            LacksStorage = _lacksStorage(),
        };
        _cachedView = new CachedView(view, state, _replica, members);
        return view;
    }

    private MemberSight? ViewOf(Member member)
    {
        if (PeerOf(member) is not { } peer || StageOf(member) is not { } stage)
            return null;
        var reachability = peer == _self ? default : UpdateReachability(member.Address);
        var isMissing = peer != _self && IsMissing(member.Address);
        return new MemberSight(peer, stage, member.HasRole(CrmRole), reachability.IsReachable, reachability.IsStalled, isMissing);
    }

    private bool IsCurrent(CachedView cached, ClusterEvent.CurrentClusterState state) =>
        ReferenceEquals(cached.State, state)
        && ReferenceEquals(cached.Replica, _replica)
        && cached.View.LacksStorage == _lacksStorage()
        && cached.Members.All(m => IsUnchanged(m.Member.Address, m.Sight));

    private bool IsUnchanged(Address member, MemberSight before) =>
        before.Peer == _self
        || (UpdateReachability(member) is var reachability
            && reachability.IsReachable == before.IsHeard
            && reachability.IsStalled == before.IsStalled
            && IsMissing(member) == before.IsMissing);

    private static MemberStage? StageOf(Member member) => member.Status switch
    {
        MemberStatus.Joining or MemberStatus.WeaklyUp => MemberStage.Joining,
        MemberStatus.Up => MemberStage.Up,
        MemberStatus.Leaving => MemberStage.Leaving,
        _ => null,
    };

    private Reachability UpdateReachability(Address member) =>
        _reachability[member] = _node.ReachabilityOf(member, _reachability.GetValueOrDefault(member), _cluster, Now);

    private bool IsMissing(Address member) => _node.NodeAt(member) is { } name && _node.IsMissing(name);

    private void LogVerdict(Verdict verdict)
    {
        if (verdict.Why == _loggedVerdict)
            return;
        _loggedVerdict = verdict.Why;
        if (verdict is Verdict.Keep)
            _log.Info("{0}: {1}", _node.Self, verdict.Why);
        else
            _log.Warning("{0}: {1} ({2})", _node.Self, verdict.Why, verdict.GetType().Name.ToLowerInvariant());
    }

    private Peer? PeerOf(Member member) =>
        _node.NodeAt(member.Address) is { } name ? new Peer(name, member.UniqueAddress.Uid) : null;

    private ActorSelection ProxyOn(NodeName node)
    {
        if (!_proxies.TryGetValue(node, out var proxy))
            _proxies[node] = proxy = Context.ActorSelection(_node.PathOn(node, ActorNames.Resolver));
        return proxy;
    }
}
