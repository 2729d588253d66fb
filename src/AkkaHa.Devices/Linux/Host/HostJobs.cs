using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.State;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>Runs a host's part in rolling maintenance.</summary>
internal interface IHostJobs
{
    /// <summary>Starts the job unless this boot already has. Returns its result, or null while it runs.</summary>
    Task<HostJobResult?> PollAsync(HostJob job);
}

/// <summary>The commands that rolling maintenance may run, each a program with its arguments.</summary>
/// <param name="Commands">The maintenance commands by name.</param>
/// <param name="Reboot">Reboots the host; empty if that is not allowed.</param>
internal sealed record MaintenanceSettings(
    ImmutableSortedDictionary<string, ImmutableList<string>> Commands, ImmutableList<string> Reboot)
{
    /// <summary>Ends a cluster shutdown on this host; empty if that is not allowed.</summary>
    internal ImmutableList<string> PowerOff { get; init; } = [];

    /// <summary>Nothing may run.</summary>
    public static MaintenanceSettings None { get; } = new(ImmutableSortedDictionary<string, ImmutableList<string>>.Empty, []);
}

/// <summary>
/// Runs jobs detached, with their status in files, because an upgrade of AkkaHa restarts the daemon that started it.
/// A job is never killed: that could leave the package manager half done.
/// </summary>
/// <param name="settings">The current settings.</param>
/// <param name="bootDirectory">A directory that lasts as long as this boot.</param>
/// <param name="logFile">Receives the output.</param>
/// <param name="time">The clock.</param>
internal sealed class HostJobs(
    Func<MaintenanceSettings> settings, string bootDirectory, string logFile, TimeProvider time)
    : IHostJobs
{
    private const string Wrapper = """echo "== $(date): $1"; (exec "$@"); echo $? >"$0" """;
    private const int FirstSignalCode = 128;

    private readonly DeviceThread _thread = new("maintenance");
    private readonly Lock _lock = new();

    private string PidPath => Path.Combine(bootDirectory, "job.pid");

    /// <inheritdoc />
    public Task<HostJobResult?> PollAsync(HostJob job) =>
        _thread.RunAsync(() => Poll(job), TimeSpan.FromSeconds(10), time);

    private HostJobResult? Poll(HostJob job)
    {
        var current = settings();
        var missing = Missing(job, current);
        if (missing is not null || job.Phase == RollingPhase.Checking)
            return new(job.Id, missing);
        try
        {
            lock (_lock)
                return Run(job, job.Phase == RollingPhase.Rebooting ? current.Reboot : current.Commands[job.Command]);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ToolMissingException)
        {
            return new(job.Id, $"{job.Boot.Node} cannot run the command: {e.Message}");
        }
    }

    private HostJobResult? Run(HostJob job, ImmutableList<string> command)
    {
        // This may also be the job of an earlier run that was stopped.
        if (PidFile.IsAlive(PidPath))
            return null;
        var status = Path.Combine(bootDirectory, FormattableString.Invariant($"job-{job.Id}"));
        if (File.Exists(status))
            return Result(job, command[0], File.ReadAllText(status));

        File.WriteAllText(status, "");
        var log = ChildStream.AppendTo(logFile);
        using var child = ChildProcess.Start(new ChildOptions("/bin/sh", ["-c", Wrapper, status, .. command])
        {
            Environment = new Dictionary<string, string?> { ["AKKAHA_NODE"] = job.Boot.Node.Value },
            Output = log,
            Error = log,
        });
        PidFile.Write(PidPath, child.Process.Id);
        return null;
    }

    private HostJobResult Result(HostJob job, string program, string status)
    {
        int? code = int.TryParse(status, CultureInfo.InvariantCulture, out var number) ? number : null;
        var isEndedByShutdown = job.Phase == RollingPhase.Rebooting && code is null or > FirstSignalCode;
        var how = code is null ? "was killed" : $"exited with code {status.Trim()}";
        return new(job.Id, code == 0 || isEndedByShutdown ? null : $"{program} {how} on {job.Boot.Node}; see {logFile}");
    }

    private static string? Missing(HostJob job, MaintenanceSettings current)
    {
        if (job.Reboots && current.Reboot.IsEmpty)
            return $"akkaha.maintenance.reboot-command is empty on {job.Boot.Node}";
        var known = string.Join(", ", current.Commands.Keys.DefaultIfEmpty("none"));
        return job.Command.Length > 0 && !current.Commands.ContainsKey(job.Command)
            ? $"{job.Boot.Node} has no '{job.Command}' in akkaha.maintenance.commands (defined: {known})"
            : null;
    }
}
