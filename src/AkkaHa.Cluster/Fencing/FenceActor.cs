using System.Collections.Immutable;
using System.Globalization;
using Akka.Actor;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Devices.Fencing;
using AkkaHa.Protocol.Fencing;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Fencing;

/// <summary>
/// Executes one <see cref="FenceOperation"/>: operates the target's fence devices and polls the other nodes. It holds no
/// rules.
/// </summary>
internal sealed class FenceActor : TimedActor
{
    private sealed record LevelSwitched(int Level, ImmutableList<FenceOutcome> Outcomes);

    private sealed record LevelRead(int Level, PowerRound Round);

    private sealed record LevelBroken(int Level, Exception Cause);

    private sealed record PollEnded(int Round);

    private sealed record Identified(int Level, ImmutableList<SystemUuid?> Uuids);

    private sealed record RelayLate(long Number);

    private readonly LocalNode _node;
    private readonly FenceDevices _fencing;
    private readonly FenceTask _order;
    private readonly Epoch _epoch;
    private readonly IActorRef _events;
    private readonly ImmutableList<ImmutableList<IFenceDevice>> _levels;
    private readonly ImmutableList<RelayedLevel> _relays;
    private readonly SortedSet<NodeName> _ordered = [];
    private FenceRelay? _relayed;
    private Proceed _permission = new(TimeSpan.Zero);
    private FenceOperation _operation;
    private int _relayLevel;
    private TimeSpan? _readAt;

    public FenceActor(LocalNode node, FenceDevices fencing, FenceTask order, Epoch epoch, IActorRef events)
    {
        (_node, _fencing, _order, _epoch, _events) = (node, fencing, order, epoch, events);
        _levels = fencing.Levels.GetValueOrDefault(Target, []);
        _relays = FenceRelays.Levels(
            order,
            node.Self,
            node.Nodes.Keys.Except(node.Arbiters),
            _levels.Select(level => level.Select(d => (d.Name, d.ProvesOff))));
        ImmutableList<ImmutableList<string>> names =
        [
            .. _levels.Select(l => l.Select(d => d.Name).ToImmutableList()),
            .. _relays.Select(r => r.Devices.ConvertAll(d => Proof.Relayed(d, r.By))),
        ];
        IEnumerable<string> Named(Func<IFenceDevice, bool> kind) => _levels.SelectMany(level => level).Where(kind)
            .SelectMany(d => _relays.Select(r => Proof.Relayed(d.Name, r.By)).Append(d.Name));
        _operation = new FenceOperation(node.Self, Target, names, node.Times.FenceRetryMin, node.Times.FenceRetryMax)
        {
            Outlets = [.. Named(device => device.MayBeOutlet)],
            Reservations = [.. Named(device => device.IsReservation)],
        };
        Receive<Proceed>(permission =>
        {
            _permission = permission;
            Do(_operation.Proceed(CurrentView(), permission.Until));
        });
        Receive<LevelSwitched>(m => Do(_operation.Switched(
            m.Level,
            [.. m.Outcomes.Zip(_levels[m.Level], (outcome, device) => ToReading(outcome, device.ReadsMachine))],
            CurrentView())));
        Receive<LevelRead>(OnRead);
        Receive<LevelBroken>(m => Do(_operation.Fail(m.Level, m.Cause.Message, CurrentView())));
        Receive<FenceRelayReply>(OnRelayed);
        Receive<RelayLate>(m =>
        {
            if (m.Number == _relayed?.Number)
                OnRelayed(new FenceRelayReply(m.Number, 0, [FenceReading.Unknown("it does not respond")]));
        });
        Receive<ActorIdentity>(OnAnswer);
        // If the log refuses to distrust a device, another level or the device test finds the same fault.
        Receive<CommandAccepted>(_ => { });
        Receive<CommandRefused>(_ => { });
        Receive<PollEnded>(m => Do(_operation.PollEnded(m.Round, CurrentView())));
        Receive<Identified>(m => Do(
            _operation.Identified(m.Level, _fencing.Owners.AreConfirmed(Target, _levels[m.Level], m.Uuids), CurrentView())));
    }

    private FenceTask Fence =>
        _operation.Unlogged.AddTo(_permission.Fence ?? _order, _node.Nodes.Keys, n => UsesOf(n).Any());

    private NodeName Target => _order.Attempt.Boot.Node;

    protected override void PreStart() => Do(_operation.Begin(_order, _node.Nodes.Keys));

    protected override void PostRestart(Exception reason) => Do(_operation.Begin(_order with { IsResumed = true }, _node.Nodes.Keys));

    protected override void PostStop()
    {
        base.PostStop();
        // Otherwise the node could return and get guests before another member's slow device powers it off.
        foreach (var member in _ordered)
            RelayOn(member).Tell(FenceRelay.Withdrawal(Target), ActorRefs.NoSender);
    }

    /// <summary>The current input of the fence operation.</summary>
    /// <param name="read">
    /// The readings just taken, if any. Without them, no offline node can be told apart from the machine that the
    /// target's devices read.
    /// </param>
    private FenceView CurrentView(IEnumerable<DevicePower>? read = null)
    {
        var others = (read ?? []).ToLookup(r => r.Use.Node);
        var fence = Fence;
        return new FenceView(
            Now,
            fence,
            [
                .. _levels.Select(level =>
                    DistrustedDevices.RefusalOfLevel(level.Select(d => _fencing.Refusal(Target, d, _permission.Distrusted)))),
                .. _relays.Select(relay => DistrustedDevices.RefusalOfLevel(
                    relay.Devices.Select(d => DistrustedDevices.Refusal(_permission.Distrusted, Target, d)))),
            ],
            [
                .. _levels.Select(level => fence.Offline
                    .Where(n => _fencing.Owners.AreApart(Target, level, n, StatesOf(others[n])))
                    .ToImmutableSortedSet()),
                .. _relays.Select(_ => ImmutableSortedSet<NodeName>.Empty),
            ])
        {
            IsTargetReachable = _node.IsAnswering(Target),
        };
    }

    private static Dictionary<string, PowerState> StatesOf(IEnumerable<DevicePower> read) =>
        read.DistinctBy(r => r.Use.Device.Name).ToDictionary(r => r.Use.Device.Name, r => r.State);

    private void Do((FenceOperation Next, ImmutableList<FenceStep> Steps) turn)
    {
        _operation = turn.Next;
        foreach (var step in turn.Steps)
            Do(step);
    }

    private void Do(FenceStep step)
    {
        if (step is FenceStep.Read)
            _readAt = _node.BootTime();
        switch (step)
        {
            case FenceStep.Switch(var level) when level >= _levels.Count:
                Order(level, isReading: false);
                break;
            case FenceStep.Read(var level, _) read when level >= _levels.Count:
                Order(level, isReading: true, FenceRelays.ReadAgainst(
                    read.Against.SelectMany(NamesOf),
                    _levels.Select(l => l.Select(d => (d.Name, d.ProvesOff, d.ReadsMachine)))));
                break;
            case FenceStep.Identify(var level) when level >= _levels.Count:
                // A relayed order cannot ask a device to identify its machine.
                Do(_operation.Identified(level, isTarget: false, CurrentView()));
                break;
            case FenceStep.Switch(var level):
                Task.WhenAll(_levels[level].Select(d => d.FenceAsync(_order.Attempt.Boot, Stopped))).PipeTo(
                    Self, Self, outcomes => new LevelSwitched(level, [.. outcomes]), cause => new LevelBroken(level, cause));
                break;
            case FenceStep.Read(var level, var others) read:
                ImmutableList<LevelDevice> uses =
                [
                    .. read.Against.Where(l => l < _levels.Count).Prepend(level)
                        .SelectMany(l => LevelDevice.Of(Target, l, _levels[l])),
                    .. others.SelectMany(UsesOf).Where(u => IsReadAlong(level, u)),
                ];
                _fencing.Power.ReadWithHostAsync(Target, uses, Stopped)
                    .PipeTo(Self, Self, round => new LevelRead(level, round), cause => new LevelBroken(level, cause));
                break;
            case FenceStep.Poll(var nodes, var round):
                foreach (var node in nodes)
                    Context.ActorSelection(_node.PathOn(node, ActorNames.Membership)).Tell(new Identify(Question(node, round)));
                var delay = nodes.Select(_node.DelayOf).DefaultIfEmpty().Max();
                Timers.StartSingleTimer("call", new PollEnded(round), LivenessPoll.TimeoutFor(delay));
                break;
            case FenceStep.Identify(var level):
                Task.WhenAll(_levels[level].Select(d => d.IdentifyAsync(Target, Stopped))).PipeTo(
                    Self, Self, uuids => new Identified(level, [.. uuids]), _ => new Identified(level, []));
                break;
            case FenceStep.Permit(var level, var permit):
                Send(_relayed! with { Permit = permit }, level);
                break;
            case FenceStep.Prove(var by):
                var proof = new Proof(_order.Attempt.Boot, ProofKind.Device, by, _order.DenialIndex);
                Context.Parent.Tell(new FenceProven(proof, _readAt));
                break;
            case FenceStep.Distrust(var finding):
                Context.ActorSelection($"/user/{ActorNames.Gateway}").Tell(new Submit(finding) { By = _node.Self.Value }, Self);
                break;
            case FenceStep.Report(var text, var needsOperator):
                Context.Parent.Tell(new FenceProgress(Target, text, needsOperator));
                break;
            case FenceStep.Record(var text, var isExhausted):
                _events.Tell(new RecordEvent(
                    isExhausted ? EventKinds.FenceExhausted : EventKinds.FenceFailed, Target.Value, text, _epoch)
                { IsAlertedByCrm = isExhausted && _order.EndsByTime });
                break;
            default:
                throw new InvariantViolation($"{step.GetType().Name} is no known step of a fence");
        }
    }

    /// <summary>
    /// Orders another member to switch or read a level's devices. <paramref name="against"/> lists devices of other
    /// levels to read as a cross-check.
    /// </summary>
    private void Order(int level, bool isReading, params ImmutableList<string> against)
    {
        var devices = _relays[level - _levels.Count].Devices;
        Send(new FenceRelay((_relayed?.Number ?? 0) + 1, Target, [.. devices, .. against.Except(devices)], isReading, 0), level);
    }

    private IEnumerable<string> NamesOf(int level) =>
        level < _levels.Count ? _levels[level].Select(d => d.Name) : _relays[level - _levels.Count].Devices;

    private void Send(FenceRelay order, int level)
    {
        (_relayed, _relayLevel) = (order, level);
        var member = _relays[level - _levels.Count].By;
        _ordered.Add(member);
        RelayOn(member).Tell(order);
        Timers.StartSingleTimer(
            "relay", new RelayLate(order.Number), FenceRelays.Timeout(order.IsReading, order.Permit));
    }

    private ActorSelection RelayOn(NodeName member) => Context.ActorSelection(_node.PathOn(member, ActorNames.FenceRelay));

    private void OnRelayed(FenceRelayReply m)
    {
        if (_relayed is not { } order || m.Number != order.Number)
            return;
        var turn = _operation.Relayed(_relayLevel, order.IsReading, m.Permit, m.Readings, CurrentView(), _permission.Until);
        if (turn.Steps is not [FenceStep.Permit])
        {
            Timers.Cancel("relay");
            // Ignore any later reply to this order.
            _relayed = order with { Number = order.Number + 1 };
        }

        Do(turn);
    }

    /// <summary>The trusted devices that can prove another node off.</summary>
    private IEnumerable<LevelDevice> UsesOf(NodeName node) => _fencing.Levels.GetValueOrDefault(node, []).SelectMany(
        (level, i) => _fencing.AreProof(node, level, _permission.Distrusted) && FenceDevices.ReadsPower(level)
            ? LevelDevice.Of(node, i, level)
            : []);

    private bool IsReadAlong(int level, LevelDevice other) => LivenessPoll.IsReadAlong(
        Fence, other.Node, _fencing.Owners.WasSilent(Target, _levels[level], other.Node, other.Device));

    private void OnRead(LevelRead m)
    {
        var evidence = m.Round.About(Target, m.Level);
        var othersOff = evidence.OthersOff(m.Level, m.Round.Readings);
        Do(_operation.WasRead(m.Level, evidence, othersOff, CurrentView(m.Round.Devices)));
    }

    private void OnAnswer(ActorIdentity answer)
    {
        // For an unreachable node, the local Akka.NET replies with a null subject.
        if (answer.Subject is not null && answer.MessageId is string question && question.Split(' ') is [var round, var node])
            Do(_operation.Answered(new NodeName(node), int.Parse(round, CultureInfo.InvariantCulture)));
    }

    private static string Question(NodeName node, int round) => FormattableString.Invariant($"{round} {node}");

    internal static FenceReading ToReading(FenceOutcome outcome, bool readsMachine) =>
        FenceReading.OfSwitch(outcome.IsVerified, outcome.IsProof, outcome.IsOn, readsMachine, outcome.Detail);
}
