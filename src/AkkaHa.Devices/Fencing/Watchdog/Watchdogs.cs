namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>Opens the watchdog that a configuration names.</summary>
internal static class Watchdogs
{
    /// <summary>The prefix of a lab machine's watchdog, followed by the path of its file.</summary>
    public const string EmulatedPrefix = "emulated:";

    /// <summary>Opens and arms a kernel watchdog, or the emulated one of a lab machine.</summary>
    /// <exception cref="IOException">It is unavailable, or refuses the timeout.</exception>
    public static IWatchdog Open(string device, TimeSpan timeout) =>
        device.StartsWith(EmulatedPrefix, StringComparison.Ordinal)
            ? EmulatedWatchdog.Open(device[EmulatedPrefix.Length..], timeout)
            : LinuxWatchdog.Open(WatchdogDevices.OfThisHost.Resolve(device), timeout);
}
