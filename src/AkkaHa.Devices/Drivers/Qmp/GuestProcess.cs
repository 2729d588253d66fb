using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Qmp;

/// <summary>A guest's process. Its name comes from its pidfile's, and its UUID from its command line.</summary>
internal sealed record GuestProcess(int Id, string Name, Guid Uuid)
{
    /// <summary>
    /// Finds the guests of a run directory by their command lines. A command line exists as soon as the process does,
    /// while a pidfile can be late, stale or missing.
    /// </summary>
    public static IReadOnlyList<GuestProcess> FindAll(string runDirectory)
    {
        // The path is normalized, because a running guest that is not found would be treated as dead.
        var directory = Path.TrimEndingDirectorySeparator(Path.GetFullPath(runDirectory));
        return [.. ProcessStat.ReadAll().Where(process => !process.IsDead)
            .Select(process => Of(process, directory)).OfType<GuestProcess>()];
    }

    /// <summary>
    /// Another run directory in which a guest of this node is alive; null if there is none. Only the process table is
    /// consulted, not files.
    /// </summary>
    public static string? OtherDirectory(string runDirectory, NodeName node)
    {
        var directory = Path.TrimEndingDirectorySeparator(Path.GetFullPath(runDirectory));
        var machine = Environment.GetEnvironmentVariable(MachineMark.Variable);
        foreach (var process in ProcessStat.ReadAll().Where(process => !process.IsDead))
        {
            if (process.Arguments() is not { } arguments
                || ProcessStat.ValueOf(arguments, "-pidfile") is not { } pidFile
                || ProcessStat.ValueOf(arguments, "-uuid") is null)
                continue;
            if (Path.GetDirectoryName(pidFile) is { } other && other != directory && IsOfThisNode(process, arguments))
                return other;
        }

        return null;

        bool IsOfThisNode(ProcessStat process, string[] arguments) =>
            arguments.Any(argument =>
                argument == node.Value || argument.EndsWith(",string=" + node.Value, StringComparison.Ordinal))
            && GuestToken.OfProcess(process.Id) is not null
            && ProcessStat.VariableOf(process.Id, MachineMark.Variable) == machine;
    }

    private static GuestProcess? Of(ProcessStat process, string runDirectory)
    {
        if (process.Arguments() is not { } arguments)
            return null;
        var pidFile = ProcessStat.ValueOf(arguments, "-pidfile");
        if (pidFile is null || Path.GetDirectoryName(pidFile) != runDirectory)
            return null;
        if (!Guid.TryParse(ProcessStat.ValueOf(arguments, "-uuid"), out var uuid))
            return null;
        return new GuestProcess(process.Id, Path.GetFileNameWithoutExtension(pidFile), uuid);
    }
}
