using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Records;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Commands;

/// <summary>
/// A hung stop command that an earlier daemon called. If it resumed, it would stop the guest's next instance, so it is
/// killed before a start.
/// </summary>
internal static class InheritedStop
{
    private const string Variable = "AKKAHA_STOP";

    /// <summary>Marks the environment of a stop or kill command, so that it is recognized later.</summary>
    public static ToolCommand Marked(ToolCommand stop, GuestRecord record, string runDirectory) => stop with
    {
        Environment = new Dictionary<string, string?>(stop.Environment) { [Variable] = MarkOf(record, runDirectory) },
    };

    /// <summary>
    /// Kills a guest's hung stop and kill commands, and their children. What a finished stop has left, such as a
    /// server, is left alone.
    /// </summary>
    public static void Kill(GuestRecord record, IReadOnlyCollection<ToolCommand> stops, string runDirectory)
    {
        var mark = new Dictionary<string, string?> { [Variable] = MarkOf(record, runDirectory) };
        foreach (var process in HostInventory.CallsOf([.. stops.Select(stop => stop with { Environment = mark })]))
            ProcessTree.Kill(process.Id);
    }

    private static string MarkOf(GuestRecord record, string runDirectory) => $"{record.Name} {runDirectory}";
}
