using System.ComponentModel;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>
/// A kernel watchdog that stays open when the feeder dies. Linux feeds a watchdog at its last close, and again when it
/// is opened. Either feed could follow the last one that the self-fence bound allows for.
/// </summary>
internal sealed class KeptWatchdog : IWatchdog
{
    private static readonly TimeSpan RestartPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(5);

    private readonly LinuxWatchdog _watchdog;
    private readonly Action<string> _log;
    private readonly Lock _keeping = new();
    private ChildProcess? _keeper;
    private bool _isClosed;
    private bool _isFailing;

    private KeptWatchdog(LinuxWatchdog watchdog, TimeProvider time, Action<string> log)
    {
        _watchdog = watchdog;
        _log = log;
        _ = KeepAsync(time);
    }

    public string Identity => _watchdog.Identity;

    public TimeSpan Timeout => _watchdog.Timeout;

    public bool CanDisarm => _watchdog.CanDisarm;

    /// <summary>Arms a watchdog, or takes over the one that a dead feeder has left, without feeding it.</summary>
    /// <param name="path">The device.</param>
    /// <param name="arm">Opens it.</param>
    /// <param name="time">The clock.</param>
    /// <param name="log">The feeder's log.</param>
    /// <exception cref="IOException">It is unavailable, or refuses the timeout.</exception>
    public static KeptWatchdog Open(string path, Func<LinuxWatchdog> arm, TimeProvider time, Action<string> log)
    {
        try
        {
            return new(arm(), time, log);
        }
        catch (IOException) when (Orphan(path) is { } orphan)
        {
            var device = DeviceKeeper.TakeCopy(orphan) ?? throw new IOException(
                $"The last feeder has died, and {path} cannot be taken over from process {orphan.Id}. "
                + "The watchdog will reset this host.");
            var watchdog = new KeptWatchdog(LinuxWatchdog.Adopt(path, device), time, log);
            orphan.Kill();
            return watchdog;
        }
    }

    public void Feed() => _watchdog.Feed();

    public void Disarm()
    {
        lock (_keeping)
        {
            _isClosed = true;
            _watchdog.Disarm();
            // The driver stops only at the last close.
            _keeper?.Process.Kill();
            _ = _keeper?.Process.Exited.Wait(ExitTimeout);
        }
    }

    /// <summary>Closes the device. The keeper stays, unless the watchdog was disarmed.</summary>
    public void Dispose()
    {
        lock (_keeping)
        {
            _isClosed = true;
            _watchdog.Dispose();
            _keeper?.Dispose();
        }
    }

    // Beside any other holder, the feeder may be alive.
    private static WatchedProcess? Orphan(string path) =>
        WatchdogFacts.HoldersOf(path) is [var first, ..] holders && holders.TrueForAll(DeviceKeeper.IsKeeper)
            ? WatchedProcess.Open(first)
            : null;

    private async Task KeepAsync(TimeProvider time)
    {
        while (StartKeeper() is { } ended)
        {
            await ended.ConfigureAwait(false);
            await Task.Delay(RestartPause, time).ConfigureAwait(false);
        }
    }

    /// <returns>The end of the new keeper; null once the device is closed.</returns>
    private Task? StartKeeper()
    {
        lock (_keeping)
        {
            if (_isClosed)
                return null;
            try
            {
                _keeper?.Dispose();
                _keeper = DeviceKeeper.Start(_watchdog);
                _isFailing = false;
                return _keeper.Process.Exited;
            }
            catch (Exception e) when (e is ToolMissingException or Win32Exception)
            {
                // Giving up the watchdog for this would reset the host.
                if (!_isFailing)
                    _log($"no second process keeps the watchdog open: {e.Message}");
                _isFailing = true;
                return Task.CompletedTask;
            }
        }
    }
}
