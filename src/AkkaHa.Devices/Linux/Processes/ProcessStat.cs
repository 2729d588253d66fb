using System.Globalization;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>A process as described by <c>/proc/PID/stat</c>.</summary>
/// <param name="Id">Process id.</param>
/// <param name="State">The kernel's letter: R, S, D, T, Z …</param>
/// <param name="ParentId">The parent's id.</param>
/// <param name="SessionId">The session.</param>
/// <param name="StartTicks">The start time in clock ticks since boot. With the id, it identifies the process.</param>
internal sealed record ProcessStat(int Id, char State, int ParentId, int SessionId, long StartTicks)
{
    /// <summary>Clock ticks in a second; the kernel's interface has fixed it at 100.</summary>
    public const int TicksPerSecond = 100;

    private const int FieldsRead = 49;

    // PF_KTHREAD
    private const uint KernelThreadFlag = 0x200000;

    /// <summary>
    /// Whether all its threads are zombies or gone, so that it holds no file and writes nothing. A thread that is
    /// blocked on a storage survives a kill, and may still write while the process looks like a zombie.
    /// </summary>
    public bool IsDead => State is 'Z' or 'X' or 'x';

    /// <summary>The short name of at most 15 characters: that of its program, unless it has renamed itself.</summary>
    public string Name { get; init; } = "";

    /// <summary>
    /// Whether it has an address space. Kernel threads have none, and a killed process releases its own before it waits
    /// for its last writes and closes its files.
    /// </summary>
    public bool HasMemory { get; init; }

    /// <summary>Whether it is a kernel thread with an id of its own.</summary>
    public bool IsKernelThread { get; init; }

    /// <summary>Its directory in <c>/proc</c>, or that of a surviving thread if the main thread has exited.</summary>
    internal string ProcDirectory => FormattableString.Invariant($"/proc/{Id}/{Thread}");

    /// <summary>
    /// Where its stack, arguments and environment lie, which each exec changes. It is null during an exec, and if the
    /// process has no memory or is inaccessible.
    /// </summary>
    internal string? MemoryLayout { get; private init; }

    private string Thread { get; init; } = "";

    /// <summary>Reads one process; null if there is none.</summary>
    public static ProcessStat? Read(int pid)
    {
        var stat = ProcFs.OrDefault(() => Parse(ProcFs.ReadText(ProcFs.PathOf(pid, "stat"))));
        return stat is { IsDead: true } && LivingThread(pid) is { } thread
            ? stat with
            {
                State = thread.State,
                HasMemory = thread.HasMemory,
                Thread = FormattableString.Invariant($"task/{thread.Id}/"),
            }
            : stat;
    }

    /// <summary>A surviving thread of a process whose main thread has exited; null if there is none.</summary>
    private static ProcessStat? LivingThread(int pid) => ProcFs.OrDefault(() => Tasks(pid)
        // A thread that exits during the scan must not hide one that is still writing.
        .Select(task => ProcFs.OrDefault(() => ReadThread(task)))
        .FirstOrDefault(thread => thread is { IsDead: false }));

    private static IEnumerable<string> Tasks(int pid) => Directory.EnumerateDirectories(ProcFs.PathOf(pid, "task"));

    private static ProcessStat? ReadThread(string task) => Parse(ProcFs.ReadText(task + "/stat"));

    /// <summary>Reads all current processes.</summary>
    public static IReadOnlyList<ProcessStat> ReadAll() => [.. ProcFs.ProcessIds().Select(Read).OfType<ProcessStat>()];

    /// <summary>How long the process has been running, by the kernel's clock.</summary>
    public TimeSpan Uptime()
    {
        var sinceBoot = ProcFs.ReadText("/proc/uptime").Split(' ')[0];
        var uptime = double.Parse(sinceBoot, CultureInfo.InvariantCulture) - ((double)StartTicks / TicksPerSecond);
        return TimeSpan.FromSeconds(Math.Max(0, uptime));
    }

    /// <summary>
    /// Whether all threads of a process are suspended, which SIGSTOP does one by one; true if there is no such process.
    /// </summary>
    public static bool IsStopped(int pid)
    {
        if (Read(pid) is { IsDead: false, State: not ('T' or 't') })
            return false;
        try
        {
            return Tasks(pid).Select(ReadThread)
                .All(thread => thread is null or { State: 'T' or 't' } or { IsDead: true });
        }
        catch (IOException)
        {
            return Read(pid) is null or { IsDead: true };
        }
    }

    internal static ProcessStat? Parse(string text)
    {
        // The name is in parentheses and may contain parentheses and spaces, so it ends at the last ')'.
        var nameStart = text.IndexOf('(', StringComparison.Ordinal);
        var nameEnd = text.LastIndexOf(')');
        if (nameStart < 0 || nameEnd < nameStart)
            return null;
        var rest = text.AsSpan(nameEnd + 1);
        Span<Range> at = stackalloc Range[FieldsRead + 1];
        var count = rest.Split(at, ' ', StringSplitOptions.RemoveEmptyEntries);
        if (count < 21)
            return null;
        var hasLayout = count >= FieldsRead && rest[at[48]] is not "0";
        return new ProcessStat(
            int.Parse(text.AsSpan(0, nameStart), CultureInfo.InvariantCulture),
            rest[at[0]][0],
            int.Parse(rest[at[1]], CultureInfo.InvariantCulture),
            int.Parse(rest[at[3]], CultureInfo.InvariantCulture),
            long.Parse(rest[at[19]], CultureInfo.InvariantCulture))
        {
            Name = text[(nameStart + 1)..nameEnd],
            HasMemory = rest[at[20]] is not "0",
            IsKernelThread = (uint.Parse(rest[at[6]], CultureInfo.InvariantCulture) & KernelThreadFlag) != 0,
            MemoryLayout = hasLayout ? $"{rest[at[25]]} {rest[at[45]]} {rest[at[48]]}" : null,
        };
    }
}
