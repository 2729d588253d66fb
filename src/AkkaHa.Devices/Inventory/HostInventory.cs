using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Inventory;

/// <summary>
/// Answers what runs on this host from <c>/proc</c>, without asking a driver or touching a storage: either may hang.
/// <see cref="OpenDisks"/> answers what is written, and <see cref="CopyScanner"/> which guest each QEMU runs.
/// </summary>
internal static class HostInventory
{
    public static IEnumerable<HostProcess> Processes() =>
        ProcessStat.ReadAll().Where(stat => !stat.IsDead).Select(stat => new HostProcess(stat));

    /// <summary>The process with this id, even a dead one; null if there is none.</summary>
    public static HostProcess? Find(int pid) => ProcessStat.Read(pid) is { } stat ? new HostProcess(stat) : null;

    public static CommandLine CommandLineOf(int pid) => Find(pid)?.CommandLine ?? new CommandLine([]);

    public static IEnumerable<HostProcess> Qemus() =>
        Processes().Where(process => process.IsQemu && !process.IsOfAnotherMachine);

    public static bool AnyCopyOf(GuestMatcher guests, IReadOnlySet<int>? except = null) =>
        !guests.IsEmpty && Processes(except).Any(process => guests.Of(process) is not null);

    /// <summary>
    /// Whether a QEMU is alive whose guest cannot be identified. A killed QEMU loses its command line, but may still be
    /// writing.
    /// </summary>
    public static bool AnyUnidentifiedQemu(IReadOnlySet<int>? except = null) =>
        Processes(except).Any(process => process.CommandLine.IsNameAlone && process.IsQemu);

    /// <summary>The processes that run one of these commands.</summary>
    public static List<HostProcess> CallsOf(params IReadOnlyList<ToolCommand> commands) =>
        [.. Processes().Where(process => commands.Any(process.IsCallOf))];

    /// <summary>
    /// The guests whose pidfiles belong in a run directory, judging by their command lines. A command line exists as
    /// soon as the process does, while a pidfile can be late, stale or missing.
    /// </summary>
    public static IReadOnlyList<GuestProcess> GuestsIn(string runDirectory, IReadOnlySet<int>? except = null)
    {
        var directory = Normalized(runDirectory);
        return [.. Processes(except).Select(Guest).OfType<GuestProcess>()];

        GuestProcess? Guest(HostProcess process) =>
            process.CommandLine.ExactValueOf("-pidfile") is { } pidFile && Path.GetDirectoryName(pidFile) == directory
            && Guid.TryParse(process.CommandLine.ExactValueOf("-uuid"), out var uuid)
                ? new GuestProcess(process.Id, Path.GetFileNameWithoutExtension(pidFile), uuid)
                : null;
    }

    /// <summary>Another run directory in which a guest of this node is alive; null if there is none.</summary>
    public static string? OtherRunDirectory(string runDirectory, NodeName node)
    {
        var directory = Normalized(runDirectory);
        return (
            from process in Processes()
            let commandLine = process.CommandLine
            let other = commandLine.ExactValueOf("-pidfile") is { } pidFile ? Path.GetDirectoryName(pidFile) : null
            where other is not null && other != directory && commandLine.ExactValueOf("-uuid") is not null
            where commandLine.Has(node.Value) || commandLine.HasArgumentEndingIn(",string=" + node.Value)
            where GuestToken.OfProcess(process.Id) is not null
                && process.Variable(MachineMark.Variable) == Environment.GetEnvironmentVariable(MachineMark.Variable)
            select other).FirstOrDefault();
    }

    private static IEnumerable<HostProcess> Processes(IReadOnlySet<int>? except) =>
        Processes().Where(process => except?.Contains(process.Id) != true);

    // A running guest that is not found because of a path's spelling would be treated as dead.
    private static string Normalized(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
}

/// <summary>A guest's process. Its name comes from its pidfile's, and its UUID from its command line.</summary>
internal sealed record GuestProcess(int Id, string Name, Guid Uuid);
