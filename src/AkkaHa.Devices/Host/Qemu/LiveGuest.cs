using System.Net.Sockets;
using System.Text.Json.Nodes;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Inventory.Qmp;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Host.Qemu;

/// <summary>A guest that speaks QMP: its process and its connection.</summary>
internal sealed class LiveGuest(GuestFiles files, Guid uuid, WatchedProcess process, TimeProvider time)
    : ProcessGuest(files.Name, uuid, process), IDisposable
{
    // Between connection attempts. If the guest exits meanwhile, its pidfd reports that within milliseconds.
    private static readonly TimeSpan ConnectPause = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan PauseQueryTimeout = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _connecting = new(1);
    private readonly Lock _stopping = new();
    private QmpClient? _qmp;
    private volatile bool _guestShutDown;
    private volatile bool _guestPanicked;
    private volatile bool _wasStopped;
    private volatile bool _wasSent;
    private volatile bool _isSending;
    private volatile bool _isHandedOver;
    private volatile bool _isMigrationReported;
    private volatile bool _isStopUnexplained;
    private volatile int _stopsAndResumes;
    private long _rebootedAt;

    public GuestFiles Files => files;

    /// <summary>Whether it has been reported as alive. The exit after a failed start is not reported.</summary>
    public bool IsAnnounced { get; set; }

    /// <summary>Completes when the connection closes, or at once if there is none.</summary>
    public Task ConnectionClosed => _qmp?.Closed ?? Task.CompletedTask;

    /// <summary>
    /// Whether QMP is unreachable for good: there is no connection, and the socket was removed and cannot be reached
    /// through the process.
    /// </summary>
    public bool HasLostMonitor
    {
        get
        {
            if (!ConnectionClosed.IsCompleted)
                return false;
            using var socket = SocketName.Find(Process, files.Socket);
            return socket is null;
        }
    }

    /// <summary>Whether a migration could not be ordered for lack of a monitor, so that none is in progress.</summary>
    public bool IsUnsendable { get; set; }

    /// <summary>Whether this daemon has seen its migration complete, so that the guest runs elsewhere.</summary>
    public bool MovedAway { get; set; }

    /// <summary>
    /// Whether it is only the source of a migration, HA's or anyone else's. The guest may be running on the other host.
    /// </summary>
    public bool MayHaveMigrated => _wasSent || (_wasStopped && _isSending);

    /// <summary>Whether it is the stopped source of a completed migration.</summary>
    public bool IsSent => _wasSent || (MovedAway && _wasStopped);

    /// <summary>Why the process exited, derived from the preceding events.</summary>
    public GuestExitReason ExitReason =>
        MovedAway || MayHaveMigrated ? GuestExitReason.MigratedAway
        : KillSent ? GuestExitReason.Killed
        : StopAsked ? GuestExitReason.Stopped
        : _guestPanicked ? GuestExitReason.Panicked
        : _guestShutDown ? GuestExitReason.GuestShutdown
        // It exited before it could report why it had paused, and a migration is one possible reason.
        : _isStopUnexplained ? GuestExitReason.MigratedAway
        : GuestExitReason.Crashed;

    protected override TimeSpan? SinceReboot => Volatile.Read(ref _rebootedAt) is not 0 and var at ? time.GetElapsedTime(at) : null;

    /// <summary>Raised for each QMP event, so that a migration can follow them.</summary>
    public event Action<QmpEvent>? EventReceived;

    /// <summary>Returns the connection, and connects if necessary. The peer must be the guest's own process.</summary>
    /// <exception cref="QmpException">There is no answer, or the process has exited.</exception>
    public async Task<QmpClient> QmpAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        // A start may wait minutes for the monitor, and must not block the listing of all guests.
        if (!await _connecting.WaitAsync(timeout, cancellationToken).ConfigureAwait(false))
            throw new QmpException($"{files.Name} has not opened its monitor yet.");
        try
        {
            if (_qmp is { Closed.IsCompleted: false } open)
                return open;
            _qmp?.Dispose();
            _qmp = null;
            return _qmp = await ConnectAsync(timeout, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _connecting.Release();
        }
    }

    /// <exception cref="QmpException">The command was refused, or there was no answer.</exception>
    public async Task<JsonNode?> ExecuteAsync(
        string command, JsonObject? arguments, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var qmp = await QmpAsync(timeout, cancellationToken).ConfigureAwait(false);
        return await qmp.ExecuteAsync(command, arguments, timeout, cancellationToken).ConfigureAwait(false);
    }

    public async Task<RunState> StateAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            var countBefore = _stopsAndResumes;
            var status = await ExecuteAsync("query-status", null, timeout, cancellationToken).ConfigureAwait(false);
            (var state, PauseReason) = QemuStatus.Of(status?["status"]?.GetValue<string>());
            // No event reports a pause that began while no daemon was listening.
            lock (_stopping)
            {
                if (state is not (RunState.Incoming or RunState.Unknown) && countBefore == _stopsAndResumes)
                    (_wasStopped, _wasSent) = (state != RunState.Running, _wasSent && state != RunState.Running);
            }

            if (state == RunState.Running && FailedWrites.IsSuspected)
            {
                FailedWrites.Note(
                    await ExecuteAsync(FailedWrites.Query, null, timeout, cancellationToken).ConfigureAwait(false));
            }

            var isInMigration = (state, PauseReason) is (RunState.Paused, Standstill.Unsaid);
            if (!MayHaveMigrated && (isInMigration || PauseReason == Standstill.MovedAway))
            {
                var info = await ExecuteAsync("query-migrate", null, timeout, cancellationToken).ConfigureAwait(false);
                NoteMigration(info?["status"]?.GetValue<string>());
            }

            lock (_stopping)
                _isStopUnexplained &= countBefore != _stopsAndResumes;
            PauseReason = isInMigration && MayHaveMigrated ? Standstill.Leaving : PauseReason;
            return state switch
            {
                RunState.Running => MarkRunning(),
                RunState.Paused when PauseReason == Standstill.Paused && File.Exists(files.Arrival) => RunState.Arrived,
                _ => state,
            };
        }
        catch (QmpException)
        {
            return RunState.Unknown;
        }
    }

    /// <summary>Records that the guest has run here, so that a later pause is not taken for an arrival.</summary>
    public RunState MarkRunning()
    {
        // If this fails, the next poll retries.
        BestEffort.Delete(files.Arrival);

        return RunState.Running;
    }

    /// <summary>
    /// Records that HA lets its own migration pass the switch-over. That destination waits to be resumed, so the guest
    /// counts as migrated away only once QEMU reports it.
    /// </summary>
    public void HandOver() => _isHandedOver = true;

    public void Dispose()
    {
        _qmp?.Dispose();
    }

    private async Task<QmpClient> ConnectAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        while (true)
        {
            if (Process.HasExited)
                throw new QmpException($"The process of {files.Name} ended.", isClosed: true);
            try
            {
                // A guest that is being spawned has not created its socket yet.
                using var socket = IsAnnounced ? SocketName.Find(Process, files.Socket) : null;
                var qmp = await QmpClient.ConnectAsync(
                    socket?.Path ?? files.Socket, timeout, time, OnEvent, cancellationToken).ConfigureAwait(false);
                if (qmp.PeerId == Process.Id)
                    return qmp;
                qmp.Dispose();
                throw new QmpException(
                    $"The socket {files.Socket} belongs to process {qmp.PeerId}, not to {files.Name} (process {Process.Id}).");
            }
            catch (Exception e) when (e is SocketException or QmpException { IsClosed: true })
            {
                if (time.GetElapsedTime(started) >= timeout)
                    throw new QmpException(FormattableString.Invariant(
                        $"{files.Name} did not open its socket within {timeout.TotalSeconds:0.#} s."));
            }
            await Task.Delay(ConnectPause, time, cancellationToken).ConfigureAwait(false);
        }
    }

    private void OnEvent(QmpEvent qmpEvent)
    {
        if (qmpEvent.Name == "SHUTDOWN" && qmpEvent.Data["guest"]?.GetValue<bool>() == true)
            _guestShutDown = true;
        // A guest may be configured to keep running after a panic, so only the resulting shutdown counts.
        if (qmpEvent.Name == "SHUTDOWN" && qmpEvent.Data["reason"]?.GetValue<string>() == "guest-panic")
            _guestPanicked = true;
        if (qmpEvent.Name == "BLOCK_IO_ERROR")
            FailedWrites.OnError();
        if (qmpEvent.Name == "RESET")
            Volatile.Write(ref _rebootedAt, time.GetTimestamp());
        // A migration also completes on its destination, but only the source pauses for it.
        if (qmpEvent.Name is "STOP" or "RESUME")
        {
            // A hold pauses no guest that is migrating, and freezes it before it can answer.
            var isHeld = new HoldFile(files.RunDirectory).HeldNames()(files.Name);
            lock (_stopping)
            {
                (_wasStopped, _wasSent, _stopsAndResumes) = (qmpEvent.Name == "STOP", false, _stopsAndResumes + 1);
                _isStopUnexplained = _wasStopped && !_isMigrationReported && !isHeld;
            }
        }

        if (qmpEvent.Name == "MIGRATION")
        {
            var status = qmpEvent.Data["status"]?.GetValue<string>();
            _isMigrationReported = status is not ("completed" or "failed" or "cancelled");
            NoteMigration(status);
        }

        // A manual migration may have disabled these events, and may kill the source before the next poll.
        if (qmpEvent.Name == "STOP" && _isStopUnexplained)
            _ = StateAsync(PauseQueryTimeout, CancellationToken.None);
        EventReceived?.Invoke(qmpEvent);
    }

    // The destination may run before the source knows that the migration is complete, with post-copy long before.
    private void NoteMigration(string? status)
    {
        _isHandedOver &= status is "pre-switchover" or "device" or "active";
        _isSending = (status is "active" or "device" && !_isHandedOver)
            || status?.StartsWith("postcopy", StringComparison.Ordinal) == true;
        if (status == "completed")
            _wasSent = _wasStopped;
    }
}
