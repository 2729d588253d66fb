using AkkaHa.Core.Leases;
using AkkaHa.Devices.Storage.Heartbeats;

namespace AkkaHa.Devices.Fencing.SelfFence;

/// <summary>
/// Continues the storage heartbeat in the watchdog feeder while the daemon is down, so that a crash of the daemon does
/// not reset the host.
/// </summary>
/// <param name="store">What the daemon has saved.</param>
/// <param name="open">Opens the area in a directory.</param>
/// <param name="bootTime">CLOCK_BOOTTIME.</param>
/// <param name="extend">Receives the time until which the watchdog may be fed.</param>
internal sealed class DaemonStandIn(
    IFreezeStore store, Func<string, IHeartbeatArea> open, Func<TimeSpan> bootTime, Action<TimeSpan> extend)
{
    // A running daemon sends a deadline with every heartbeat.
    private static readonly TimeSpan DaemonSilence = 2 * AreaHistory.Interval;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, AreaChannel> _channels = [];
    private readonly Dictionary<Guid, (HeartbeatImage Image, TimeSpan At)> _reads = [];

    /// <summary>What the daemon has saved, with the denials that were read in its place.</summary>
    public SavedFreeze? Load()
    {
        var saved = store.Load();
        lock (_lock)
            return saved is null ? null : saved with { State = WithReads(saved.State) };
    }

    /// <summary>Called about once a second.</summary>
    /// <param name="daemonHeardAt">When the daemon last sent a deadline.</param>
    public void Tick(TimeSpan daemonHeardAt)
    {
        var now = bootTime();
        var silence = now - daemonHeardAt;
        if (silence < DaemonSilence || store.Load() is not { State.IsPermitted: true } saved
            || silence > saved.DaemonGrace)
            return;

        var permit = saved.State.Permit!;
        lock (_lock)
        {
            Extend(saved.State, now);
            foreach (var directory in saved.Directories)
            {
                if (!_channels.TryGetValue(directory, out var channel))
                    _channels[directory] = channel = new AreaChannel(open(directory), bootTime);
                _ = channel.ReadAsync(permit.Cluster, newId: null, (image, started) =>
                {
                    lock (_lock)
                    {
                        _reads[image.Id] = (image, now);
                        Extend(saved.State, now);
                        // A running daemon that has lost a storage is silent too. The CRM must not wait for its return.
                        if (!(saved.State.Extension(ReadAt, now) > now))
                            return;
                    }

                    _ = channel.WriteAsync(permit, new(permit.Session.Boot, started.Ticks, Pulse.DaemonDown));
                });
            }
        }
    }

    private void Extend(FreezeState state, TimeSpan loadedAt)
    {
        state = WithReads(state);
        if (state.Extension(ReadAt, loadedAt) is { } until)
            extend(until < loadedAt + state.Proposed.Ttl ? until : loadedAt + state.Proposed.Ttl);
    }

    private FreezeState WithReads(FreezeState state) =>
        _reads.Values.Aggregate(state, (next, read) => next.Read(read.Image));

    private TimeSpan? ReadAt(Guid area) => _reads.TryGetValue(area, out var read) ? read.At : null;
}
