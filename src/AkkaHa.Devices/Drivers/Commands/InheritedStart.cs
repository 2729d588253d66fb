using System.Globalization;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Commands;

/// <summary>
/// The command of a start that an earlier daemon called: it goes on when that daemon has ended, and would let the guest run after it was found
/// not to. So it is looked for in the process table and ended before anybody says that the guest does not run.
/// </summary>
internal static class InheritedStart
{
    private const string Variable = "AKKAHA_START";
    private const string PlaceVariable = "AKKAHA_RUN_DIRECTORY";

    /// <summary>The command of a start with a mark by which it is known again, whatever the settings are by then.</summary>
    public static ToolCommand Marked(ToolCommand start, GuestRecord record, string runDirectory, Predicate<ProcessStat> spares) => start with
    {
        Environment = new Dictionary<string, string?>(start.Environment) { [Variable] = MarkOf(record), [PlaceVariable] = runDirectory },
        Spares = spares,
    };

    /// <summary>Whether a process bears the mark of any start.</summary>
    public static bool IsMarked(ProcessStat process) => ProcessStat.VariableOf(process.Id, Variable) is not null;

    /// <summary>
    /// Kills what the start of a guest has left running, also in sessions of their own: it may let the guest run when its command has long ended. What has
    /// lost the mark descends from the <see cref="StartKeeper"/>, which has it.
    /// </summary>
    /// <param name="record">The guest, with the token of its start.</param>
    /// <param name="runDirectory">Where the node keeps its records.</param>
    /// <param name="spares">What lives on.</param>
    /// <param name="patience">How long it may take to end.</param>
    /// <param name="time">The clock.</param>
    /// <param name="ofAnyStart">Whether what its earlier starts have left is killed, too. That is the last resort: it may be a server that other guests run in, such as that of tmux.</param>
    /// <returns>False if something cannot be ended.</returns>
    public static async Task<bool> KillAllAsync(GuestRecord record, string runDirectory, Predicate<ProcessStat> spares, TimeSpan patience, TimeProvider time, bool ofAnyStart = false)
    {
        var started = time.GetTimestamp();
        // One that ends while the table is read may have started another one just before.
        for (var isClean = false; ;)
        {
            var left = Left(record, runDirectory, ofAnyStart).FindAll(process => !spares(process));
            if (left.Count == 0 && isClean)
                return true;
            isClean = left.Count == 0;
            if (!await KillTreesAsync(left, spares, patience, time).ConfigureAwait(false) || time.GetElapsedTime(started) > patience)
                return false;
        }
    }

    /// <summary>Ends the command with everything it has started. Where it has ended by itself, the guest may run, and is left alone.</summary>
    /// <param name="record">The guest that it starts.</param>
    /// <param name="start">How a start of it is called now: for records that do not tell how it was called.</param>
    /// <param name="runDirectory">Where the node keeps its records.</param>
    /// <param name="spares">What lives on.</param>
    /// <param name="patience">How long it may take to end.</param>
    /// <param name="time">The clock.</param>
    /// <returns>False if it cannot be ended.</returns>
    public static async Task<bool> EndAsync(GuestRecord record, ToolCommand start, string runDirectory, Predicate<ProcessStat> spares, TimeSpan patience, TimeProvider time)
    {
        var commands = Commands(record, start);
        return commands.Count == 0
            || (await KillTreesAsync(commands, spares, patience, time).ConfigureAwait(false) && await KillAllAsync(record, runDirectory, spares, patience, time).ConfigureAwait(false));
    }

    /// <summary>The processes of the command, as long as it has not ended.</summary>
    public static List<ProcessStat> Commands(GuestRecord record, ToolCommand start)
    {
        // What the command has started inherits the mark; only the command itself has its arguments, too.
        var wanted = record.StartArguments is { } arguments
            ? new ToolCommand(start.Program, arguments, start.Timeout) { Environment = new Dictionary<string, string?> { [Variable] = MarkOf(record) } }
            : start;
        return [.. ProcessStat.ReadAll().Where(p => !p.IsDead && IsCallOf(p.Id, wanted))];
    }

    /// <summary>The run directories of all starts on this machine that have left something running.</summary>
    public static IEnumerable<string> RunDirectories() => (
        from process in ProcessStat.ReadAll()
        where !process.IsDead
        let folder = ProcessStat.VariableOf(process.Id, PlaceVariable)
        where folder is not null && !MachineMark.IsOfAnother(process.Id)
        select folder).Distinct();

    /// <summary>The processes that bear the mark of a guest's start.</summary>
    public static List<ProcessStat> Left(GuestRecord record, string runDirectory, bool ofAnyStart)
    {
        bool IsMeant(string? mark) => mark == MarkOf(record) || (ofAnyStart && mark?.StartsWith(record.Name + " ", StringComparison.Ordinal) == true);
        return [.. ProcessStat.ReadAll().Where(p => !p.IsDead && ProcessStat.VariableOf(p.Id, PlaceVariable) == runDirectory && IsMeant(ProcessStat.VariableOf(p.Id, Variable)))];
    }

    private static async Task<bool> KillTreesAsync(List<ProcessStat> roots, Predicate<ProcessStat> spares, TimeSpan patience, TimeProvider time)
    {
        foreach (var process in roots.SelectMany(root => ProcessTree.Kill(root.Id, spares)).ToList())
        {
            if (WatchedProcess.Open(process) is { } left && !await left.KillAndWaitAsync(patience, time).ConfigureAwait(false))
                return false;
        }

        return true;
    }

    private static string MarkOf(GuestRecord record) => $"{record.Name} {GuestToken.Format(record.Token)}";

    // An interpreter may stand before the program; and agents are told by their environment alone which guest is meant.
    internal static bool IsCallOf(int processId, ToolCommand command) =>
        Read(processId, "cmdline") is { } arguments && arguments.TakeLast(command.Arguments.Count).SequenceEqual(command.Arguments)
        && Read(processId, "environ") is { } environment && command.Environment.All(variable => environment.Contains($"{variable.Key}={variable.Value}"));

    private static string[]? Read(int processId, string file)
    {
        try
        {
            return ProcessMemory.Read(string.Create(CultureInfo.InvariantCulture, $"/proc/{processId}/{file}"))?.Split('\0', StringSplitOptions.RemoveEmptyEntries);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException && !FileShortage.IsBehind(e))
        {
            return null;
        }
    }
}
