using System.Globalization;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>
/// Control groups outside the daemon's systemd unit, for processes that must outlive the daemon. Whatever systemd does
/// to the unit then affects only the daemon, regardless of the unit's settings. Has no effect if the daemon is not a
/// service, or groups cannot be created.
/// </summary>
internal static class GuestGroup
{
    private const string Root = "/sys/fs/cgroup";
    private const string Name = "akkaha";

    // Processes left behind by a command are not guests. Guests run by commands are tracked by their records.
    private static readonly string[] _nonGuestGroups = ["feeder", "commands"];

    public static void Enter(string group, int processId)
    {
        foreach (var file in Create(group))
            BestEffort.FailureOf(() => File.WriteAllText(file, processId.ToString(CultureInfo.InvariantCulture)));
    }

    /// <summary>Wraps a command so that it first enters the named group. All its children then start there.</summary>
    /// <exception cref="ToolMissingException">The program is not installed.</exception>
    public static ToolCommand Within(ToolCommand command, string group) => Within(command, Create(group));

    /// <summary>The parent directories of the guests' groups, one for each hierarchy that may have any.</summary>
    public static IReadOnlyList<string> ParentDirectories =>
        [.. (IsVersion2 ? [Root] : new[] { "systemd", "unified", "memory", "cpu" }.Select(own => Path.Combine(Root, own)))
            .Select(hierarchy => Path.Combine(hierarchy, Name))];

    private static bool IsVersion2 => File.Exists(Path.Combine(Root, "cgroup.controllers"));

    /// <summary>Whether a guest is alive in any group below these directories.</summary>
    /// <exception cref="IOException">A group cannot be read.</exception>
    public static bool IsAnyAliveIn(IEnumerable<string> parents, IReadOnlySet<int>? except = null) =>
        parents.Where(Directory.Exists).SelectMany(Directory.EnumerateDirectories)
            .Where(group => !_nonGuestGroups.Contains(Path.GetFileName(group)))
            .SelectMany(group => Directory.EnumerateFiles(group, "cgroup.procs", SearchOption.AllDirectories))
            .SelectMany(File.ReadLines)
            .Any(line => int.TryParse(line, NumberStyles.None, CultureInfo.InvariantCulture, out var pid)
                && except?.Contains(pid) != true
                // Older kernels put the workers of KVM and vhost beside their QEMU, which ends them before it is dead.
                && ProcessStat.Read(pid) is { IsDead: false, IsKernelThread: false }
                && !MachineMark.IsOfAnother(pid));

    internal static ToolCommand Within(ToolCommand command, IReadOnlyList<string> files)
    {
        if (files.Count == 0)
            return command;
        var script = string.Concat(files.Select(file => $"{{ echo $$ > '{file}'; }} 2> /dev/null; "))
            + OomScore.ResetCommand + "exec \"$0\" \"$@\"";
        return command with
        {
            Program = "/bin/sh",
            Arguments = ["-c", script, ToolPath.Require(command.Program), .. command.Arguments],
        };
    }

    // systemd tracks units in the single hierarchy of cgroup v2, or in two hierarchies of its own under v1.
    private static List<string> Create(string group)
    {
        if (ServiceUnit.OwnName() is null)
            return [];
        var hierarchies = IsVersion2
            ? [Root]
            : new[] { "systemd", "unified" }.Select(own => Path.Combine(Root, own)).Where(Directory.Exists);
        return [.. hierarchies.Select(hierarchy => Path.Combine(hierarchy, Name, group))
            .Where(directory => BestEffort.Try(() => Directory.CreateDirectory(directory)))
            .Select(directory => Path.Combine(directory, "cgroup.procs"))];
    }
}
