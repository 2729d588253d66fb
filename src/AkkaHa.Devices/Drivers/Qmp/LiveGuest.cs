using System.Net.Sockets;
using System.Text.Json.Nodes;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Qmp;

/// <summary>A guest that speaks QMP: its process and its connection.</summary>
internal sealed class LiveGuest(GuestFiles files, Guid uuid, WatchedProcess process, TimeProvider time) : ProcessGuest(files.Name, uuid, process), IDisposable
{
    // Gone in a few milliseconds after the guest's end; a pidfd tells of that.
    private static readonly TimeSpan ConnectPause = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _connecting = new(1);
    private readonly Lock _stopping = new();
    private QmpClient? _qmp;
    private volatile bool _guestShutDown;
    private volatile bool _guestPanicked;
    private volatile bool _wasStopped;
    private volatile bool _wasSent;
    private volatile bool _isSending;
    private volatile bool _isHandedOver;
    private volatile bool _isMigrationHeard;
    private volatile bool _isStopUnexplained;
    private volatile int _stopsAndResumes;
    private long _rebootedAt;

    public GuestFiles Files => files;

    /// <summary>Whether anybody was told that it lives; the end of a start that failed is no end of a guest.</summary>
    public bool IsAnnounced { get; set; }

    /// <summary>Ends with the connection, if there is one.</summary>
    public Task ConnectionClosed => _qmp?.Closed ?? Task.CompletedTask;

    /// <summary>Whether nobody can speak to it any more: there is no connection, and its socket was removed and cannot be had from its process.</summary>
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

    /// <summary>Whether it was to be sent away and could not be told so: no migration of this daemon is under way.</summary>
    public bool IsUnsendable { get; set; }

    /// <summary>Its content runs elsewhere now.</summary>
    public bool MovedAway { get; set; }

    /// <summary>Whether it is only the source of a migration, whoever has begun that: the guest runs on the other host, or may.</summary>
    public bool HasLeft => _wasSent || (_wasStopped && _isSending);

    /// <summary>Whether it is the stopped source of a completed migration.</summary>
    public bool IsSent => _wasSent || (MovedAway && _wasStopped);

    /// <summary>Why the process ended, told by what was seen before.</summary>
    public GuestExitReason ExitReason =>
        MovedAway || HasLeft ? GuestExitReason.MigratedAway
        : KillSent ? GuestExitReason.Killed
        : StopAsked ? GuestExitReason.Stopped
        : _guestPanicked ? GuestExitReason.Panicked
        : _guestShutDown ? GuestExitReason.GuestShutdown
        // It ended before it could say why it had stopped, and a migration is one of the reasons.
        : _isStopUnexplained ? GuestExitReason.MigratedAway
        : GuestExitReason.Crashed;

    protected override TimeSpan? SinceReboot => Volatile.Read(ref _rebootedAt) is not 0 and var at ? time.GetElapsedTime(at) : null;

    /// <summary>Raised for each event that has no meaning here, for migration to follow.</summary>
    public event Action<QmpEvent>? Happened;

    /// <summary>The connection, made if there is none; the other end must be the guest's own process.</summary>
    /// <exception cref="QmpException">There is no answer, or the process has ended.</exception>
    public async Task<QmpClient> QmpAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        // A start may wait minutes for the monitor, and must not hold up the list of all guests.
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

    /// <summary>Gives a command.</summary>
    /// <exception cref="QmpException">It was refused, or there was no answer.</exception>
    public async Task<JsonNode?> ExecuteAsync(string command, JsonObject? arguments, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var qmp = await QmpAsync(timeout, cancellationToken).ConfigureAwait(false);
        return await qmp.ExecuteAsync(command, arguments, timeout, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>What it does now; unknown if it does not answer.</summary>
    public async Task<RunState> StateAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            var told = _stopsAndResumes;
            var status = await ExecuteAsync("query-status", null, timeout, cancellationToken).ConfigureAwait(false);
            (var state, Standstill) = QemuStatus.Of(status?["status"]?.GetValue<string>());
            // No event tells of what began while no daemon listened.
            lock (_stopping)
            {
                if (state is not (RunState.Incoming or RunState.Unknown) && told == _stopsAndResumes)
                    (_wasStopped, _wasSent) = (state != RunState.Running, _wasSent && state != RunState.Running);
            }

            var isInMigration = (state, Standstill) is (RunState.Paused, Standstill.Unsaid);
            if (!HasLeft && (isInMigration || Standstill == Standstill.MovedAway))
                NoteMigration((await ExecuteAsync("query-migrate", null, timeout, cancellationToken).ConfigureAwait(false))?["status"]?.GetValue<string>());
            lock (_stopping)
                _isStopUnexplained &= told != _stopsAndResumes;
            Standstill = isInMigration && HasLeft ? Standstill.Leaving : Standstill;
            return state switch
            {
                RunState.Running => HasRun(),
                RunState.Paused when Standstill == Standstill.Paused && File.Exists(files.Arrival) => RunState.Arrived,
                _ => state,
            };
        }
        catch (QmpException)
        {
            return RunState.Unknown;
        }
    }

    /// <summary>Whatever came before, from here on a pause is one of a guest that runs here.</summary>
    public RunState HasRun()
    {
        try
        {
            File.Delete(files.Arrival);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next look tries it again.
        }

        return RunState.Running;
    }

    /// <summary>HA lets its own migration pass the switch-over. That destination waits to be let run, so this source has left only when QEMU says so.</summary>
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
                // One that is being spawned has not made its socket yet.
                using var socket = IsAnnounced ? SocketName.Find(Process, files.Socket) : null;
                var qmp = await QmpClient.ConnectAsync(socket?.Path ?? files.Socket, timeout, time, Take, cancellationToken).ConfigureAwait(false);
                if (qmp.PeerId == Process.Id)
                    return qmp;
                qmp.Dispose();
                throw new QmpException($"The socket {files.Socket} belongs to process {qmp.PeerId}, not to {files.Name} (process {Process.Id}).");
            }
            catch (Exception e) when (e is SocketException or QmpException { IsClosed: true })
            {
                if (time.GetElapsedTime(started) >= timeout)
                    throw new QmpException(FormattableString.Invariant($"{files.Name} did not open its socket within {timeout.TotalSeconds:0.#} s."));
            }
            await Task.Delay(ConnectPause, time, cancellationToken).ConfigureAwait(false);
        }
    }

    private void Take(QmpEvent happening)
    {
        if (happening.Name == "SHUTDOWN" && happening.Data["guest"]?.GetValue<bool>() == true)
            _guestShutDown = true;
        // It may go on after that, where it was told to: only a shutdown for it is an end.
        if (happening.Name == "SHUTDOWN" && happening.Data["reason"]?.GetValue<string>() == "guest-panic")
            _guestPanicked = true;
        if (happening.Name == "RESET")
            Volatile.Write(ref _rebootedAt, time.GetTimestamp());
        // A migration also completes where a guest arrives, but only its source stops for it.
        if (happening.Name is "STOP" or "RESUME")
        {
            lock (_stopping)
            {
                (_wasStopped, _wasSent, _stopsAndResumes) = (happening.Name == "STOP", false, _stopsAndResumes + 1);
                _isStopUnexplained = _wasStopped && !_isMigrationHeard;
            }
        }

        if (happening.Name == "MIGRATION")
        {
            var status = happening.Data["status"]?.GetValue<string>();
            _isMigrationHeard = status is not ("completed" or "failed" or "cancelled");
            NoteMigration(status);
        }

        // Whoever migrates the guest by hand may have switched these events off, and ends the source before the next look.
        if (happening.Name == "STOP" && _isStopUnexplained)
            _ = StateAsync(StopPatience, CancellationToken.None);
        Happened?.Invoke(happening);
    }

    // The destination may run before the source knows that the migration is complete; with post-copy long before.
    private void NoteMigration(string? status)
    {
        _isHandedOver &= status is "pre-switchover" or "device" or "active";
        _isSending = (status is "active" or "device" && !_isHandedOver) || status?.StartsWith("postcopy", StringComparison.Ordinal) == true;
        if (status == "completed")
            _wasSent = _wasStopped;
    }
}
