using AkkaHa.Core.Model;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Qmp;

/// <summary>A process found in the process table that is a guest of a run directory.</summary>
/// <param name="Id">Process id.</param>
/// <param name="Name">The guest's name, from its pidfile's.</param>
/// <param name="Uuid">The guest's identity, from the command line.</param>
internal sealed record GuestProcess(int Id, string Name, Guid Uuid)
{
    /// <summary>
    /// Finds the guests of a run directory by their command lines: those are there from the first instruction on, while a pidfile can be
    /// late, stale or gone.
    /// </summary>
    public static IReadOnlyList<GuestProcess> FindAll(string runDirectory)
    {
        // However it is written: a guest that is not found is one that runs and is taken for dead.
        var folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(runDirectory));
        return [.. ProcessStat.ReadAll().Where(process => !process.IsDead)
            .Select(process => Of(process, folder)).OfType<GuestProcess>()];
    }

    /// <summary>
    /// A run directory of that node other than this one in which a guest lives; null where there is none. Its processes tell, whatever files say.
    /// </summary>
    public static string? OtherDirectory(string runDirectory, NodeName node)
    {
        var folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(runDirectory));
        var machine = Environment.GetEnvironmentVariable(MachineMark.Variable);
        foreach (var process in ProcessStat.ReadAll().Where(process => !process.IsDead))
        {
            if (process.Arguments() is { } arguments && ProcessStat.ValueOf(arguments, "-pidfile") is { } pidFile && ProcessStat.ValueOf(arguments, "-uuid") is not null
                && Path.GetDirectoryName(pidFile) is { } other && other != folder
                && arguments.Any(argument => argument == node.Value || argument.EndsWith(",string=" + node.Value, StringComparison.Ordinal))
                && GuestToken.OfProcess(process.Id) is not null && ProcessStat.VariableOf(process.Id, MachineMark.Variable) == machine)
                return other;
        }

        return null;
    }

    private static GuestProcess? Of(ProcessStat process, string runDirectory)
    {
        if (process.Arguments() is not { } arguments)
            return null;
        var pidFile = ProcessStat.ValueOf(arguments, "-pidfile");
        if (pidFile is null || Path.GetDirectoryName(pidFile) != runDirectory || !Guid.TryParse(ProcessStat.ValueOf(arguments, "-uuid"), out var uuid))
            return null;
        return new GuestProcess(process.Id, Path.GetFileNameWithoutExtension(pidFile), uuid);
    }
}
