using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing;

namespace AkkaHa.Cluster.Fencing;

/// <summary>The power reading of a host that is presumed off.</summary>
/// <param name="Node">The host.</param>
/// <param name="AsOf">The newest committed entry when the reading began.</param>
/// <param name="OnBy">The evidence that it is on; null if there is none.</param>
internal sealed record OffHostRead(NodeName Node, long AsOf, string? OnBy) : INoSerializationVerificationNeeded;

/// <summary>
/// Executes <see cref="PowerReturn"/>: reads the power of a host that is presumed off, and notifies its parent. The
/// host and all relevant devices are queried in parallel.
/// </summary>
internal sealed class PowerReturnActor : TimedActor
{
    private sealed record DeviceRead(IFenceDevice Device, FenceReading Reading) : INoSerializationVerificationNeeded;

    private sealed record HostProbed(HostReply Reply) : INoSerializationVerificationNeeded;

    private readonly FenceDevices _fencing;
    private readonly NodeName _host;
    private readonly long _asOf;
    private readonly ImmutableList<IFenceDevice> _devices;
    private PowerReturn _power;

    public PowerReturnActor(FenceDevices fencing, NodeRecord host, ClusterState committed)
    {
        _fencing = fencing;
        _host = host.Name;
        _asOf = committed.AppliedIndex;
        _devices =
        [
            .. fencing.PowerLevels(_host, committed).SelectMany(level => level).Distinct()
                .Where(d => PowerReturn.IsMeaningful(host.Proof!, d.Name, d.ReadsMachine)),
        ];
        _power = new PowerReturn(_devices.Count + 1);
        Receive<DeviceRead>(m => Update(_power.WithReading(m.Device.Name, m.Device.ReadsMachine, m.Reading)));
        var hasOwnBmc = _devices.Exists(d => fencing.Owners.IsOwnBmc(_host, d));
        Receive<HostProbed>(m => Update(_power.WithProbe(_host, m.Reply, hasOwnBmc)));
        Receive<ReceiveTimeout>(_ => End());
    }

    protected override void PreStart()
    {
        Context.SetReceiveTimeout(PowerReturn.ReadTimeout);
        _fencing.Power.ProbeAsync(_host, HostAnswers.ProbeTimeout, Stopped)
            .PipeTo(Self, Self, reply => new HostProbed(reply), _ => new HostProbed(HostReply.Silent));
        foreach (var device in _devices)
            PowerReader.PollAsync(_host, device, Stopped).PipeTo(
                Self,
                Self,
                reading => new DeviceRead(device, reading),
                error => new DeviceRead(device, FenceReading.Unknown(error.Message)));
    }

    private void Update(PowerReturn power)
    {
        _power = power;
        if (power.IsSettled)
            End();
    }

    private void End()
    {
        Context.Parent.Tell(new OffHostRead(_host, _asOf, _power.OnBy));
        Context.Stop(Self);
    }
}
