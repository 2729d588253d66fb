using System.Globalization;

namespace AkkaHa.Devices.Processes;

/// <summary>What <c>/proc/PID/stat</c> says of a process.</summary>
/// <param name="Id">Process id.</param>
/// <param name="State">The kernel's letter: R, S, D, T, Z …</param>
/// <param name="ParentId">The parent's id.</param>
/// <param name="SessionId">The session.</param>
/// <param name="StartTicks">Start after boot in clock ticks: with the id, the identity of a process.</param>
public sealed record ProcessStat(int Id, char State, int ParentId, int SessionId, long StartTicks)
{
    /// <summary>Clock ticks in a second; the kernel's interface has fixed it at 100.</summary>
    public const int TicksPerSecond = 100;

    /// <summary>
    /// Whether it is a zombie or already gone, with all of its threads: it holds no file and writes nothing. One thread that a storage holds in the
    /// kernel outlives a kill, and may still write while the process looks like a zombie.
    /// </summary>
    public bool IsDead => State is 'Z' or 'X' or 'x';

    /// <summary>The short name, 15 characters at most: that of its program, unless it has given itself another one.</summary>
    public string Name { get; init; } = "";

    /// <summary>
    /// Whether it has memory. Threads of the kernel have none, and a process that was killed gives its own up before it waits for its last writes and closes its files.
    /// </summary>
    public bool HasMemory { get; init; }

    /// <summary>Where the kernel tells of it: of a thread that lives on, where the first one has ended.</summary>
    internal string Folder => FormattableString.Invariant($"/proc/{Id}/{Thread}");

    private string Thread { get; init; } = "";

    /// <summary>Reads one process; null if there is none.</summary>
    public static ProcessStat? Read(int pid)
    {
        string text;
        try
        {
            text = File.ReadAllText(string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/stat"));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException && !FileShortage.IsBehind(e))
        {
            return null;
        }
        var stat = Parse(text);
        return stat is { IsDead: true } && LivingThread(pid) is { } thread ? stat with { State = thread.State, HasMemory = thread.HasMemory, Thread = FormattableString.Invariant($"task/{thread.Id}/") } : stat;
    }

    /// <summary>A thread that lives on in a process whose first one has ended; null where none does.</summary>
    private static ProcessStat? LivingThread(int pid)
    {
        try
        {
            return Directory.EnumerateDirectories(string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/task"))
                .Select(task => Parse(File.ReadAllText(task + "/stat"))).FirstOrDefault(thread => thread is { IsDead: false });
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException && !FileShortage.IsBehind(e))
        {
            // The last of them ended while it was looked at.
            return null;
        }
    }

    /// <summary>The command line. All that is left of one that was killed, or does not let itself be read, is its short name (<see cref="IsNameAlone"/>).</summary>
    /// <returns>Null if there is no such process any more.</returns>
    internal string[]? Arguments()
    {
        try
        {
            return HasMemory && ProcessMemory.Read(Folder + "cmdline") is { Length: > 0 } text ? text.Split('\0') : [Name];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException && !FileShortage.IsBehind(e))
        {
            return null;
        }
    }

    /// <summary>The name of the file that a process runs, by whatever link it was started; null where it has none or does not tell.</summary>
    internal static string? ProgramOf(int pid)
    {
        try
        {
            // An upgrade has replaced the file of many a process.
            return Path.GetFileName(new FileInfo(FormattableString.Invariant($"/proc/{pid}/exe")).LinkTarget?.Replace(" (deleted)", "", StringComparison.Ordinal));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException && !FileShortage.IsBehind(e))
        {
            return null;
        }
    }

    /// <summary>Whether such a command line is a short name, and nobody can tell what else stood there.</summary>
    internal static bool IsNameAlone(string[] arguments) => arguments.Length == 1;

    /// <summary>What stands behind an option on such a command line; null if it is not there.</summary>
    internal static string? ValueOf(string[] arguments, string option)
    {
        var at = Array.IndexOf(arguments, option);
        return at >= 0 && at + 1 < arguments.Length ? arguments[at + 1] : null;
    }

    /// <summary>Whether a process counts its ids as this one does. One that does not runs in a container, or on a machine of a lab, and has a host of its own.</summary>
    internal static bool IsOfThisHost(int pid)
    {
        static string? NamespaceOf(string process) => new FileInfo($"/proc/{process}/ns/pid").LinkTarget;
        try
        {
            return NamespaceOf(pid.ToString(CultureInfo.InvariantCulture)) == NamespaceOf("self");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException && !FileShortage.IsBehind(e))
        {
            return false;
        }
    }

    /// <summary>A variable of the environment that a process was started with; null if it has none or cannot be read.</summary>
    internal static string? VariableOf(int pid, string name)
    {
        try
        {
            return ProcessMemory.Read(string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/environ"))?.Split('\0')
                .FirstOrDefault(variable => variable.StartsWith(name + "=", StringComparison.Ordinal))?[(name.Length + 1)..];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException && !FileShortage.IsBehind(e))
        {
            return null;
        }
    }

    /// <summary>All processes that are there now.</summary>
    public static IReadOnlyList<ProcessStat> ReadAll() =>
        [.. Directory.EnumerateDirectories("/proc")
            .Select(path => int.TryParse(Path.GetFileName(path), NumberStyles.None, CultureInfo.InvariantCulture, out var pid) ? pid : 0)
            .Where(pid => pid > 0)
            .Select(Read)
            .OfType<ProcessStat>()];

    /// <summary>How long the process has lived, by the kernel's clocks.</summary>
    public TimeSpan Uptime()
    {
        var sinceBoot = File.ReadAllText("/proc/uptime").Split(' ')[0];
        var uptime = double.Parse(sinceBoot, CultureInfo.InvariantCulture) - ((double)StartTicks / TicksPerSecond);
        return TimeSpan.FromSeconds(Math.Max(0, uptime));
    }

    /// <summary>Whether every thread of a process stands still (a stop reaches them one by one); true if there is no such process.</summary>
    public static bool IsStopped(int pid)
    {
        try
        {
            return Directory.EnumerateDirectories(string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/task"))
                .All(task => Parse(File.ReadAllText(task + "/stat")) is null or { State: 'T' or 't' } or { IsDead: true });
        }
        catch (IOException)
        {
            return Read(pid) is null or { IsDead: true };
        }
    }

    internal static ProcessStat? Parse(string text)
    {
        // The name stands in brackets and may itself hold brackets and blanks: what counts is the last one.
        var nameStart = text.IndexOf('(', StringComparison.Ordinal);
        var nameEnd = text.LastIndexOf(')');
        if (nameStart < 0 || nameEnd < nameStart)
            return null;
        var fields = text[(nameEnd + 1)..].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (fields.Length < 21)
            return null;
        return new ProcessStat(
            int.Parse(text.AsSpan(0, nameStart), CultureInfo.InvariantCulture),
            fields[0][0],
            int.Parse(fields[1], CultureInfo.InvariantCulture),
            int.Parse(fields[3], CultureInfo.InvariantCulture),
            long.Parse(fields[19], CultureInfo.InvariantCulture))
        {
            Name = text[(nameStart + 1)..nameEnd],
            HasMemory = fields[20] != "0",
        };
    }
}
