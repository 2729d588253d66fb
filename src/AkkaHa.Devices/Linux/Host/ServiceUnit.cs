using System.ComponentModel;
using AkkaHa.Core.State;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>
/// The daemon's systemd unit. Guests and the watchdog feeder outlive the daemon only if the unit is configured for that
/// (systemd.kill(5), systemd.exec(5), systemd.service(5)).
/// </summary>
internal static class ServiceUnit
{
    private const string RuntimeRoot = "/run";
    private const string GuestTarget = "virt-guest-shutdown.target";
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly string[] QueriedProperties =
        ["KillMode", "Delegate", "RuntimeDirectory", "RuntimeDirectoryPreserve", "After", "Wants"];

    /// <summary>The service that a process belongs to; null if it belongs to none.</summary>
    /// <param name="cgroups">
    /// The content of <c>/proc/PID/cgroup</c>, with a line such as <c>0::/system.slice/akkaha.service</c> or
    /// <c>1:name=systemd:…</c>.
    /// </param>
    public static string? NameIn(string cgroups) => cgroups.Split('\n')
        .Where(line => line.StartsWith("0::", StringComparison.Ordinal)
            || line.Contains(":name=systemd:", StringComparison.Ordinal))
        .SelectMany(line => line[(line.LastIndexOf(':') + 1)..].Split('/'))
        .LastOrDefault(part => part.EndsWith(".service", StringComparison.Ordinal));

    /// <summary>The problems of this process's unit, one sentence each; empty if it runs in no unit.</summary>
    public static async Task<IReadOnlyList<string>> ProblemsAsync(
        string runDirectory, bool usesLibvirt, IToolRunner tools, CancellationToken cancellationToken = default)
    {
        if (OwnName() is not { } unit)
            return [];
        try
        {
            var show = new ToolCommand("systemctl", ["show", "--property=" + string.Join(',', QueriedProperties), unit], Timeout);
            var result = await tools.RunAsync(show, cancellationToken).ConfigureAwait(false);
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
    /// Whether the host is shutting down or rebooting, which stops its guests; null if only the daemon is stopping.
    /// systemd has a job for the target that it is entering (systemd.special(7)).
    /// </summary>
    public static async Task<LeaveKind?> HostShutdownKindAsync(IToolRunner tools, string systemctl = "systemctl")
    {
        var jobs = await JobsAsync(tools, systemctl).ConfigureAwait(false);
        var units = jobs.Select(job => job.Unit).ToHashSet(StringComparer.Ordinal);
        return units.Overlaps(["reboot.target", "soft-reboot.target", "kexec.target"]) ? LeaveKind.Reboot
            : units.Overlaps(["poweroff.target", "halt.target", "shutdown.target"]) ? LeaveKind.Shutdown
            : null;
    }

    /// <summary>
    /// Whether systemd stops the unit only to start it again. The job keeps the type <c>restart</c> until the unit has
    /// stopped, and <c>try-restart</c> takes that type too.
    /// </summary>
    public static async Task<bool> IsRestartingAsync(IToolRunner tools, string unit) =>
        (await JobsAsync(tools, "systemctl").ConfigureAwait(false)).Contains((unit, "restart"));

    private static async Task<List<(string Unit, string Type)>> JobsAsync(IToolRunner tools, string systemctl)
    {
        try
        {
            var listJobs = new ToolCommand(systemctl, ["list-jobs", "--full", "--no-legend"], Timeout);
            var jobs = (await tools.RunAsync(listJobs).ConfigureAwait(false)).Output;
            return
            [
                .. jobs.Split('\n').Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
                    .Where(job => job.Length > 2).Select(job => (job[1], job[2])),
            ];
        }
        catch (Exception e) when (e is ToolMissingException or Win32Exception)
        {
            return [];
        }
    }

    /// <summary>The problems of a unit, given its properties as <c>systemctl show</c> prints them.</summary>
    public static IReadOnlyList<string> Problems(string unit, string properties, string runDirectory, bool usesLibvirt = false)
    {
        var values = properties.Split('\n').Select(line => line.Split('=', 2)).Where(pair => pair.Length == 2)
            .ToDictionary(pair => pair[0], pair => pair[1].Trim(), StringComparer.Ordinal);
        string Of(string name) => values.GetValueOrDefault(name, "");
        var problems = new List<string>();
        if (Of("KillMode") is "control-group" or "mixed")
            problems.Add(
                $"{unit}: KillMode={Of("KillMode")} kills the guests and the watchdog feeder whenever the daemon "
                + "stops or restarts, and the watchdog then resets the node. Set KillMode=process.");
        var emptiesRunDirectory = Of("RuntimeDirectoryPreserve") is "no" or "restart"
            && Of("RuntimeDirectory").Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Any(directory => IsIn(runDirectory, Path.Combine(RuntimeRoot, directory)));
        if (emptiesRunDirectory)
            problems.Add(
                $"{unit}: systemd empties {runDirectory} when the daemon stops, so running guests can no longer be "
                + "shut down cleanly or migrated. Set RuntimeDirectoryPreserve=yes.");
        if (Of("Delegate") == "no")
            problems.Add(
                $"{unit}: a guest that runs out of memory stops the daemon as well, since its control group is not delegated. Set Delegate=yes.");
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
    internal static string? OwnName() => BestEffort.ReadText("/proc/self/cgroup") is { } text ? NameIn(text) : null;

    private static bool IsIn(string path, string directory) =>
        (Path.TrimEndingDirectorySeparator(path) + "/")
            .StartsWith(Path.TrimEndingDirectorySeparator(directory) + "/", StringComparison.Ordinal);
}
