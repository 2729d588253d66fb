using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using AkkaHa.Cluster.Bootstrap;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Quorum;

/// <summary>
/// Executes one <c>quorum expected</c> command. It asks the fence devices whether the excluded voters are off; if they
/// cannot tell, the operator's confirmation is enough. It then leads the log just long enough to commit the new
/// generation.
/// </summary>
/// <remarks>It powers nothing off, because a node without quorum must not fence.</remarks>
internal sealed class GenerationActor : TimedActor
{
    private sealed record TickDue : INoSerializationVerificationNeeded;

    private sealed record TimedOut : INoSerializationVerificationNeeded;

    private sealed record ReadingsLate : INoSerializationVerificationNeeded;

    private sealed record Readings(PowerEvidence Level, string? Distrust)
        : INoSerializationVerificationNeeded;

    private sealed record HostProbed(NodeName Node, string? On) : INoSerializationVerificationNeeded;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly LocalNode _node;
    private readonly LogSettings _settings;
    private readonly FenceDevices _fencing;
    private readonly ForceExpected _command;
    private readonly IActorRef _asker;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private LeftOutVoters _left = LeftOutVoters.Of(ImmutableSortedDictionary<NodeName, int>.Empty);
    private ImmutableSortedSet<NodeName> _damaged = [];
    private ReplicaStatus? _replica;
    private Leader? _leader;

    public GenerationActor(
        LocalNode node, LogSettings settings, FenceDevices fencing, ForceExpected command, IActorRef asker)
    {
        (_node, _settings, _fencing, _command, _asker) = (node, settings, fencing, command, asker);
        Receive<BootstrapStatus>(OnBootstrap);
        Receive<ReplicaStatus>(OnReplica);
        Receive<Readings>(OnReadings);
        Receive<HostProbed>(m => Update(_left.WithHostProbe(m.Node, m.On)));
        Receive<ReadingsLate>(_ => AfterReadings());
        Receive<ReplicaReply>(reply => Feed(new Received(reply)));
        Receive<TickDue>(_ => Feed(Tick.Instance));
        Receive<TimedOut>(_ => Refuse(_leader is { } leader
            ? $"the remaining voters did not respond in time: {leader.WaitsFor()}"
            : _left.Silent.Any()
                ? $"nothing was changed: no answer from the fence devices of {string.Join(", ", _left.Silent)}"
            : "nothing was changed: this node timed out"));
    }

    protected override void PreStart()
    {
        Timers.StartSingleTimer("give-up", new TimedOut(), NewGeneration.Timeout);
        Context.Local(ActorNames.Bootstrap).Tell(BootstrapStatusRequest.Instance);
    }

    private void OnBootstrap(BootstrapStatus status)
    {
        _damaged = status.Damaged;
        if (NewGeneration.Refuse(status.Standing) is { } reason)
            Refuse(reason);
        else
            Context.Local(ActorNames.Replica).Tell(ReplicaStatusRequest.Instance);
    }

    private void OnReplica(ReplicaStatus status)
    {
        if (_replica is not null)
            return;
        _replica = status;
        var isRolledBack = status.Learns == LearnerReason.RolledBack;
        var reason = NewGeneration.Refuse(
            _node.Self, isRolledBack, _node.Voters, status.Configuration, _command.Votes, _command.Dead);
        if (reason is not null)
            Refuse(reason);
        else if (NewGeneration.ExcludesOnlyDamaged(_command.Dead, _damaged, _command.Disarms))
            Lead();
        else if (LeftOutVoters.AreRead(_command.OperatorKnowsOff, _command.IsForced))
            ReadPower();
        else
            Lead();
    }

    private void ReadPower()
    {
        var admitted = _replica!.Committed.Nodes.Values.Where(node => node.Admitted is not null).Select(node => node.Name);
        var unknown = NewGeneration
            .UnknownNodes(_node.Nodes.Keys.Except(_node.Arbiters), _replica.Configuration!, admitted)
            .Except(_command.Dead).Remove(_node.Self);
        var levels = _command.Dead.Union(unknown)
            .ToDictionary(dead => dead, dead => _fencing.PowerLevels(dead, ClusterState.Empty));
        var distrusted = DistrustedDevices.Of(_replica.Committed);
        _left = LeftOutVoters.Of(levels.ToDictionary(l => l.Key, l => l.Value.Count)).AskHosts() with { Unknown = unknown };
        foreach (var dead in levels.Keys)
        {
            _fencing.Power.CheckHostAsync(dead, CancellationToken.None).PipeTo(
                Self, Self, reading => new HostProbed(dead, reading.IsOn ? reading.Detail : null), _ => new HostProbed(dead, null));
        }

        foreach (var (dead, level) in levels.SelectMany(l => l.Value, (l, level) => (l.Key, level)))
        {
            var distrust = DistrustedDevices.RefusalOfLevel(level.Select(device => DistrustedDevices.Refusal(distrusted, dead, device.Name)));
            PowerReader.ReadAsync([.. LevelDevice.Of(dead, 0, level)], CancellationToken.None).PipeTo(
                Self,
                Self,
                round => new Readings(round.About(dead, 0), distrust),
                cause => new Readings(new PowerEvidence(dead, [FenceReading.Unknown(cause.Message)]), null));
        }

        if (!_left.Silent.Any())
            AfterReadings();
        else if (LeftOutVoters.Timeout(_command.OperatorKnowsOff) is { } timeout)
            Timers.StartSingleTimer("readings", new ReadingsLate(), timeout);
    }

    private void OnReadings(Readings m)
    {
        var reading = m.Level.ToLevelReading(m.Distrust);
        if (reading.Uncertainty is null)
            _log.Warning(
                "{0}: {1} is off: {2}",
                _node.Self, m.Level.Node, string.Join("; ", m.Level.Readings.Select(r => r.Detail)));
        Update(_left.WithReading(m.Level.Node, reading));
    }

    private void Update(LeftOutVoters left)
    {
        _left = left;
        if (!_left.Silent.Any())
            AfterReadings();
    }

    private void AfterReadings()
    {
        if (_leader is not null)
            return;
        Timers.Cancel("readings");
        if (_left.Refusal(_command.OperatorKnowsOff) is { } refusal)
            Refuse(refusal);
        else
            Lead();
    }

    private void Lead()
    {
        var configuration = _replica!.Configuration!;
        var forced = ForcedGeneration.Of(configuration, _command.Dead, Context.System.Scheduler.Now) with
        {
            Disarms = _replica.Disarms || _command.Disarms,
        };
        var epoch = new Epoch(NewGeneration.FirstEpoch(_replica.PromisedEpoch, forced.Generation), _node.Self, _node.NewEpochUid());
        _log.Warning("{0}: an operator is forcing generation {1} with the votes of {2}; excluded: {3}{4}",
            _node.Self,
            forced.Generation,
            string.Join(", ", forced.Voters),
            string.Join(", ", _command.Dead),
            _command.OperatorKnowsOff ? " (confirmed off by the operator)" : "");
        if (forced.Pardons(_node.Self, _replica.Learns))
        {
            _log.Warning(
                "{0}: the only remaining replica has lost acknowledged entries; those changes cannot be recovered",
                _node.Self);
            Context.Local(ActorNames.Replica).Tell(new PardonReplica(forced.Generation));
        }

        Timers.StartPeriodicTimer("tick", new TickDue(), Interval);
        var options = new CandidateOptions(epoch, _node.Voters, _node.NewUuid(), _settings, forced);
        Take(Leader.Start(options, configuration, Now));
    }

    private void Feed(LeaderInput input)
    {
        if (_leader is { } leader)
            Take(leader.Step(input, Now));
    }

    private void Take(LeaderStep step)
    {
        _leader = step.Next;
        foreach (var outgoing in step.Send)
            Context.ActorSelection(_node.PathOn(outgoing.To, ActorNames.Replica)).Tell(outgoing.Request);
        if (_leader.Phase == LeaderPhase.Leading)
        {
            _log.Warning("{0}: the new generation is committed: {1}", _node.Self, _leader.Configuration!.Describe());
            Answer(new CommandAccepted(_leader.Configuration!.Index));
        }
        else if (_leader.Deposed is { } deposed)
        {
            Refuse($"{deposed.Describe()}; check 'akkaha quorum status' before retrying");
        }
    }

    private void Refuse(string reason) => Answer(new CommandRefused($"{_node.Self}: {reason}."));

    private void Answer(object answer)
    {
        _asker.Tell(answer);
        Context.Stop(Self);
    }
}
