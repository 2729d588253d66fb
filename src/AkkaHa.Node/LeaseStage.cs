using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Host;

namespace AkkaHa.Node;

/// <summary>
/// The stage that ties a host's guests to its lease, in the daemon and in the simulation. It is given the devices that
/// differ between them. A host without a watchdog has neither feeder.
/// </summary>
internal sealed record LeaseStage(
    HostSystem Host, ILeaseFile Lease, IFreezeStore FreezeStore, StorageHeartbeat Heartbeat, IDeadlineFeeder? Feeder,
    IHoldFeeder? HoldFeeder)
{
    /// <inheritdoc cref="FreezeKeeper.FeederWritesFirst" />
    public bool FeederWritesFirst { get; init; }

    /// <inheritdoc cref="FreezeKeeper.FeederSpares" />
    public bool FeederSpares { get; init; }

    /// <summary>Starts to enforce the lease that an earlier daemon of this boot has left.</summary>
    public LeaseGuard Guard(IVmHost vmHost, FreezeSettings freeze, LeaseTerms terms, Action<string> warn) => new(
        freeze.Boot, terms, vmHost, Lease, Feeder, Host.BootTime, Host.Time, warn,
        new FreezeKeeper(freeze, FreezeStore, Heartbeat, Host.BootTime)
        {
            Feeder = HoldFeeder,
            FeederWritesFirst = FeederWritesFirst,
            FeederSpares = FeederSpares,
        });

    /// <summary>Starts the heartbeat that lets guests outlive the lease.</summary>
    public ITimer Beat(IVmHost vmHost, LeaseGuard guard)
    {
        var frozen = new FrozenGuests(guard.Freeze!, guard, vmHost, Host.BootTime);
        var timer = Host.Time.CreateTimer(_ => _ = frozen.TickAsync(), null, TimeSpan.Zero, FreezeKeeper.Interval);
        Heartbeat.OnNewDenial = () => timer.Change(TimeSpan.Zero, FreezeKeeper.Interval);
        return timer;
    }
}
