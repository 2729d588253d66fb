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
internal sealed record ConfirmationChecked(ConfirmOff Request, IActorRef Asker, string? Objection);

/// <summary>Reads a node's power before a manual confirmation is accepted, because operators confuse hosts.</summary>
internal sealed class ConfirmationCheckActor : TimedActor
{
    private readonly FenceDevices _fencing;
    private readonly ConfirmOff _request;
    private readonly IActorRef _asker;
    private readonly ImmutableList<IFenceDevice> _devices;
    private ImmutableList<FenceReading> _readings = [];

    public ConfirmationCheckActor(FenceDevices fencing, ConfirmOff request, IActorRef asker, ImmutableList<IFenceDevice> devices)
    {
        _fencing = fencing;
        _request = request;
        _asker = asker;
        _devices = devices;
        Receive<FenceReading>(reading =>
        {
            _readings = _readings.Add(reading);
            var evidence = new PowerEvidence(request.Node, _readings);
            if (evidence.SettlesClaim(expected: _devices.Count + 1))
                End(evidence.SignOfPower);
        });
        Receive<Status.Failure>(_ => Self.Tell(FenceReading.Unknown("")));
        Receive<ReceiveTimeout>(_ => End(null));
    }

    protected override void PreStart()
    {
        Context.SetReceiveTimeout(Confirmation.DeviceTimeout);
        _fencing.Power.CheckHostAsync(_request.Node, Stopped).PipeTo(Self);
        foreach (var device in _devices)
            PowerReader.ReadAsync(_request.Node, device, Stopped).PipeTo(Self, Self);
    }

    private void End(string? objection)
    {
        Context.Parent.Tell(new ConfirmationChecked(_request, _asker, objection));
        Context.Stop(Self);
    }
}
