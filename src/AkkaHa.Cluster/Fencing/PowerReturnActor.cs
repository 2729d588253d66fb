using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing;

namespace AkkaHa.Cluster.Fencing;

/// <summary>The fence devices of a host that is taken for off were read.</summary>
/// <param name="Node">The host.</param>
/// <param name="AsOf">The newest committed entry when the reading began.</param>
/// <param name="OnBy">The device that reads it on; null where none does.</param>
internal sealed record OffHostRead(NodeName Node, long AsOf, string? OnBy) : INoSerializationVerificationNeeded;

/// <summary>Reads the power of one host that is taken for off, as <see cref="PowerReturn"/> says, and tells its parent.</summary>
internal sealed class PowerReturnActor : ReceiveActor
{
    private sealed record DeviceRead(IFenceDevice Device, PowerReading Reading) : INoSerializationVerificationNeeded;

    private readonly NodeName _host;
    private readonly long _asOf;
    private readonly ImmutableList<IFenceDevice> _devices;
    private readonly CancellationTokenSource _stopped = new();
    private PowerReturn _power;

    /// <summary>Asks all devices that can tell at once.</summary>
    public PowerReturnActor(NodeContext node, NodeRecord host, ClusterState committed)
    {
        _host = host.Name;
        _asOf = committed.AppliedIndex;
        _devices = [.. node.ProvingLevels(_host, committed).SelectMany(level => level).Distinct().Where(d => PowerReturn.Tells(host.Proof!, d.Name, d.ReadsMachine))];
        _power = new PowerReturn(_devices.Count);
        Receive<DeviceRead>(m =>
        {
            _power = _power.Hear(m.Device.Name, m.Device.ReadsMachine, FenceActor.Word(m.Reading));
            if (_power.IsSettled)
                End();
        });
        Receive<ReceiveTimeout>(_ => End());
    }

    /// <inheritdoc />
    protected override void PreStart()
    {
        Context.SetReceiveTimeout(PowerReturn.Patience);
        foreach (var device in _devices)
            device.StatusAsync(_host, _stopped.Token).PipeTo(Self, Self, reading => new DeviceRead(device, reading), error => new DeviceRead(device, PowerReading.Unknown(error.Message)));
        if (_power.IsSettled)
            End();
    }

    /// <inheritdoc />
    protected override void PostStop()
    {
        _stopped.Cancel();
        _stopped.Dispose();
    }

    private void End()
    {
        Context.Parent.Tell(new OffHostRead(_host, _asOf, _power.OnBy));
        Context.Stop(Self);
    }
}
