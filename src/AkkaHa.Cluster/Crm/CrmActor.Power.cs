using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.Membership;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <content>What operators do to the power of nodes: their word that one is off, and orders to switch one.</content>
public sealed partial class CrmActor
{
    private sealed record HostProbed(NodeName Node, long AsOf, bool Answers);

    private readonly HashSet<NodeName> _probing = [];
    private readonly SortedDictionary<NodeName, (Confirmation Confirmation, IActorRef Asker)> _confirmations = [];
    private AwaitedPower _awaited = new();

    private void ReceivePower()
    {
        Receive<PowerLossFound>(m =>
        {
            var node = m.Reading.Member.Node;
            See(AwaitedPower.Found(_seen, _leadership?.Committed ?? ClusterState.Empty, node, m.Devices, m.Reading.AskedAt, _node.Hears(node)));
        });
        Receive<OffHostRead>(m => See(_seen.WithOffHost(m.Node, m.AsOf, m.OnBy, Now)));
        Receive<HostProbed>(m =>
        {
            _probing.Remove(m.Node);
            See(_seen.WithProbed(m.Node, m.AsOf, m.Answers, Now));
        });
        Receive<ConfirmOff>(OnConfirmOff);
        Receive<WordHeard>(m =>
        {
            if (m.Objection is { } objection)
                m.Asker.Tell(new CommandRefused(Confirmation.Contradicted(m.Word.Node, objection)));
            else
                Believe(m.Word, m.Asker);
        });
        Receive<BoundAnswer>(OnConfirmationAnswer);
        Receive<PowerEnded>(m => See(_seen.WithSwitched(m.Result)));
    }

    private void ReadPowerOfAwaited()
    {
        if (!HasAuthority || _node.Witness is null)
            return;
        var now = Now;
        (_awaited, var due) = _awaited.Look(_leadership!.Committed, _seen, _node.Hears, name => !Context.Child($"power-of-{name}").IsNobody(), now);
        foreach (var name in due)
        {
            var (node, reading) = (_node, new ResolverStep.ReadPower(new Peer(name, 0), now));
            var (times, pause) = AwaitedPower.Readings(_leadership.Committed.Nodes[name], _seen);
            Context.ActorOf(Props.Create(() => new PowerLossActor(node, reading, times, pause, asksHost: true)), $"power-of-{name}");
        }
    }

    private void ReadOffHosts(ClusterState committed, IEnumerable<NodeRecord> hosts)
    {
        var node = _node;
        foreach (var host in hosts.Where(h => Context.Child($"return-of-{h.Name}").IsNobody()))
            Context.ActorOf(Props.Create(() => new PowerReturnActor(node, host, committed)), $"return-of-{host.Name}");
    }

    private void Probe(IEnumerable<NodeName> hosts, long asOf)
    {
        foreach (var host in hosts.Where(_probing.Add))
        {
            _node.AskHostAndBmcAsync(host, _leadership?.Committed ?? ClusterState.Empty, CancellationToken.None)
                .PipeTo(Self, Self, word => new HostProbed(host, asOf, word.IsOn), _ => new HostProbed(host, asOf, Answers: false));
        }
    }

    // A proof is as good as a reading: the guests that waited for it do not wait for a dead controller once more.
    private Observations ProvenOff(NodeName node) => _seen.WithOffHost(node, _leadership?.Committed.AppliedIndex ?? -1, onBy: null, Now);

    private ImmutableList<IFenceDevice> DevicesOf(NodeName node) => [.. _node.FenceLevels.GetValueOrDefault(node, []).SelectMany(level => level).Distinct()];

    private void WithdrawOrders(NodeName node) => DevicesOf(node).ForEach(device => _ = device.WithdrawAsync(node));

    private void OnConfirmOff(ConfirmOff word)
    {
        var devices = DevicesOf(word.Node);
        var (node, asker) = (_node, Sender);
        var isChecked = HasAuthority
            && Confirmation.IsHeldAgainstDevices(_leadership!.Committed, word.Node, word.Boot, word.IsForced);
        if (isChecked || (!word.IsForced && LossBy(word) is not null))
            Context.ActorOf(Props.Create(() => new PowerQuestion(node, word, asker, devices)));
        else
            Believe(word, asker);
    }

    private LoseNode? LossBy(ConfirmOff word) => HasAuthority
        ? LostNodes.ByWord(_leadership!.Projected, new Boot(word.Node, word.Boot), Seen(), _node.Manager)
        : null;

    private void Believe(ConfirmOff word, IActorRef asker)
    {
        if (!HasAuthority || _leadership!.Committed.Configuration is not { } configuration)
        {
            asker.Tell(NoCrm);
            return;
        }

        if (LossBy(word) is { } loss && Offer([loss]) is not null)
        {
            // Voters answer only about a denial that they know as committed, which the next heartbeat tells them.
            Timers.StartSingleTimer(word, new Step(() => Believe(word, asker)), _node.Log.HeartbeatInterval * 1.5);
            return;
        }

        var state = _leadership.Committed;
        if (Confirmation.Refusal(state, word.Node, word.Boot) is { } refusal)
        {
            asker.Tell(new CommandRefused(refusal) { IsInputWrong = true });
            return;
        }

        if (Confirmation.IsNeedless(state, word.Node))
        {
            asker.Tell(new CommandAccepted(state.AppliedIndex));
            return;
        }

        Refuse(word.Node, Confirmation.IsRepeated);
        var confirmation = Confirmation.Of(state, word.Node, word.By, _leadership.Leader.Epoch, Now) with { IsForced = word.IsForced };
        _confirmations[word.Node] = (confirmation, asker);
        foreach (var voter in configuration.Voters.Keys.Where(_node.Nodes.ContainsKey))
            Context.ActorSelection(_node.PathOn(voter, ActorNames.Grants)).Tell(confirmation.Question);
    }

    private void OnConfirmationAnswer(BoundAnswer answer)
    {
        if (!_confirmations.TryGetValue(answer.Question.Boot.Node, out var open))
            return;
        var confirmation = open.Confirmation.Hear(answer);
        _confirmations[answer.Question.Boot.Node] = open with { Confirmation = confirmation };
        if (confirmation.IsBelieved)
        {
            _confirmations.Remove(answer.Question.Boot.Node);
            _seen = ProvenOff(answer.Question.Boot.Node);
            if (HasAuthority)
                Offer([confirmation.Command], open.Asker, confirmation.By);
            else
                open.Asker.Tell(NoCrm);
        }
        else if (confirmation.IsSettled)
        {
            Refuse(answer.Question.Boot.Node, confirmation.Doubt);
        }
    }

    private void RefuseLateConfirmations()
    {
        foreach (var (node, open) in _confirmations.Where(c => c.Value.Confirmation.IsLate(Now)).ToList())
            Refuse(node, open.Confirmation.Doubt);
    }

    private void Refuse(NodeName node, string reason)
    {
        if (_confirmations.Remove(node, out var open))
            open.Asker.Tell(new CommandRefused(reason));
    }

    private void ForgetPower()
    {
        foreach (var node in _confirmations.Keys.ToList())
            Refuse(node, "the CRM was deposed before it could commit the operator's word; give it again");
    }
}
