using System.ComponentModel;
using AkkaHa.Core.State;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Host;

/// <summary>
/// The systemd unit that the daemon runs in. Its guests and the feeder of its watchdog outlive the daemon, which systemd allows only to a unit that says so
/// (systemd.kill(5), systemd.exec(5), systemd.service(5)).
/// </summary>
internal static class ServiceUnit
{
    private const string RuntimeRoot = "/run";
    private const string GuestTarget = "virt-guest-shutdown.target";
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly string[] Asked =
        ["KillMode", "Delegate", "RuntimeDirectory", "RuntimeDirectoryPreserve", "After", "Wants"];

    /// <summary>The service that a process belongs to; null if it belongs to none.</summary>
    /// <param name="cgroups">What <c>/proc/PID/cgroup</c> says: a line <c>0::/system.slice/akkaha.service</c>, or <c>1:name=systemd:…</c>.</param>
    public static string? NameIn(string cgroups) => cgroups.Split('\n')
        .Where(line => line.StartsWith("0::", StringComparison.Ordinal) || line.Contains(":name=systemd:", StringComparison.Ordinal))
        .SelectMany(line => line[(line.LastIndexOf(':') + 1)..].Split('/'))
        .LastOrDefault(part => part.EndsWith(".service", StringComparison.Ordinal));

    /// <summary>What is wrong with the unit that this process runs in, one sentence each; nothing if it runs in none.</summary>
    /// <param name="runDirectory">The run directory of the guests.</param>
    /// <param name="usesLibvirt">Whether the node has the libvirt driver.</param>
    /// <param name="tools">Runs <c>systemctl</c>.</param>
    /// <param name="cancellationToken">Ends the question.</param>
    public static async Task<IReadOnlyList<string>> ProblemsAsync(
        string runDirectory, bool usesLibvirt, IToolRunner tools, CancellationToken cancellationToken = default)
    {
        if (OwnName() is not { } unit)
            return [];
        try
        {
            var result = await tools.RunAsync(new ToolCommand("systemctl", ["show", "--property=" + string.Join(',', Asked), unit], Timeout), cancellationToken).ConfigureAwait(false);
            return result.Succeeded
                ? Problems(unit, result.Output, runDirectory, usesLibvirt)
                : [
                    $"{unit}: systemctl did not report the unit's settings ({result.LastWords}); "
                    + "guests may not survive a daemon restart."];
        }
        catch (Exception e) when (e is ToolMissingException or Win32Exception)
        {
            return [
                $"{unit}: cannot run systemctl to read the unit's settings ({e.Message}); "
                + "guests may not survive a daemon restart."];
        }
    }

    /// <summary>
    /// Whether the host is being shut down or rebooted, and not only the daemon stopped: its guests end with it. Systemd has a job for the target that it is going to
    /// (systemd.special(7)).
    /// </summary>
    /// <param name="tools">Runs <c>systemctl</c>.</param>
    /// <returns>How it goes; null where it stays.</returns>
    public static async Task<LeaveKind?> HostGoesAsync(IToolRunner tools)
    {
        try
        {
            var jobs = (await tools.RunAsync(new ToolCommand("systemctl", ["list-jobs", "--full", "--no-legend"], Timeout)).ConfigureAwait(false)).Output;
            var units = jobs.Split('\n').Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Where(job => job.Length > 1).Select(job => job[1]).ToHashSet(StringComparer.Ordinal);
            return units.Overlaps(["reboot.target", "soft-reboot.target", "kexec.target"]) ? LeaveKind.Reboot
                : units.Overlaps(["poweroff.target", "halt.target", "shutdown.target"]) ? LeaveKind.Shutdown
                : null;
        }
        catch (Exception e) when (e is ToolMissingException or Win32Exception)
        {
            return null;
        }
    }

    /// <summary>What is wrong with a unit.</summary>
    /// <param name="unit">Its name.</param>
    /// <param name="properties">What <c>systemctl show</c> says: a line <c>KillMode=process</c> for each.</param>
    /// <param name="runDirectory">The run directory of the guests.</param>
    /// <param name="usesLibvirt">Whether the node has the libvirt driver.</param>
    public static IReadOnlyList<string> Problems(string unit, string properties, string runDirectory, bool usesLibvirt = false)
    {
        var values = properties.Split('\n').Select(line => line.Split('=', 2)).Where(pair => pair.Length == 2).ToDictionary(pair => pair[0], pair => pair[1].Trim(), StringComparer.Ordinal);
        string Of(string name) => values.GetValueOrDefault(name, "");
        var problems = new List<string>();
        if (Of("KillMode") is "control-group" or "mixed")
            problems.Add(
                $"{unit}: KillMode={Of("KillMode")} kills the guests and the watchdog feeder whenever the daemon "
                + "stops or restarts, and the watchdog then resets the node. Set KillMode=process.");
        if (Of("RuntimeDirectoryPreserve") is "no" or "restart"
            && Of("RuntimeDirectory").Split(' ', StringSplitOptions.RemoveEmptyEntries).Any(folder => IsIn(runDirectory, Path.Combine(RuntimeRoot, folder))))
            problems.Add(
                $"{unit}: systemd empties {runDirectory} when the daemon stops, so running guests can no longer be "
                + "shut down cleanly or migrated. Set RuntimeDirectoryPreserve=yes.");
        if (Of("Delegate") == "no")
            problems.Add($"{unit}: a guest that runs out of memory stops the daemon as well, since its control group is not delegated. Set Delegate=yes.");
        bool Names(string name) => Of(name).Split(' ').Contains(GuestTarget);
        if (usesLibvirt && !(Names("After") && Names("Wants")))
            problems.Add(
                $"{unit}: systemd kills libvirt's guests at a shutdown or reboot before the daemon can move them. "
                + $"Set Wants={GuestTarget} and After={GuestTarget}.");
        if (problems.Count > 0)
            problems.Add(
                $"{unit}: to fix this, run 'systemctl edit {unit}' and 'systemctl daemon-reload'; "
                + "no restart is needed. See config/akkaha.service for a complete unit.");
        return problems;
    }

    /// <summary>The service that this process belongs to; null if it belongs to none.</summary>
    internal static string? OwnName()
    {
        try
        {
            return NameIn(File.ReadAllText("/proc/self/cgroup"));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static bool IsIn(string path, string folder) =>
        (Path.TrimEndingDirectorySeparator(path) + "/").StartsWith(Path.TrimEndingDirectorySeparator(folder) + "/", StringComparison.Ordinal);
}
