using AkkaHa.Core.Leases;
using AkkaHa.Devices.Storage.Heartbeats;

namespace AkkaHa.Devices.Fencing.SelfFence;

/// <summary>
/// The I/O of one process on one heartbeat area. A call that hangs holds up only later calls of its kind. Awaits keep
/// their context here, because the simulation runs this code on its own loop.
/// </summary>
internal sealed class AreaChannel(IHeartbeatArea area, Func<TimeSpan> bootTime)
{
    private int _reading;
    private int _writing;
    private int _copy;
    private volatile HeartbeatRecord? _written;
    private volatile object? _readCluster;
    private volatile string? _readProblem;
    private volatile string? _writeProblem;

    public IHeartbeatArea Area => area;

    public string? Problem => _readProblem ?? _writeProblem;

    /// <summary>Writes this process's block, and then reads the area. It reads even if it cannot write.</summary>
    /// <param name="permit">Names the cluster and the slot.</param>
    /// <param name="newId">Generates the id for a missing area; null to leave it missing.</param>
    /// <param name="record">What to write; null for nothing. Its counter is set here.</param>
    /// <param name="onRead">Called only after a successful read.</param>
    public async Task BeatAsync(
        FreezePermit permit, Func<Guid>? newId, Func<HeartbeatRecord?> record, Action<AreaRead> onRead)
    {
        // Every write follows a successful read, which shows that the area exists and which denials the slot holds.
        var readsFirst = !WasRead(permit.Cluster);
        if (readsFirst)
            await ReadAsync(permit.Cluster, newId, onRead).ConfigureAwait(true);
        var next = WasRead(permit.Cluster) ? record() : null;
        var writes = next is not null && TryBegin(ref _writing);
        if (writes)
            await WriteAsync(permit, next! with { Counter = bootTime().Ticks }).ConfigureAwait(true);
        if (writes || !readsFirst)
            await ReadAsync(permit.Cluster, newId, onRead).ConfigureAwait(true);
        if (writes && (IsFeeders(next!) || permit.IsInMaintenance))
            area.Close();
    }

    /// <summary>Reads the area.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="newId">Generates the id for a missing area; null to leave it missing.</param>
    /// <param name="onRead">Called only after a successful read.</param>
    public async Task ReadAsync(Guid cluster, Func<Guid>? newId, Action<AreaRead> onRead)
    {
        if (!TryBegin(ref _reading))
            return;
        try
        {
            _readCluster = null;
            var (written, started) = (_written, bootTime());
            var bytes = await area.ReadAsync(cluster).ConfigureAwait(true);
            if (bytes is null && newId is not null)
            {
                await area.CreateAsync(cluster, HeartbeatFormat.Header(newId())).ConfigureAwait(true);
                bytes = await area.ReadAsync(cluster).ConfigureAwait(true);
            }

            var image = HeartbeatFormat.Parse(bytes ?? throw new IOException("its heartbeat area is missing"));
            onRead(new AreaRead(image, started, bootTime()).Following(written));
            (_readCluster, _readProblem) = (cluster, null);
        }
        catch (Exception e) when (IsStorageError(e))
        {
            _readProblem = e.Message;
        }
        finally
        {
            Volatile.Write(ref _reading, 0);
        }
    }

    private async Task WriteAsync(FreezePermit permit, HeartbeatRecord record)
    {
        try
        {
            var offset = HeartbeatFormat.Offset(permit.Slot, IsFeeders(record) ? HeartbeatImage.FeederCopy : _copy);
            await area.WriteAsync(permit.Cluster, offset, HeartbeatFormat.Record(record)).ConfigureAwait(true);
            // Only after a success: failed writes may still arrive, and must all hit the same copy.
            _copy = 1 - _copy;
            (_written, _writeProblem) = (record, null);
        }
        catch (Exception e) when (IsStorageError(e))
        {
            _writeProblem = e.Message;
        }
        finally
        {
            Volatile.Write(ref _writing, 0);
        }
    }

    private static bool IsFeeders(HeartbeatRecord record) => record.Pulse == Pulse.DaemonDown;

    private bool WasRead(Guid cluster) => cluster.Equals(_readCluster);

    private bool TryBegin(ref int running)
    {
        var isFree = Interlocked.Exchange(ref running, 1) == 0;
        if (!isFree)
            area.OnStall();
        return isFree;
    }

    private static bool IsStorageError(Exception e) =>
        e is IOException or UnauthorizedAccessException or TimeoutException or ObjectDisposedException;
}
