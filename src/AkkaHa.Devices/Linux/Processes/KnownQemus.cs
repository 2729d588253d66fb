using System.Collections.Concurrent;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>
/// Keeps the command line and environment of each QEMU, which it never changes. Every scan needs those of all guests,
/// and each read of a process's memory is a hand-over to another thread.
/// </summary>
internal static class KnownQemus
{
    private static readonly ConcurrentDictionary<int, Qemu> _known = new();

    /// <summary>What is known of a process; null if it is no QEMU, is new, or has been killed or replaced.</summary>
    public static Qemu? Find(ProcessStat stat) =>
        _known.GetValueOrDefault(stat.Id) is { } known && IsSameProgram(known.Stat, stat) ? known : null;

    /// <summary>Keeps a QEMU's command line, which was read after <paramref name="stat"/>.</summary>
    public static void Add(ProcessStat stat, CommandLine commandLine)
    {
        // A wrapper may have executed QEMU in between.
        if (stat.MemoryLayout is null || ProcFs.Entries(stat.Id, "environ") is not { } environment
            || ProcessStat.Read(stat.Id) is not { } now || !IsSameProgram(stat, now))
            return;
        foreach (var gone in _known.Keys.Where(pid => !Directory.Exists(ProcFs.PathOf(pid, ""))))
            _known.TryRemove(gone, out _);
        _known[stat.Id] = new(stat, commandLine, environment);
    }

    /// <summary>A variable that any process was started with; null if it has none or cannot be read.</summary>
    public static string? VariableOf(int pid, string name)
    {
        var known = _known.ContainsKey(pid) && ProcessStat.Read(pid) is { } stat ? Find(stat) : null;
        return (known?.Environment ?? ProcFs.Entries(pid, "environ"))
            ?.FirstOrDefault(variable => variable.StartsWith(name + "=", StringComparison.Ordinal))?[(name.Length + 1)..];
    }

    private static bool IsSameProgram(ProcessStat known, ProcessStat now) =>
        (known.StartTicks, known.Name, known.MemoryLayout) == (now.StartTicks, now.Name, now.MemoryLayout);

    internal sealed record Qemu(ProcessStat Stat, CommandLine CommandLine, string[] Environment);
}
