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
    private sealed record PollEnded(int Number);

    private sealed record HostProbed(int Number, NodeName Node, bool Answers);

    private readonly Dictionary<int, (Read Read, ImmutableSortedSet<NodeName> Alive)> _polls = [];

    // The unreachable nodes, and since when. After a clean shutdown a host has power for a while without its daemon.
    private ImmutableSortedDictionary<NodeName, TimeSpan> _away = ImmutableSortedDictionary<NodeName, TimeSpan>.Empty;
    private ImmutableSortedSet<(NodeName Node, string Device)> _distrusted = [];
    private ImmutableSortedSet<NodeName> _mayBeOn = [];
    private DeviceReadings _readings = new([]);
    private int _lastPoll;

    private void ReceiveCrossChecks()
    {
        Receive<MembershipView>(OnMembership);
        Receive<ActorIdentity>(OnAlive);
        Receive<HostProbed>(m =>
        {
            if (m.Answers && _polls.TryGetValue(m.Number, out var poll))
                _polls[m.Number] = poll with { Alive = poll.Alive.Add(m.Node) };
        });
        Receive<PollEnded>(m =>
        {
            if (_polls.Remove(m.Number, out var poll))
                Report(poll.Read, poll.Alive);
        });
        Receive<ReplicaStatus>(m =>
        {
            _distrusted = DistrustedDevices.Of(m.Committed);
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
        var number = ++_lastPoll;
        _polls[number] = (m, [_node.Self]);
        var others = _node.Nodes.Keys.Where(n => n != _node.Self && m.Checked.Uses.Exists(u => u.Node == n)).ToList();
        foreach (var node in others)
            Context.ActorSelection(_node.PathOn(node, ActorNames.Membership)).Tell(new Identify(Question(number, node)));
        foreach (var node in others.Where(_away.ContainsKey))
        {
            var isOwnBmcOff = _fencing.Power.IsOwnBmcOff(node, m.Readings);
            _fencing.Power.ProbeAsync(node, LivenessPoll.Timeout, Stopped).PipeTo(
                Self,
                Self,
                reply => new HostProbed(number, node, HostAnswers.IsOn(node, reply, isOwnBmcOff)),
                _ => new HostProbed(number, node, Answers: false));
        }

        if (others.Count == 0)
            Self.Tell(new PollEnded(number));
        else
            Timers.StartSingleTimer(new PollEnded(number), new PollEnded(number), LivenessPoll.Timeout);
    }

    private void OnAlive(ActorIdentity answer)
    {
        // For an unreachable node, the local Akka.NET replies with a null subject.
        if (answer.Subject is null)
            return;
        foreach (var (number, (read, alive)) in _polls.ToList())
        {
            if (_node.Nodes.Keys.Where(n => Question(number, n).Equals(answer.MessageId)).ToList() is not [var node])
                continue;
            var now = alive.Add(node);
            _polls[number] = (read, now);
            if (read.Checked.Uses.TrueForAll(u => now.Contains(u.Node)))
                Self.Tell(new PollEnded(number));
        }
    }

    private static string Question(int number, NodeName node) => FormattableString.Invariant($"{number} {node}");

    private static DeviceReading Reading(DevicePower read) =>
        new(new DeviceUse(read.Use.Node, read.Use.Device.Name), read.Use.Device.ProvesOff, read.Reading.IsOff)
        {
            IsOn = read.Reading.IsOn,
            IsReservation = read.Use.Device.IsReservation,
        };

    private void CrossCheck(Read m, ImmutableSortedSet<NodeName> alive)
    {
        var readings = m.Readings.ConvertAll(Reading);
        var mayBeOn = _mayBeOn.Union(alive);
        var longAway = new AwayReadings(_away
            .Where(a => DeviceReadings.Cover(Now - a.Value, mayBeOn.Contains(a.Key), ProvingDevices(a.Key), readings))
            .ToImmutableSortedDictionary(a => a.Key, a => ReadingsOf(m, a.Key)));
        (_readings, var wrong) = _readings.Add(readings, alive);
        foreach (var (use, _) in m.Checked.Uses.Zip(readings).Where(r => r.Second.IsConfirmed(alive)))
            _fencing.Owners.NoteOn(use.Node, use.Device, longAway);
        // A device that identifies another machine stays distrusted, whatever it reads.
        ImmutableList<DeviceReading> own =
        [
            .. m.Checked.Uses.Zip(readings)
                .Where(r => _fencing.Owners.Mismatch(r.First.Node, r.First.Device) is null).Select(r => r.Second),
        ];
        foreach (var finding in wrong.Concat(DistrustedDevices.TrustedAgain(_distrusted, own, alive, m.Checked.IsNodeNamed)))
            Submit(finding);
    }

    private IEnumerable<DeviceUse> ProvingDevices(NodeName node) =>
        _fencing.Levels.GetValueOrDefault(node, []).SelectMany(l => l)
            .Where(d => d.ProvesOff).Select(d => new DeviceUse(node, d.Name));

    private static ImmutableSortedDictionary<string, PowerState> ReadingsOf(Read m, NodeName node) =>
        m.Readings.Where(r => r.Use.Node == node && r.Use.Device.ProvesOff).DistinctBy(r => r.Use.Device.Name)
            .ToImmutableSortedDictionary(r => r.Use.Device.Name, r => r.State);

    private void Submit(JudgeDevice finding) =>
        Context.ActorSelection($"/user/{ActorNames.Gateway}").Tell(new Submit(finding) { By = _node.Self.Value }, Self);
}
