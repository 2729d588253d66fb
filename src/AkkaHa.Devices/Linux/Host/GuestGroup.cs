using System.Globalization;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Host;

/// <summary>
/// A control group beside that of the daemon's systemd unit, for what is to outlive the daemon: whatever systemd does to the unit then, and however that is
/// set up, reaches the daemon alone. Where the daemon is no service, or groups cannot be made, all stays as it is.
/// </summary>
internal static class GuestGroup
{
    private const string Root = "/sys/fs/cgroup";
    private const string Name = "akkaha";

    // What a command has left behind is no guest; where commands run guests, their records tell of those.
    private static readonly string[] _others = ["feeder", "commands"];

    /// <summary>Moves a process there.</summary>
    /// <param name="group">The group's own name.</param>
    /// <param name="processId">The process.</param>
    public static void Enter(string group, int processId)
    {
        foreach (var file in Make(group))
            Problem(() => File.WriteAllText(file, processId.ToString(CultureInfo.InvariantCulture)));
    }

    /// <summary>The command, which moves there before it does anything: all that it starts is there from the beginning.</summary>
    /// <param name="command">What is to be run.</param>
    /// <param name="group">The group's own name.</param>
    /// <exception cref="ToolMissingException">The program is not installed.</exception>
    public static ToolCommand Within(ToolCommand command, string group) => Within(command, Make(group));

    /// <summary>Where the groups of guests are, one place for each hierarchy that may have some.</summary>
    public static IReadOnlyList<string> Places =>
        [.. (File.Exists(Path.Combine(Root, "cgroup.controllers")) ? [Root] : new[] { "systemd", "unified", "memory", "cpu" }.Select(own => Path.Combine(Root, own))).Select(hierarchy => Path.Combine(hierarchy, Name))];

    /// <summary>Whether a guest lives in one of these places or anywhere below.</summary>
    /// <exception cref="IOException">A group cannot be read.</exception>
    public static bool AnyLivesIn(IEnumerable<string> places) =>
        places.Where(Directory.Exists).SelectMany(Directory.EnumerateDirectories).Where(group => !_others.Contains(Path.GetFileName(group)))
            .SelectMany(group => Directory.EnumerateFiles(group, "cgroup.procs", SearchOption.AllDirectories)).SelectMany(File.ReadLines)
            .Any(line => int.TryParse(line, NumberStyles.None, CultureInfo.InvariantCulture, out var pid) && ProcessStat.Read(pid) is { IsDead: false } && !MachineMark.IsOfAnother(pid));

    internal static ToolCommand Within(ToolCommand command, IReadOnlyList<string> files)
    {
        if (files.Count == 0)
            return command;
        var script = string.Concat(files.Select(file => $"{{ echo $$ > '{file}'; }} 2> /dev/null; ")) + "exec \"$0\" \"$@\"";
        return command with { Program = "/bin/sh", Arguments = ["-c", script, ToolPath.Require(command.Program), .. command.Arguments] };
    }

    // Systemd knows its units by the one hierarchy of version 2, or beside those of version 1 by two of its own.
    private static List<string> Make(string group)
    {
        if (ServiceUnit.OwnName() is null)
            return [];
        var hierarchies = File.Exists(Path.Combine(Root, "cgroup.controllers")) ? [Root] : new[] { "systemd", "unified" }.Select(own => Path.Combine(Root, own)).Where(Directory.Exists);
        return [.. hierarchies.Select(hierarchy => Path.Combine(hierarchy, Name, group)).Where(folder => Problem(() => Directory.CreateDirectory(folder)) is null)
            .Select(folder => Path.Combine(folder, "cgroup.procs"))];
    }

    private static Exception? Problem(Action action)
    {
        try
        {
            action();
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e;
        }
    }
}
