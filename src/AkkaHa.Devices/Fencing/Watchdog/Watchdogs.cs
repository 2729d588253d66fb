namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>Opens the watchdog that a configuration names.</summary>
internal static class Watchdogs
{
    /// <summary>The prefix of a lab machine's watchdog, followed by the path of its file.</summary>
    public const string EmulatedPrefix = "emulated:";

    public static bool IsEmulated(string device) => device.StartsWith(EmulatedPrefix, StringComparison.Ordinal);

    /// <summary>Opens and arms a kernel watchdog, or the emulated one of a lab machine.</summary>
    /// <exception cref="IOException">It is unavailable, or refuses the timeout.</exception>
    public static IWatchdog Open(FeederSettings settings, TimeProvider time, Action<string> log)
    {
        if (IsEmulated(settings.Device))
            return EmulatedWatchdog.Open(settings.Device[EmulatedPrefix.Length..], settings.Timeout);
        var path = WatchdogDevices.OfThisHost.Resolve(settings.Device);
        return KeptWatchdog.Open(path, () => Arm(path, settings), time, log);
    }

    private static LinuxWatchdog Arm(string path, FeederSettings settings)
    {
        var watchdog = LinuxWatchdog.Open(path, settings.Timeout);
        if (settings.ResetFileOf(watchdog)?.HalvedTimeout() is { } half)
            watchdog.TryShorten(half);
        return watchdog;
    }
}
