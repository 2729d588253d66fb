using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Leases;
using AkkaHa.Devices.Fencing;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Fencing;

/// <summary>What a node's fence devices and its host say to an operator's word that it is off.</summary>
/// <param name="Word">The word.</param>
/// <param name="Asker">Who gave it.</param>
/// <param name="Objection">What shows that it is on; null where nothing does.</param>
internal sealed record WordHeard(ConfirmOff Word, IActorRef Asker, string? Objection);

/// <summary>Reads a node's power before an operator's word is taken: people confuse machines.</summary>
internal sealed class PowerQuestion : ReceiveActor
{
    private readonly NodeContext _node;
    private readonly ConfirmOff _word;
    private readonly IActorRef _asker;
    private readonly ImmutableList<IFenceDevice> _devices;
    private readonly CancellationTokenSource _stopped = new();
    private ImmutableList<(bool IsOn, string Words)> _answers = [];

    /// <summary>Asks the host and all of the devices at once.</summary>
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
