using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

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
        var all = ProcessStat.ReadAll();
        var left = InheritedStart.MarkedProcesses(record, runDirectory, ofAnyStart).SelectMany(root => ProcessTree.Of(root.Id, all))
            .DistinctBy(process => process.Id).ToDictionary(process => process.Id);
        IEnumerable<int> Served(ProcessStat branch) =>
            !left.TryGetValue(branch.ParentId, out var parent) ? []
            : ProcessSockets.Listens(parent.Id)
                ? ProcessTree.Of(branch.Id, all).Select(process => process.Id).Append(parent.Id)
            : Served(parent);
        return
        [
            .. from process in left.Values
               let arguments = process.Arguments() ?? []
               where others.Exists(other => NamesDisk(arguments, other, record) && !NamesDisk(arguments, record, other))
               from needed in Served(process)
               select needed,
        ];
    }

    // An image that both guests use identifies neither.
    private static bool NamesDisk(string[] arguments, GuestRecord of, GuestRecord notOf)
    {
        var others = notOf.Definition.Disks.Select(disk => disk.Path).ToList();
        return of.Definition.Disks.Select(disk => disk.Path).Except(others)
            .Any(path => Array.Exists(arguments, argument => NamesPath(argument, path, others)));
    }

    // An argument that names /dev/vg/web2 does not name /dev/vg/web.
    private static bool NamesPath(string argument, string path, List<string> others) =>
        others.Where(other => other.Contains(path, StringComparison.Ordinal))
            .Aggregate(argument, (rest, longer) => rest.Replace(longer, " ", StringComparison.Ordinal))
            .Contains(path, StringComparison.Ordinal);
}
