using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster.Membership;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Fencing;

/// <content>
/// Cross-checks device readings against the nodes whose daemon or host responds. The liveness poll follows the reading,
/// because a node that responded earlier may have lost power since.
/// </content>
internal sealed partial class FenceTestActor
{
    private sealed record CallEnds(int Number);

    private sealed record HostAsked(int Number, NodeName Node, bool Answers);

    private readonly Dictionary<int, (Read Read, ImmutableSortedSet<NodeName> Alive)> _calls = [];

    // The unreachable nodes, and since when. After a clean shutdown a host has power for a while without its daemon.
    private ImmutableSortedDictionary<NodeName, TimeSpan> _away = ImmutableSortedDictionary<NodeName, TimeSpan>.Empty;
    private ImmutableSortedSet<(NodeName Node, string Device)> _doubted = [];
    private ImmutableSortedSet<NodeName> _mayBeOn = [];
    private DeviceReadings _readings = new([]);
    private int _call;

    private TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    private void ReceiveDoubts()
    {
        Receive<MembershipView>(OnMembership);
        Receive<ActorIdentity>(OnAlive);
        Receive<HostAsked>(m =>
        {
            if (m.Answers && _calls.TryGetValue(m.Number, out var call))
                _calls[m.Number] = call with { Alive = call.Alive.Add(m.Node) };
        });
        Receive<CallEnds>(m =>
        {
            if (_calls.Remove(m.Number, out var call))
                Report(call.Read, call.Alive);
        });
        Receive<ReplicaStatus>(m =>
        {
            _doubted = DeviceDoubts.Of(m.Committed);
            _mayBeOn = DeviceReadings.MayBeOn(m.Committed);
        });
        // Several nodes submit the same finding, and the log accepts it only once.
        Receive<CommandAccepted>(_ => { });
        Receive<CommandRefused>(_ => { });
    }

    private void OnMembership(MembershipView view)
    {
        var away = _node.Nodes.Keys.Where(n => n != _node.Self && !view.Reachable.Contains(n)).ToList();
        if (TestedDevices.AfterLoss(_away.Keys, away) is { } soon)
            Timers.StartSingleTimer("again", TestAll.Instance, soon);
        _away = away.ToImmutableSortedDictionary(n => n, n => _away.GetValueOrDefault(n, Now));
    }

    private void OnRead(Read m)
    {
        var number = ++_call;
        _calls[number] = (m, [_node.Self]);
        var others = _node.Nodes.Keys.Where(n => n != _node.Self && m.Checked.Uses.Exists(u => u.Node == n)).ToList();
        foreach (var node in others)
            Context.ActorSelection(_node.PathOn(node, ActorNames.Membership)).Tell(new Identify(Question(number, node)));
        foreach (var node in others.Where(_away.ContainsKey))
        {
            var outranksReset = IsOffByOwnBmc(m, node);
            _node.ProbeHostAsync(node, FencePursuit.CallPatience, _stopped.Token).PipeTo(
                Self,
                Self,
                reply => new HostAsked(
                    number, node, HostReading.Word(node, reply).IsOn && !(reply == HostReply.Reset && outranksReset)),
                _ => new HostAsked(number, node, Answers: false));
        }

        if (others.Count == 0)
            Self.Tell(new CallEnds(number));
        else
            Timers.StartSingleTimer(new CallEnds(number), new CallEnds(number), FencePursuit.CallPatience);
    }

    private bool IsOffByOwnBmc(Read m, NodeName node) => m.Checked.Uses.Zip(m.Readings).Any(r =>
        r.First.Node == node && r.Second.State == PowerState.Off && _node.PowerOwners.IsOwnBmc(node, r.First.Device));

    private void OnAlive(ActorIdentity answer)
    {
        // For an unreachable node, the local Akka.NET replies with a null subject.
        if (answer.Subject is null)
            return;
        foreach (var (number, (read, alive)) in _calls.ToList())
        {
            if (_node.Nodes.Keys.Where(n => Question(number, n).Equals(answer.MessageId)).ToList() is not [var node])
                continue;
            var now = alive.Add(node);
            _calls[number] = (read, now);
            if (read.Checked.Uses.TrueForAll(u => now.Contains(u.Node)))
                Self.Tell(new CallEnds(number));
        }
    }

    private static string Question(int number, NodeName node) => FormattableString.Invariant($"{number} {node}");

    private static DeviceReading Reading(Use use, PowerReading reading) =>
        new(new DeviceUse(use.Node, use.Device.Name), use.Device.ProvesOff, reading.State == PowerState.Off)
        {
            IsOn = reading.State == PowerState.On,
        };

    private void Judge(Read m, ImmutableSortedSet<NodeName> alive)
    {
        ImmutableList<DeviceReading> readings = [.. m.Checked.Uses.Zip(m.Readings, Reading)];
        var mayBeOn = _mayBeOn.Union(alive);
        var longAway = new AwayReadings(_away
            .Where(a => DeviceReadings.Cover(Now - a.Value, mayBeOn.Contains(a.Key), ProvingDevices(a.Key), readings))
            .ToImmutableSortedDictionary(a => a.Key, a => ReadingsOf(m, a.Key)));
        (_readings, var wrong) = _readings.Hear(readings, alive);
        foreach (var (use, _) in m.Checked.Uses.Zip(readings).Where(r => r.Second.IsConfirmed(alive)))
            _node.PowerOwners.NoteOn(use.Node, use.Device, longAway);
        // A device that identifies another machine stays distrusted, whatever it reads.
        ImmutableList<DeviceReading> own =
        [
            .. m.Checked.Uses.Zip(readings)
                .Where(r => _node.PowerOwners.Mismatch(r.First.Node, r.First.Device) is null).Select(r => r.Second),
        ];
        foreach (var finding in wrong.Concat(DeviceDoubts.Ended(_doubted, own, alive, m.Checked.IsNodeNamed)))
            Submit(finding);
    }

    private IEnumerable<DeviceUse> ProvingDevices(NodeName node) =>
        _node.FenceLevels.GetValueOrDefault(node, []).SelectMany(l => l)
            .Where(d => d.ProvesOff).Select(d => new DeviceUse(node, d.Name));

    private static ImmutableSortedDictionary<string, PowerState> ReadingsOf(Read m, NodeName node) =>
        m.Checked.Uses.Zip(m.Readings).Where(r => r.First.Node == node && r.First.Device.ProvesOff)
            .DistinctBy(r => r.First.Device.Name)
            .ToImmutableSortedDictionary(r => r.First.Device.Name, r => r.Second.State);

    private void Submit(JudgeDevice finding) =>
        Context.ActorSelection($"/user/{ActorNames.Gateway}").Tell(new Submit(finding) { By = _node.Self.Value }, Self);
}
