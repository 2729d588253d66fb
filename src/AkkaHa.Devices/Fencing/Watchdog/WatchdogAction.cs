using System.Text.RegularExpressions;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>Finds watchdog drivers that are configured to let the host run on when they expire.</summary>
/// <param name="root">The directory that has <c>sys</c>, <c>proc</c> and the modprobe files.</param>
/// <param name="kernelLog">Reads the kernel's log.</param>
internal sealed partial class WatchdogAction(string root, Func<string> kernelLog)
{
    private static readonly string[] _modprobeDirectories =
        ["etc/modprobe.d", "run/modprobe.d", "usr/local/lib/modprobe.d", "usr/lib/modprobe.d", "lib/modprobe.d"];

    public static WatchdogAction OfThisHost { get; } = new("/", KernelLog.Read);

    public static string AlarmOnly(string identity) =>
        $"its watchdog ({identity}) only raises an alarm; set akkaha.watchdog.device = {WatchdogDevices.Default}, "
        + "which chooses one that resets the host";

    /// <summary>Why the watchdog resets nothing, with the remedy; null if nothing shows that.</summary>
    public string? WhyNoReset(WatchdogFacts watchdog) =>
        watchdog.IsAlarmOnly ? AlarmOnly(watchdog.Identity)
        : watchdog.Identity == "IPMI" && Read("sys/module/ipmi_watchdog/parameters/action").Trim() == "none"
            ? "its watchdog (IPMI) has action=none, so it never resets the host; load ipmi_watchdog with action=reset"
        : watchdog.IsSoftware && IsSoftdogRebootOff()
            ? "its watchdog (softdog) has soft_noboot, so it never resets the host; load softdog without that option"
        : null;

    // sysfs hides this parameter. The driver logs it when it loads, but the log may have been overwritten since.
    private bool IsSoftdogRebootOff()
    {
        if (LoggedNoBoot().Matches(kernelLog()) is [.., var logged])
            return logged.Groups[1].Value != "0";
        var files = _modprobeDirectories.Select(directory => Path.Combine(root, directory)).Where(Directory.Exists)
            .SelectMany(directory => Directory.GetFiles(directory, "*.conf"))
            .DistinctBy(Path.GetFileName).OrderBy(Path.GetFileName, StringComparer.Ordinal);
        var options = string.Join('\n', files.Append("proc/cmdline").Select(Read))
            .Replace("\\\n", " ", StringComparison.Ordinal);
        return ConfiguredNoBoot().Matches(options) is [.., var configured] && configured.Groups[1].Value != "0";
    }

    private string Read(string file)
    {
        try
        {
            return File.ReadAllText(Path.Combine(root, file));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    [GeneratedRegex(@"softdog: initialized\. soft_noboot=(-?\d+)")]
    private static partial Regex LoggedNoBoot();

    [GeneratedRegex(
        @"(?:^[ \t]*options[ \t]+softdog[ \t][^#\n]*?|^[^#\n]*\bsoftdog\.)soft[_-]noboot=""?(\w+)", RegexOptions.Multiline)]
    private static partial Regex ConfiguredNoBoot();
}
