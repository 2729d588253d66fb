using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Protocol.Fencing;

namespace AkkaHa.Cluster.Fencing;

/// <summary>Operates fence devices on behalf of a CRM that cannot reach them from its own node.</summary>
internal sealed class FenceRelayActor : ReceiveActor
{
    private readonly LocalNode _node;
    private readonly FenceDevices _fencing;
    private readonly LeaseSettings _settings;
    private readonly ILeaseGuard _guard;
    private readonly SortedDictionary<NodeName, CancellationTokenSource> _inProgress = [];
    private RelayPermits _permits = new();

    public FenceRelayActor(LocalNode node, FenceDevices fencing, LeaseSettings settings, ILeaseGuard guard)
    {
        (_node, _fencing, _settings, _guard) = (node, fencing, settings, guard);
        Receive<FenceRelay>(order => Withdraw(order.Node), order => order.Withdraws);
        Receive<FenceRelay>(OnOrder);
    }

    protected override void PostStop()
    {
        foreach (var node in _inProgress.Keys.ToList())
            Withdraw(node);
    }

    private void Withdraw(NodeName node)
    {
        if (!_inProgress.Remove(node, out var work))
            return;
        work.Cancel();
        work.Dispose();
    }

    private void OnOrder(FenceRelay order)
    {
        (_permits, var again) = _permits.Take(order.IsReading, order.Permit, Context.System.Scheduler.MonotonicClock);
        if (again is { } permit)
        {
            Sender.Tell(new FenceRelayReply(order.Number, permit, []));
            return;
        }

        // The ordering CRM has already checked which devices the log distrusts.
        ImmutableList<IFenceDevice> known = [.. _fencing.ProvingLevels(order.Node, ClusterState.Empty).SelectMany(level => level)];
        var hasMajority = _settings.IsJustRenewed(_guard.Until - _node.BootTime());
        var refusal = RelayPermits.Refusal(
            _node.Self, order.Node, order.IsReading, hasMajority, order.Devices, [.. known.Select(d => d.Name)]);
        if (refusal is not null)
        {
            Sender.Tell(Failure(order, refusal));
            return;
        }

        ImmutableList<IFenceDevice> devices = [.. order.Devices.Select(name => known.First(d => d.Name == name))];
        if (!_inProgress.TryGetValue(order.Node, out var work))
            _inProgress[order.Node] = work = new CancellationTokenSource();
        var withdrawn = work.Token;
        var readings = order.IsReading
            ? ReadAsync(order.Node, devices, withdrawn)
            : Task.WhenAll(devices.Select(async d =>
                FenceActor.ToReading(await d.OffAsync(order.Node, withdrawn).ConfigureAwait(false), d.ReadsMachine)));
        readings.PipeTo(
            Sender, Self, results => new FenceRelayReply(order.Number, 0, [.. results]),
            cause => Failure(order, cause.Message));
    }

    private async Task<FenceReading[]> ReadAsync(
        NodeName target, ImmutableList<IFenceDevice> devices, CancellationToken stop)
    {
        var round = await _fencing.Power.ReadWithHostAsync(target, [.. LevelDevice.Of(target, 0, devices)], stop)
            .ConfigureAwait(false);
        return [.. round.Devices.Select(device => device.Reading), round.Host!];
    }

    private static FenceRelayReply Failure(FenceRelay order, string reason) =>
        new(order.Number, 0, [FenceReading.Unknown(reason)]);
}
