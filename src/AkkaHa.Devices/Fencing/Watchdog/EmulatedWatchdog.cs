using System.Globalization;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>
/// The watchdog of a lab machine: a file with its deadline, read by an outside process that resets the machine. Like a
/// real watchdog, it keeps running after it is closed.
/// </summary>
internal sealed class EmulatedWatchdog : IWatchdog
{
    public const string Name = "emulated watchdog of a lab machine";

    private readonly string _file;
    private readonly string _boot;
    private readonly LockFile _held;

    private EmulatedWatchdog(string file, TimeSpan timeout, string boot, LockFile held)
    {
        _held = held;
        _file = file;
        _boot = boot;
        Timeout = timeout;
    }

    public string Identity => Name;

    public TimeSpan Timeout { get; }

    public bool CanDisarm => true;

    public static EmulatedWatchdog Open(string file, TimeSpan timeout)
    {
        var directory = Path.GetDirectoryName(file)!;
        // Like a kernel device, it can have only one holder.
        var held = LockFile.TryTake(file + ".lock")
            ?? throw new IOException($"The watchdog {file} is held by another process.");
        var boot = HostFacts.ReadBootId(Path.Combine(directory, "boot-id"));
        var watchdog = new EmulatedWatchdog(file, timeout, boot.Value, held);
        watchdog.Feed();
        return watchdog;
    }

    public void Feed() => Write(string.Create(
        CultureInfo.InvariantCulture,
        $"{_boot} {HostClock.BoottimeNanos() + (long)(Timeout.TotalMilliseconds * 1_000_000)}"));

    public void Disarm() => Write("disarmed");

    public void Dispose() => _held.Dispose();

    private void Write(string text) => AtomicFile.Write(_file, text);
}
