using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Leases;
using AkkaHa.Devices.Fencing;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Fencing;

/// <summary>
/// The result of checking an operator's confirmation against the node's fence devices and host. <c>Objection</c> is the
/// evidence that the node is on; null if there is none.
/// </summary>
internal sealed record WordHeard(ConfirmOff Word, IActorRef Asker, string? Objection);

/// <summary>Reads a node's power before a manual confirmation is accepted, because operators confuse hosts.</summary>
internal sealed class PowerQuestion : ReceiveActor
{
    private readonly NodeContext _node;
    private readonly ConfirmOff _word;
    private readonly IActorRef _asker;
    private readonly ImmutableList<IFenceDevice> _devices;
    private readonly CancellationTokenSource _stopped = new();
    private ImmutableList<(bool IsOn, string Words)> _answers = [];

    public PowerQuestion(NodeContext node, ConfirmOff word, IActorRef asker, ImmutableList<IFenceDevice> devices)
    {
        _node = node;
        _word = word;
        _asker = asker;
        _devices = devices;
        Receive<DeviceWord>(said =>
        {
            _answers = _answers.Add((said.IsOn, said.Detail));
            if (Confirmation.Hold(_answers, _devices.Count + 1) is (true, var objection))
                End(objection);
        });
        Receive<Status.Failure>(_ => Self.Tell(new DeviceWord(IsOff: false, IsOn: false, "")));
        Receive<ReceiveTimeout>(_ => End(null));
    }

    /// <inheritdoc />
    protected override void PreStart()
    {
        Context.SetReceiveTimeout(Confirmation.DevicePatience);
        _node.CheckHostAsync(_word.Node, _stopped.Token).PipeTo(Self);
        foreach (var device in _devices)
            device.StatusAsync(_word.Node, _stopped.Token).PipeTo(Self, Self, FenceActor.Word);
    }

    /// <inheritdoc />
    protected override void PostStop()
    {
        _stopped.Cancel();
        _stopped.Dispose();
    }

    private void End(string? objection)
    {
        Context.Parent.Tell(new WordHeard(_word, _asker, objection));
        Context.Stop(Self);
    }
}
