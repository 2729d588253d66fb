using System.Globalization;
using System.Net.Sockets;
using System.Text;
using AkkaHa.Core.Leases;
using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage.Heartbeats;

namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>
/// The feeder process. It holds the watchdog for the whole boot, and feeds it until the last lease deadline, or while
/// no guest can act. A hung, dead or crash-looping daemon sends no deadlines, so the watchdog fires.
/// </summary>
internal sealed class WatchdogFeeder : IDisposable
{
    private const int RequestLimitBytes = 256;
    private const int Nice = -15;
    private const long NanosPerSecond = 1_000_000_000;
    private static readonly TimeSpan LongestLimit = TimeSpan.FromHours(1);
    private static readonly TimeSpan HoldInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan WarmUpInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(1);

#pragma warning disable RS0030 // The feeder is a process of its own, and is never simulated.
    private static readonly TimeProvider Time = TimeProvider.System;
#pragma warning restore RS0030

    private readonly FeederSettings _settings;
    private readonly IWatchdog _watchdog;
    private readonly Keepalives _keepalives;
    private readonly SoftdogBackup? _softdog;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Lock _feeding = new();
    private readonly KnownCopies _copies;
    private readonly KnownRecords _records;
    private readonly HostGuests _guests;
    private readonly DaemonStandIn _standIn;
    private readonly HoldHost _holdHost;
    private readonly HoldKeeper _hold;
    private readonly DeniedGuests _denied;
    private TimeSpan _leaseLimit;
    private long _deadlineNanos;
    private long _extensionNanos;
    private TimeSpan _withheldUntil;
    private Thread? _counter;
    private volatile bool _isUninstalled;
    private volatile bool _isReleased;
    private TimeSpan? _daemonHeardAt;
    private FeedDecision _last;
    private GuestHold? _loggedHold;
    private LockFile? _lock;
    private CancellationTokenSource? _listening;

    private WatchdogFeeder(FeederSettings settings, IWatchdog watchdog, SoftdogBackup? softdog)
    {
        _settings = settings;
        _watchdog = watchdog;
        _keepalives = new Keepalives(watchdog, Log);
        _softdog = softdog;
        _leaseLimit = settings.LeaseLimit;
        _isReleased = settings.StartsReleased;
        _copies = new KnownCopies(new TraitFile(settings.RunDirectory));
        _records = new KnownRecords(settings.RunDirectory, settings.SecondDirectory);
        _guests = new HostGuests(settings, _copies, _records, Time);
        _standIn = new DaemonStandIn(
            new FreezeFile(settings.RunDirectory), location => HeartbeatLocation.Open(location, Time),
            HostClock.BootTime, Extend);
        _holdHost = new HoldHost(settings, _guests, Time, Log);
        _hold = new HoldKeeper(_holdHost, _standIn.Load, new HoldFile(settings.RunDirectory).Write, HostClock.BootTime);
        _denied = new DeniedGuests(settings, () => _hold.DaemonHeardAt, Time, Log);
    }

    /// <summary>
    /// Feeds until disarmed. This is the entry point of the hidden subcommand that the daemon starts.
    /// </summary>
    /// <returns>
    /// The exit code: 0 if disarmed, 1 if the watchdog or socket is unavailable, 2 for bad arguments.
    /// </returns>
    public static async Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        if (FeederSettings.FromArguments(arguments) is not { } settings)
        {
            await Console.Error
                .WriteLineAsync("usage: --device D --timeout S --folder F --run-directory R --cgroup C --lease-limit S")
                .ConfigureAwait(false);
            return 2;
        }
        try
        {
            using var feederLock = Lock(settings);
            RefuseOrphanedHold(settings);
            // Without the privilege, the OOM killer may kill the feeder. That resets the node, which is safe.
            OomScore.Protect(Environment.ProcessId);
            GuestGroup.Enter("feeder", Environment.ProcessId);
            using var watchdog = Watchdogs.Open(settings, Time, Log);
            using var softdog = SoftdogBackup.Open(settings, watchdog, Time, Log);
            using var feeder = new WatchdogFeeder(settings, watchdog, softdog);
            await feeder.ServeAsync().ConfigureAwait(false);
            return 0;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SocketException or InvalidOperationException)
        {
            await Console.Error.WriteLineAsync(e.Message).ConfigureAwait(false);
            return 1;
        }
    }

    public void Dispose()
    {
        _lock?.Dispose();
        _holdHost.Dispose();
        _stopping.Dispose();
    }

    private static LockFile Lock(FeederSettings settings) =>
        LockFile.TryTake(settings.LockFile) ?? throw new IOException($"Another feeder holds {settings.LockFile}.");

    // Opening the watchdog would feed it, and only its reset ends what the feeder of such a hold has left behind.
    private static void RefuseOrphanedHold(FeederSettings settings)
    {
        // A run directory on a disk may have the file of an earlier boot.
        if (new HoldFile(settings.RunDirectory).Read() is not { IsInPlace: true } hold)
            return;
        var guests = Platforms.VmsIn(settings.RunDirectory, settings.LibvirtUri, Time).Select(vm => vm.Id)
            .Concat(Platforms.ContainersIn(settings.RunDirectory).Select(container => container.Id));
        if (guests.Any(hold.Guests.Contains) || StorageFilter.IsLeftOver(settings.Name))
            throw new IOException("The last feeder died while it held guests, so the watchdog will reset this host.");
    }

    private async Task ServeAsync()
    {
        _records.Mark();
        _softdog?.FeedWhile(IsFeedBlocked, _settings.FeedInterval, _stopping.Token);
        if (!_isReleased)
            FeedOnce();
#pragma warning disable RS0030 // Feeding must not wait for a thread of the pool, and the driver may block.
        var thread = new Thread(FeedForEver) { IsBackground = true, Name = "watchdog" };
#pragma warning restore RS0030
        thread.Start();
        _ = StandInAsync();
        _ = WarmUpAsync();
        await ListenAsync(Listen()).ConfigureAwait(false);
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                // The run directory was emptied: a later daemon must find the one feeder that holds the watchdog.
                Directory.CreateDirectory(_settings.Folder);
                _lock?.Dispose();
                _lock = Lock(_settings);
                await ListenAsync(Listen()).ConfigureAwait(false);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or SocketException)
            {
                await Console.Error.WriteLineAsync(e.Message).ConfigureAwait(false);
                _stopping.Token.WaitHandle.WaitOne(_settings.FeedInterval);
            }
        }
    }

    private async Task StandInAsync()
    {
        while (true)
        {
            await Task.Delay(FreezeKeeper.Interval, Time, _stopping.Token).ConfigureAwait(false);
            TimeSpan? heardAt;
            lock (_feeding)
                heardAt = _daemonHeardAt;
            if (heardAt is null)
                continue;
            _standIn.Tick(heardAt.Value);
            _denied.Tick();
        }
    }

    // A hold must be in place before the watchdog fires, which leaves no time to load and compile its code.
    private async Task WarmUpAsync()
    {
        Task PauseAsync() => Task.Delay(WarmUpInterval, Time, _stopping.Token);
        do
            await PauseAsync().ConfigureAwait(false);
        while (_isReleased || _standIn.Load()?.State is not { MayHold: true, Permit.Guests.IsEmpty: false });
        // The permit names a guest before it has a process.
        await PauseAsync().ConfigureAwait(false);
        _holdHost.WarmUp();
    }

    private void Extend(TimeSpan until)
    {
        lock (_feeding)
            _extensionNanos = Math.Max(_extensionNanos, until.Ticks * TimeSpan.NanosecondsPerTick);
    }

    private Socket Listen()
    {
        File.Delete(_settings.Socket);
        var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(_settings.Socket));
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(_settings.Socket, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        listener.Listen(4);
        return listener;
    }

    /// <summary>Serves until the watchdog is disarmed or the socket is gone.</summary>
    private async Task ListenAsync(Socket listener)
    {
        using var socket = listener;
        using var listening = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        Volatile.Write(ref _listening, listening);
        try
        {
            while (true)
                _ = ServeAsync(await socket.AcceptAsync(listening.Token).ConfigureAwait(false));
        }
        catch (OperationCanceledException)
        {
            // The watchdog was disarmed, or the socket file was deleted.
        }
    }

    private void FeedForEver()
    {
        // A hold begins while the daemon is at its busiest. Without the privilege, the priority stays.
        _ = LibC.SetPriority(0, 0, Nice);
        while (!_stopping.Token.WaitHandle.WaitOne(_isReleased ? _settings.FeedInterval : Pause()))
        {
            if (_isReleased)
            {
                // This loads no code, because the package may be gone.
                _softdog?.Feed();
                _keepalives.Send();
                if (!_isUninstalled && !File.Exists(_settings.Socket))
                    StopListening();
                continue;
            }

            FeedOnce();
            FollowHold();
            // These follow the feed, so that a hung directory does not delay it on a node with a valid lease.
            _copies.Reload();
            _copies.TrackRespawning(HasLease);
            _records.Scan();
            if (!File.Exists(_settings.Socket))
                StopListening();
        }
    }

    // A hold begins at the deadline itself, because it has to be in place before the watchdog fires.
    private TimeSpan Pause()
    {
        var left = TimeLeft();
        TimeSpan[] limits =
        [
            _settings.FeedInterval,
            left > TimeSpan.Zero ? left + ShortestPause : TimeSpan.MaxValue,
            _hold.Current is { Phase: not HoldPhase.Over } ? HoldInterval : TimeSpan.MaxValue,
        ];
        return limits.Min();
    }

    private void FollowHold()
    {
        _hold.Follow(HasLease());
        var (hold, logged) = (_hold.Current, _loggedHold);
        _loggedHold = hold;
        if (hold?.Phase == logged?.Phase || (hold?.IsInPlace != true && logged?.IsInPlace != true))
            return;
        Log(hold is null ? "hold: released" : $"hold: {hold.Phase} {string.Join(' ', hold.Guests)} {hold.End} {hold.Error}");
    }

    private bool HasLease() => TimeLeft() > TimeSpan.Zero;

    private TimeSpan TimeLeft()
    {
        lock (_feeding)
            return Span(Math.Max(_deadlineNanos, _extensionNanos) - HostClock.BoottimeNanos());
    }

    private static TimeSpan Span(long nanos) => TimeSpan.FromTicks(nanos / TimeSpan.NanosecondsPerTick);

    private void StopListening()
    {
        try
        {
            // Not on this thread: it has to feed.
            _ = Volatile.Read(ref _listening)?.CancelAsync();
        }
        catch (ObjectDisposedException)
        {
            // That listener has already been replaced.
        }
    }

    private void FeedOnce()
    {
        // Outside the lock, so that the daemon gets its answers meanwhile. Only this thread releases a hold.
        var isHeld = !HasLease() && _hold.Enforce();
        FeedDecision decision, before;
        bool isDrill;
        lock (_feeding)
        {
            if (_stopping.IsCancellationRequested)
                return;
            decision = FeedDecision.Of(
                HostClock.BoottimeNanos(), Math.Max(_deadlineNanos, _extensionNanos),
                () => !_denied.AwaitsDaemon && _guests.AreGone(), isHeld);
            isDrill = HostClock.BootTime() < _withheldUntil;
            if (isDrill)
                decision = new(IsFed: false, "drill");
            (before, _last) = (_last, decision);
        }

        // A drill must see the hardware's own reset.
        if (decision.IsFed || isDrill)
            _softdog?.Feed();
        // The driver may block, and the daemon would take a missing answer for the end of its lease.
        if (decision.IsFed)
            _keepalives.Send();
        // Feed before logging, so that a hung log cannot separate the decision from the feed.
        if (decision != before)
            Log($"{(decision.IsFed ? "feeding" : "not feeding")} ({decision.Reason})");
    }

    // A BMC that restarts blocks the feeding thread, and softdog must not reset a healthy host for that.
    private bool IsFeedBlocked()
    {
        lock (_feeding)
            return _keepalives.IsSending && (_isReleased || _last.StillFeeds(HasLease()));
    }

    private bool IsWithheld()
    {
        lock (_feeding)
            return HostClock.BootTime() < _withheldUntil;
    }

    private void MeasureReset()
    {
        if (_settings.ResetFileOf(_watchdog) is not { } file || !IsWithheld() || _counter is { IsAlive: true })
            return;
#pragma warning disable RS0030 // A late write voids the measurement, so it must not wait for a thread of the pool.
        _counter = new Thread(Count) { IsBackground = true, Name = "reset" };
#pragma warning restore RS0030
        _counter.Start();

        void Count()
        {
            _ = LibC.SetPriority(0, 0, Nice);
            try
            {
                file.Count(() => _keepalives.Last, IsWithheld, pause => _stopping.Token.WaitHandle.WaitOne(pause));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or ObjectDisposedException)
            {
                Log($"the reset is not measured: {e.Message}");
            }
        }
    }

    private static void Log(string line)
    {
        try
        {
            var seconds = HostClock.BoottimeNanos() / 1e9;
            Console.Error.WriteLine(FormattableString.Invariant($"{seconds:0.000} {line.TrimEnd()}"));
        }
        catch (IOException)
        {
            // A full disk must not stop the feeder.
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        using var stream = new NetworkStream(socket, ownsSocket: true);
        using var reader = new StreamReader(stream, Encoding.ASCII, false, RequestLimitBytes, leaveOpen: true);
        try
        {
            while (await reader.ReadLineAsync(_stopping.Token).ConfigureAwait(false) is { Length: <= RequestLimitBytes } line)
            {
                await stream.WriteAsync(Encoding.ASCII.GetBytes(Answer(line) + "\n")).ConfigureAwait(false);
                if (_stopping.IsCancellationRequested)
                    return;
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The daemon disconnected or died. Its last deadline still applies.
        }
    }

    private string Answer(string line)
    {
        if (_isUninstalled)
            return "refused";
        switch (line.Split(' '))
        {
            case ["deadline", var text]
                when long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var deadline):
                var limit = HostClock.BoottimeNanos() + (long)(_leaseLimit.TotalSeconds * NanosPerSecond);
                if (deadline > limit)
                    return "refused: the deadline is further ahead than a lease can be";
                lock (_feeding)
                    (_deadlineNanos, _daemonHeardAt) = (deadline, HostClock.BootTime());
                _records.OnDeadline();
                _hold.Hear();
                return "ok";
            case ["lease", var text]
                when long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var lease):
                _hold.Hear(Span(lease));
                return "ok";
            case ["limit", var text]
                when double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds)
                    && seconds <= LongestLimit.TotalSeconds:
                _leaseLimit = TimeSpan.FromSeconds(seconds);
                return "ok";
            case ["withhold", var text]
                when double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds):
                var lasts = TimeSpan.FromSeconds(Math.Min(seconds, LongestLimit.TotalSeconds));
                _standIn.Silence(lasts);
                lock (_feeding)
                    _withheldUntil = HostClock.BootTime() + lasts;
                MeasureReset();
                return "ok";
            case ["can", "uninstall" or "hold-containers" or "write-first" or "spare"]:
                return "ok";
            case ["uninstall"]:
                return Release(isFinal: true);
            case ["release"]:
                return Release(isFinal: false);
            case ["resume"]:
                return Resume();
            case ["status"]:
                lock (_feeding)
                {
                    var last = _isReleased ? FeedDecision.Released : _last;
                    // The self-fence bound needs the driver's timeout, which may be longer than the configured one.
                    return string.Create(
                        CultureInfo.InvariantCulture,
                        $"{(last.IsFed ? "fed" : "starving")} {last.Reason} {_deadlineNanos} "
                        + $"{_watchdog.Timeout.TotalSeconds} {_watchdog.Identity}");
                }
            case ["disarm"]:
                return Disarm();
            default:
                return "refused: expected deadline NANOS, status or disarm";
        }
    }

    private string Release(bool isFinal)
    {
        lock (_feeding)
        {
            // The feeding thread may be about to look for a lease, and must not begin a hold.
            (_deadlineNanos, _daemonHeardAt) = (long.MaxValue, null);
            _isReleased = !_watchdog.CanDisarm;
            _isUninstalled = _isReleased && isFinal;
            if (_isReleased)
                return "ok";
            Stop();
            return "ok";
        }
    }

    private void Stop()
    {
        _softdog?.Disarm();
        _keepalives.Disarm();
        _stopping.Cancel();
    }

    // A deadline does not do this by itself: the last one of the daemon that released the watchdog may be late.
    private string Resume()
    {
        lock (_feeding)
        {
            if (_deadlineNanos == long.MaxValue)
                return "refused: there is no deadline";
            _isReleased = false;
            _last = FeedDecision.Of(HostClock.BoottimeNanos(), _deadlineNanos, noGuests: () => false);
            return "ok";
        }
    }

    private string Disarm()
    {
        // The daemon requests this only after its report that nothing runs here is committed.
        _records.Mark();
        _copies.TrackRespawning(HasLease);
        lock (_feeding)
        {
            if (!_guests.AreGone())
                return "refused: guests live here";
            if (!_watchdog.CanDisarm)
                return "refused: the driver cannot be disarmed (nowayout)";
            Stop();
            return "ok";
        }
    }
}
