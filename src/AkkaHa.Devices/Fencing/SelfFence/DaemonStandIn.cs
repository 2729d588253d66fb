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
    private readonly Dictionary<Guid, AreaRead> _reads = [];
    private readonly Dictionary<Guid, TimeSpan> _writtenAt = [];
    private TimeSpan _silentUntil;

    /// <summary>What the daemon has saved, with the denials that were read in its place.</summary>
    public SavedFreeze? Load()
    {
        var saved = store.Load();
        lock (_lock)
            return saved is null ? null : saved with { State = WithReads(saved.State) };
    }

    /// <summary>Starts no heartbeat for this long, so that a drill looks like a power cut. Zero ends that.</summary>
    public void Silence(TimeSpan lasts)
    {
        lock (_lock)
            _silentUntil = bootTime() + lasts;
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

        lock (_lock)
        {
            if (now < _silentUntil)
                return;
            Extend(saved.State, now);
            foreach (var directory in saved.Directories)
                _ = BeatAsync(directory, saved, now);
        }
    }

    private async Task BeatAsync(string directory, SavedFreeze saved, TimeSpan loadedAt)
    {
        var couldWrite = MayWrite(saved.State, loadedAt);
        await WriteAndReadAsync(directory, saved.State, loadedAt).ConfigureAwait(true);
        if (couldWrite || !MayWrite(saved.State, loadedAt))
            return;
        // The reads have just cleared the way. Waiting for the next tick would use up the daemon's last extension.
        foreach (var each in saved.Directories)
            _ = WriteAndReadAsync(each, saved.State, loadedAt);
    }

    private Task WriteAndReadAsync(string directory, FreezeState state, TimeSpan loadedAt)
    {
        var permit = state.Permit!;
        HeartbeatRecord? Next() => MayWrite(state, loadedAt) ? new(permit.Session.Boot, 0, Pulse.DaemonDown) : null;
        lock (_lock)
        {
            if (!_channels.TryGetValue(directory, out var channel))
                _channels[directory] = channel = new AreaChannel(open(directory), bootTime);
            return channel.BeatAsync(permit, newId: null, Next, read => OnRead(read, state, loadedAt));
        }
    }

    private void OnRead(AreaRead read, FreezeState state, TimeSpan loadedAt)
    {
        lock (_lock)
        {
            _reads[read.Image.Id] = read;
            if (read.WrittenAt is { } writtenAt)
                _writtenAt[read.Image.Id] = writtenAt;
            Extend(state, loadedAt);
        }
    }

    // A running daemon that has lost a storage is silent too. The CRM must not wait for its return.
    private bool MayWrite(FreezeState state, TimeSpan now)
    {
        bool WasJustRead(Guid area) => now - _reads.GetValueOrDefault(area)?.Started < state.Proposed.Ttl;
        lock (_lock)
            return WithReads(state).IsPermittedWith(WasJustRead);
    }

    private void Extend(FreezeState state, TimeSpan loadedAt)
    {
        state = WithReads(state);
        if (state.Extension(id => _writtenAt.TryGetValue(id, out var at) ? at : null, loadedAt) is { } until)
            extend(until < loadedAt + state.Proposed.Ttl ? until : loadedAt + state.Proposed.Ttl);
    }

    private FreezeState WithReads(FreezeState state) =>
        _reads.Values.Aggregate(state, (next, read) => next.Read(read.Image));
}
