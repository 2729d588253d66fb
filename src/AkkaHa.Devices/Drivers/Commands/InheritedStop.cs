using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Commands;

/// <summary>The command of a stop that an earlier daemon called, and that still hangs: when it goes on, it would end the next copy of the guest. So it is ended before a start.</summary>
internal static class InheritedStop
{
    private const string Variable = "AKKAHA_STOP";

    /// <summary>The command of a stop or a kill with a mark by which it is known again.</summary>
    public static ToolCommand Marked(ToolCommand stop, GuestRecord record, string runDirectory) =>
        stop with { Environment = new Dictionary<string, string?>(stop.Environment) { [Variable] = MarkOf(record, runDirectory) } };

    /// <summary>Kills those commands with all that they have started. What a stop that has ended has left, such as a server, is left alone.</summary>
    /// <param name="record">The guest.</param>
    /// <param name="stops">How a stop and a kill of it are called.</param>
    /// <param name="runDirectory">Where the node keeps its records.</param>
    public static void End(GuestRecord record, IReadOnlyCollection<ToolCommand> stops, string runDirectory)
    {
        var mark = new Dictionary<string, string?> { [Variable] = MarkOf(record, runDirectory) };
        foreach (var process in ProcessStat.ReadAll().Where(p => !p.IsDead && stops.Any(stop => InheritedStart.IsCallOf(p.Id, stop with { Environment = mark }))))
            ProcessTree.Kill(process.Id);
    }

    private static string MarkOf(GuestRecord record, string runDirectory) => $"{record.Name} {runDirectory}";
}
