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
    private volatile string? _readProblem;
    private volatile string? _writeProblem;

    public IHeartbeatArea Area => area;

    public string? Problem => _readProblem ?? _writeProblem;

    /// <summary>Reads the area, and passes on its content and the time at which the read started.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="newId">Generates the id for a missing area; null to leave it missing.</param>
    /// <param name="onRead">Called only after a successful read.</param>
    public async Task ReadAsync(Guid cluster, Func<Guid>? newId, Action<HeartbeatImage, TimeSpan> onRead)
    {
        if (!TryBegin(ref _reading))
            return;
        try
        {
            var started = bootTime();
            var bytes = await area.ReadAsync(cluster).ConfigureAwait(true);
            if (bytes is null && newId is not null)
            {
                await area.CreateAsync(cluster, HeartbeatFormat.Header(newId())).ConfigureAwait(true);
                bytes = await area.ReadAsync(cluster).ConfigureAwait(true);
            }

            onRead(HeartbeatFormat.Parse(bytes ?? throw new IOException("its heartbeat area is missing")), started);
            _readProblem = null;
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

    public async Task WriteAsync(FreezePermit permit, HeartbeatRecord record)
    {
        if (!TryBegin(ref _writing))
            return;
        var isFeeder = record.Pulse == Pulse.DaemonDown;
        try
        {
            var offset = HeartbeatFormat.Offset(permit.Slot, isFeeder ? HeartbeatImage.FeederCopy : _copy);
            await area.WriteAsync(permit.Cluster, offset, HeartbeatFormat.Record(record)).ConfigureAwait(true);
            // Only after a success: failed writes may still arrive, and must all hit the same copy.
            _copy = 1 - _copy;
            _writeProblem = null;
        }
        catch (Exception e) when (IsStorageError(e))
        {
            _writeProblem = e.Message;
        }
        finally
        {
            if (isFeeder || permit.IsInMaintenance)
                area.Close();
            Volatile.Write(ref _writing, 0);
        }
    }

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
