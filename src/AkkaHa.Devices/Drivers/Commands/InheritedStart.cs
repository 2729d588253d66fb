using AkkaHa.Devices.Drivers.Inventory;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Commands;

/// <summary>
/// A start command that an earlier daemon called. It outlives that daemon, and could start the guest after it was found
/// not to run. It is therefore found in the process table and killed before the guest is reported as stopped.
/// </summary>
internal static class InheritedStart
{
    public const string Variable = "AKKAHA_START";

    private const string RunDirectoryVariable = "AKKAHA_RUN_DIRECTORY";

    /// <summary>Marks a start command's environment, so that it is recognized even if the settings change.</summary>
    public static ToolCommand Marked(
        ToolCommand start, GuestRecord record, string runDirectory, Predicate<ProcessStat> spares) => start with
    {
        Environment = new Dictionary<string, string?>(start.Environment)
        {
            [Variable] = MarkOf(record),
            [RunDirectoryVariable] = runDirectory,
        },
        Spares = spares,
    };

    /// <summary>
    /// Kills the processes that a guest's start has left, even in other sessions: they could start the guest long after
    /// the command has exited. A process that has lost the mark descends from the <see cref="StartKeeper"/>, which has
    /// it. <paramref name="ofAnyStart"/> includes earlier starts. That is the last resort: they may have left a server,
    /// such as tmux, in which other guests run.
    /// </summary>
    /// <returns>False if a process cannot be killed.</returns>
    public static async Task<bool> KillAllAsync(
        GuestRecord record, string runDirectory, Predicate<ProcessStat> spares, TimeSpan timeout, TimeProvider time,
        bool ofAnyStart = false)
    {
        var started = time.GetTimestamp();
        // Two clean scans are needed: a process that exits during a scan may have forked just before.
        for (var isClean = false; ;)
        {
            var left = MarkedProcesses(record, runDirectory, ofAnyStart).FindAll(process => !spares(process.Stat));
            if (left.Count == 0 && isClean)
                return true;
            isClean = left.Count == 0;
            if (!await KillTreesAsync(left, spares, timeout, time).ConfigureAwait(false)
                || time.GetElapsedTime(started) > timeout)
                return false;
        }
    }

    /// <summary>
    /// Kills the command and everything that it started. If the command has already exited, the guest may be running,
    /// and is left alone.
    /// </summary>
    /// <returns>False if a process cannot be killed.</returns>
    public static async Task<bool> AbortAsync(
        GuestRecord record, ToolCommand start, string runDirectory, Predicate<ProcessStat> spares, TimeSpan timeout,
        TimeProvider time)
    {
        var commands = Commands(record, start);
        return commands.Count == 0
            || (await KillTreesAsync(commands, spares, timeout, time).ConfigureAwait(false)
                && await KillAllAsync(record, runDirectory, spares, timeout, time).ConfigureAwait(false));
    }

    /// <summary>
    /// The live processes of the start command itself. <paramref name="start"/> is the current command, for records
    /// without start arguments.
    /// </summary>
    public static List<HostProcess> Commands(GuestRecord record, ToolCommand start)
    {
        // Child processes inherit the mark, but only the command itself also has its arguments.
        var wanted = record.StartArguments is { } arguments
            ? new ToolCommand(start.Program, arguments, start.Timeout)
            {
                Environment = new Dictionary<string, string?> { [Variable] = MarkOf(record) },
            }
            : start;
        return HostInventory.CallsOf(wanted);
    }

    /// <summary>The run directories of all starts on this host that have left a process.</summary>
    public static IEnumerable<string> RunDirectories() => (
        from process in HostInventory.Processes()
        let directory = process.Variable(RunDirectoryVariable)
        where directory is not null && !process.IsOfAnotherMachine
        select directory).Distinct();

    /// <summary>The processes that have the mark of a guest's start.</summary>
    public static List<HostProcess> MarkedProcesses(GuestRecord record, string runDirectory, bool ofAnyStart)
    {
        bool IsMeant(string? mark) => mark == MarkOf(record)
            || (ofAnyStart && mark?.StartsWith(record.Name + " ", StringComparison.Ordinal) == true);
        bool HasMark(HostProcess process) =>
            process.Variable(RunDirectoryVariable) == runDirectory && IsMeant(process.Variable(Variable));
        return [.. HostInventory.Processes().Where(HasMark)];
    }

    private static async Task<bool> KillTreesAsync(
        List<HostProcess> roots, Predicate<ProcessStat> spares, TimeSpan timeout, TimeProvider time)
    {
        foreach (var process in roots.SelectMany(root => ProcessTree.Kill(root.Id, spares)).ToList())
        {
            if (WatchedProcess.Open(process) is { } left
                && !await left.KillAndWaitAsync(timeout, time).ConfigureAwait(false))
                return false;
        }

        return true;
    }

    private static string MarkOf(GuestRecord record) => $"{record.Name} {GuestToken.Format(record.Token)}";
}
