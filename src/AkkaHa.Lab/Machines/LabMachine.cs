using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Lab.Machines;

/// <summary>The settings of a lab machine.</summary>
/// <param name="Node">Its node name.</param>
/// <param name="DirectoryPath">The absolute path of the directory for its scripts, PID files, boot ID and logs.</param>
/// <param name="Command">The daemon's program and arguments.</param>
/// <param name="Isolation">How its processes are grouped.</param>
public sealed record LabMachineSettings(
    NodeName Node, string DirectoryPath, IReadOnlyList<string> Command, MachineIsolation Isolation)
{
    /// <summary>Its connection to the lab's networks; null if it uses the host's.</summary>
    public LabPlug? Plug { get; init; }
}

/// <summary>How a lab machine is plugged into a network.</summary>
/// <param name="CommandPrefix">The command prefix that enters its network namespace.</param>
/// <param name="PlugScript">Shell commands to run at power-on.</param>
/// <param name="UnplugScript">Shell commands to run at power-off.</param>
public sealed record LabPlug(IReadOnlyList<string> CommandPrefix, string PlugScript, string UnplugScript);

/// <summary>
/// A group of processes that stands in for a host. It is on while they run, and a power cut sends SIGKILL to all of
/// them, including the guests. All its state is in its directory, so that other processes can control it.
/// </summary>
public sealed class LabMachine
{
    private static readonly TimeSpan ScriptTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan SuspendPollInterval = TimeSpan.FromMilliseconds(5);

    private readonly LabMachineSettings _settings;
    private readonly IToolRunner _tools;
    private readonly TimeProvider _time;

    private LabMachine(LabMachineSettings settings, IToolRunner tools, TimeProvider time)
    {
        _settings = settings;
        _tools = tools;
        _time = time;
    }

    /// <summary>Its node name.</summary>
    public NodeName Node => _settings.Node;

    /// <summary>Its directory.</summary>
    public string DirectoryPath => _settings.DirectoryPath;

    /// <summary>Its power script: <c>power.sh on|off|status</c>.</summary>
    public string PowerScript => Path.Combine(DirectoryPath, "power.sh");

    /// <summary>The file with its boot ID, which changes at each power-on.</summary>
    public string BootIdFile => Path.Combine(DirectoryPath, "boot-id");

    /// <summary>The daemon's log file.</summary>
    public string DaemonLog => Path.Combine(DirectoryPath, "daemon.log");

    private string MachinePidFile => Path.Combine(DirectoryPath, "machine.pid");

    /// <summary>Writes the machine's files. It starts nothing and does not disturb a running machine.</summary>
    public static LabMachine Create(LabMachineSettings settings, IToolRunner tools, TimeProvider time)
    {
        Directory.CreateDirectory(settings.DirectoryPath);
        WriteScript(Path.Combine(settings.DirectoryPath, "init.sh"), MachineScripts.Init(settings));
        WriteScript(Path.Combine(settings.DirectoryPath, "power.sh"), MachineScripts.Power(settings));
        return new LabMachine(settings, tools, time);
    }

    /// <summary>Reads the power state: on while any of its processes is alive.</summary>
    public async Task<PowerState> StatusAsync(CancellationToken cancellationToken = default)
    {
        var result = await ScriptAsync("status", cancellationToken).ConfigureAwait(false);
        return result.Exit.Code switch
        {
            0 => PowerState.On,
            2 => PowerState.Off,
            _ => PowerState.Unknown,
        };
    }

    /// <summary>Creates a new boot ID and starts init and the daemon. Does nothing if it is already on.</summary>
    /// <exception cref="InvalidOperationException">It did not come up.</exception>
    public async Task PowerOnAsync(CancellationToken cancellationToken = default)
    {
        var result = await ScriptAsync("on", cancellationToken).ConfigureAwait(false);
        if (!result.Succeeded)
        {
            throw new InvalidOperationException(
                $"The lab machine {Node} did not come up: {result.LastWords} {LastConsoleLine()}".TrimEnd());
        }
    }

    /// <summary>Cuts its power and waits until all its processes have exited.</summary>
    /// <exception cref="InvalidOperationException">Some are still running.</exception>
    public async Task PowerOffAsync(CancellationToken cancellationToken = default)
    {
        var init = PidFile.Open(MachinePidFile);
        await ScriptAsync("off", cancellationToken).ConfigureAwait(false);
        if (init is not null)
            await init.Exited.IsCompletedWithinAsync(ScriptTimeout, _time, cancellationToken).ConfigureAwait(false);
        if (await StatusAsync(cancellationToken).ConfigureAwait(false) != PowerState.Off)
        {
            throw new InvalidOperationException(
                $"The lab machine {Node} was powered off, but some of its processes are still "
                + $"running (see {DirectoryPath}).");
        }
    }

    /// <summary>Sends SIGKILL to the daemon only. Init and the guests keep running.</summary>
    /// <returns>False if no daemon runs.</returns>
    public async Task<bool> KillDaemonAsync()
    {
        if (DaemonPid() is not { } pid || WatchedProcess.Open(pid) is not { } daemon)
            return false;
        return await daemon.KillAndWaitAsync(ScriptTimeout, _time).ConfigureAwait(false);
    }

    /// <summary>Sends SIGSTOP to the daemon only. Init and the guests keep running.</summary>
    /// <returns>False if no daemon runs.</returns>
    public bool SuspendDaemon() => DaemonPid() is { } pid && LibC.Kill(pid, LibC.SigStop) == 0;

    /// <summary>Restarts a dead daemon within the same boot.</summary>
    /// <returns>False if the machine is off.</returns>
    /// <exception cref="InvalidOperationException">The daemon is still running.</exception>
    public bool StartDaemon()
    {
        if (DaemonPid() is { } pid)
            throw new InvalidOperationException($"The daemon of the lab machine {Node} still runs (process {pid}).");
        const int SigUsr1 = 10;
        return PidFile.Open(MachinePidFile)?.Signal(SigUsr1) == true;
    }

    /// <summary>Suspends all its processes, like a hung host or a paused VM, and waits until none runs.</summary>
    public async Task SuspendAsync(CancellationToken cancellationToken = default)
    {
        IReadOnlyList<ProcessStat> running;
        do
        {
            running = [.. Processes().Where(process => !ProcessStat.IsStopped(process.Id))];
            foreach (var process in running)
                LibC.Kill(process.Id, LibC.SigStop);
            if (running.Count > 0)
                await Task.Delay(SuspendPollInterval, _time, cancellationToken).ConfigureAwait(false);
        }
        while (running.Count > 0);
    }

    /// <summary>Resumes all suspended processes.</summary>
    public void Resume()
    {
        foreach (var process in Processes())
            LibC.Kill(process.Id, LibC.SigCont);
    }

    /// <summary>Its live processes: init with its descendants, and those with the machine's mark.</summary>
    internal IReadOnlyList<ProcessStat> Processes()
    {
        if (PidFile.Open(MachinePidFile) is not { } init)
            return [];
        var all = ProcessStat.ReadAll();
        bool IsNotInitsParent(ProcessStat process) => process.Id != ProcessStat.Read(init.Id)?.ParentId;
        return [.. ProcessTree.Of(init.Id, all)
            .Concat(all.Where(process => !process.IsDead && IsNotInitsParent(process) && IsMarked(process.Id)))
            .DistinctBy(process => process.Id)];
    }

    /// <summary>The daemon's PID in the host's namespace; null if it is not running.</summary>
    public int? DaemonPid()
    {
        if (PidFile.Open(MachinePidFile) is not { } init || !TryReadNumber(Path.Combine(DirectoryPath, "daemon.pid"), out var inner))
            return null;
        return ProcessStat.ReadAll()
            .Where(process => process.ParentId == init.Id && !process.IsDead && IdInItsNamespace(process.Id) == inner)
            .Select(process => (int?)process.Id).FirstOrDefault();
    }

    private static void WriteScript(string path, string text)
    {
        File.WriteAllText(path, text.ReplaceLineEndings("\n"));
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    private static bool TryReadNumber(string path, out int number)
    {
        number = 0;
        try
        {
            return int.TryParse(File.ReadAllText(path), NumberStyles.AllowTrailingWhite, CultureInfo.InvariantCulture, out number);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    // "NSpid:	4711	2": one id for each nested namespace, the innermost last.
    private static int IdInItsNamespace(int pid)
    {
        try
        {
            var line = File.ReadLines(string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/status"))
                .FirstOrDefault(line => line.StartsWith("NSpid:", StringComparison.Ordinal));
            return line is null ? pid : int.Parse(line.Split('\t')[^1], CultureInfo.InvariantCulture);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }

    private bool IsMarked(int pid)
    {
        try
        {
            return File.ReadAllText(string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/environ")).Split('\0')
                .Contains($"{MachineMark.Variable}={DirectoryPath}", StringComparer.Ordinal);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private Task<ToolResult> ScriptAsync(string action, CancellationToken cancellationToken) =>
        _tools.RunAsync(new ToolCommand(PowerScript, [action], ScriptTimeout), cancellationToken);

    private string LastConsoleLine()
    {
        try
        {
            return File.ReadLines(Path.Combine(DirectoryPath, "console.log")).LastOrDefault() ?? "";
        }
        catch (IOException)
        {
            return "";
        }
    }
}
