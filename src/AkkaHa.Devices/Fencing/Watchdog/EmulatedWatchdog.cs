using System.Globalization;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Watchdog;

/// <summary>
/// The watchdog of a lab machine: a file that says when it was fed last, read by a process outside of the machine that resets it. Like a real
/// one it goes on running when nobody holds it any more.
/// </summary>
internal sealed class EmulatedWatchdog : IWatchdog
{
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

    public string Identity => "emulated watchdog of a lab machine";

    public TimeSpan Timeout { get; }

    public bool CanDisarm => true;

    public static EmulatedWatchdog Open(string file, TimeSpan timeout)
    {
        var folder = Path.GetDirectoryName(file)!;
        // As the kernel's devices, it can be held once.
        var held = LockFile.TryTake(file + ".lock") ?? throw new IOException($"The watchdog {file} is held by another process.");
        var watchdog = new EmulatedWatchdog(file, timeout, HostFacts.ReadBootId(Path.Combine(folder, "boot-id")).Value, held);
        watchdog.Feed();
        return watchdog;
    }

    public void Feed() => Write(string.Create(CultureInfo.InvariantCulture, $"{_boot} {HostClock.BoottimeNanos() + (long)(Timeout.TotalMilliseconds * 1_000_000)}"));

    public void Disarm() => Write("disarmed");

    /// <summary>Lets go of it; it goes on running, as a real one does.</summary>
    public void Dispose() => _held.Dispose();

    private void Write(string text) => WholeFile.Write(_file, text);
}
