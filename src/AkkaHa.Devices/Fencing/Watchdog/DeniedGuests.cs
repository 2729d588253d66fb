using AkkaHa.Core.Leases;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage.Heartbeats;

namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>
/// Kills the VMs of a denied node in place of a daemon that is down. The watchdog ends them only after the last
/// extension and its timeout. By then a storage may have fenced them, and their new copies have their IP addresses.
/// </summary>
/// <param name="settings">The feeder.</param>
/// <param name="daemonHeardAt">When the daemon last sent a message, on CLOCK_BOOTTIME.</param>
/// <param name="time">The clock.</param>
/// <param name="log">The feeder's log.</param>
internal sealed class DeniedGuests(
    FeederSettings settings, Func<TimeSpan?> daemonHeardAt, TimeProvider time, Action<string> log)
{
    // A running daemon without a lease reports with every heartbeat, and kills with an alert.
    private static readonly TimeSpan DaemonSilence = 3 * AreaHistory.Interval;

    private readonly FreezeFile _freeze = new(settings.RunDirectory);
    private readonly LeaseFile _lease = new(settings.RunDirectory);
    private readonly Dictionary<string, AreaChannel> _channels = [];
    private long _killedAtTicks;

    /// <summary>
    /// Whether the daemon has been silent since a kill. The reset, which brings it back, must then still happen.
    /// </summary>
    public bool AwaitsDaemon => daemonHeardAt()?.Ticks < Volatile.Read(ref _killedAtTicks);

    /// <summary>Called about once a second.</summary>
    public void Tick()
    {
        if (Unattended() is not { State.Permit: { } permit } saved)
            return;
        KillIfDenied(saved.State);
        foreach (var location in saved.Directories)
        {
            if (!_channels.TryGetValue(location, out var channel))
                _channels[location] = channel = new(HeartbeatLocation.Open(location, time), HostClock.BootTime);
            _ = channel.ReadAsync(permit.Cluster, newId: null, read =>
            {
                channel.Area.Close();
                // The read may have hung while a daemon returned.
                KillIfDenied(Unattended()?.State.Read(read.Image));
            });
        }
    }

    /// <summary>What the daemon has saved, if it is down and has left guests without a lease; else null.</summary>
    private SavedFreeze? Unattended()
    {
        var now = HostClock.BootTime();
        return now - daemonHeardAt() > DaemonSilence
            && _freeze.Load() is { State.Permit: { Guests.IsEmpty: false } permit } saved
            && _lease.Read(permit.Session.Boot.Id) is { LeaseFreeSince: null } lease && lease.Until < now
                ? saved
                : null;
    }

    private void KillIfDenied(FreezeState? state)
    {
        if (state?.DeniedAsOf is null)
            return;
        try
        {
            var vms = Platforms.VmsIn(settings.RunDirectory, settings.LibvirtUri, time);
            foreach (var vm in vms.Where(vm => vm.Process.Stat.HasMemory && !state.Spared.Contains(vm.Id)))
            {
                Volatile.Write(ref _killedAtTicks, HostClock.BootTime().Ticks);
                if (WatchedProcess.Open(vm.Process.Id)?.Kill() == true)
                    log($"killed {vm.Id}: the other nodes have declared this one lost, and its daemon is down");
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next tick retries, and the watchdog remains.
        }
    }
}
