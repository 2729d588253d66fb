using AkkaHa.Devices.Drivers.Inventory;

namespace AkkaHa.Devices.Drivers.Commands;

/// <summary>
/// A start may launch a server, such as tmux, in which other guests are started later. They descend from that start and
/// have its mark, so they are identified by the disks on their command lines.
/// </summary>
internal static class SharedServers
{
    /// <summary>
    /// The processes of a start that other guests need: each server in which one runs, and that guest's process tree
    /// below the server.
    /// </summary>
    public static HashSet<int> Needed(
        GuestRecord record, IEnumerable<GuestRecord> guests, string runDirectory, bool ofAnyStart)
    {
        var others = guests.Where(guest => guest.Name != record.Name).ToList();
        if (others.Count == 0)
            return [];
        var left = new ProcessForest(InheritedStart.MarkedProcesses(record, runDirectory, ofAnyStart));
        return
        [
            .. from process in left.Members
               where others.Exists(other => NamesDisk(process, other, record) && !NamesDisk(process, record, other))
               from needed in left.ServerAndBranchOf(process.Stat)
               select needed,
        ];
    }

    // An image that both guests use identifies neither.
    private static bool NamesDisk(HostProcess process, GuestRecord of, GuestRecord notOf)
    {
        var others = notOf.Definition.Disks.Select(disk => disk.Path).ToList();
        return of.Definition.Disks.Select(disk => disk.Path).Except(others)
            .Any(path => process.CommandLine.Mentions(path, others));
    }
}
