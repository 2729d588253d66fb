using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Unmanaged;

/// <summary>
/// Processes other than QEMU that have a guest's disk open for writing: another hypervisor, <c>qemu-nbd</c>, a restore
/// in progress. They block the guest's start, and HA never kills them.
/// </summary>
/// <remarks>
/// Not seen: access through a hard link, bind mount or loop device, a disk that the host has mounted, network disks,
/// and a writer that starts and is killed between two scans.
/// </remarks>
internal static class OtherWriters
{
    // These write on behalf of other nodes, which report for themselves. They also keep a file open long after such a
    // node was powered off.
    private static readonly string[] _storageServers = ["smbd", "ganesha.nfsd", "tgtd"];

    /// <summary>Each such process, with a test of whether it writes a disk of a given guest.</summary>
    public static IEnumerable<(RunningGuest Guest, Func<GuestTraits, bool> Writes)> Of(IEnumerable<GuestTraits> guests)
    {
        var disks = guests.SelectMany(guest => guest.Paths()).Where(OpenFile.MayBeDisk).ToHashSet(StringComparer.Ordinal);
        var names = disks.ToLookup(Path.GetFileName);
        return
            from process in ProcessStat.ReadAll()
            where !process.IsDead
            let written = OpenFile.Of(process.Id, reported => Named(reported).Any()).Where(file => file.IsWritten)
                .SelectMany(file => Named(file.Path)
                    .Where(disk => disk == OpenFile.WithoutDeletedSuffix(file.Path) || Names(process, disk)))
                .ToHashSet(StringComparer.Ordinal)
            where written.Count > 0 && WritesForThisNode(process.Id)
            where process.Arguments() is { } arguments && !GuestMatcher.IsQemu(process.Id, arguments)
            select (
                new RunningGuest(NameOf(process), Guid.Empty, process.Id, RunState.Running),
                new Func<GuestTraits, bool>(guest => written.Overlaps(guest.Paths())));

        IEnumerable<string> Named(string reported) =>
            names[Path.GetFileName(OpenFile.WithoutDeletedSuffix(reported))].Where(disk => OpenFile.MayBeOpenedAs(reported, disk));
    }

    /// <summary>Whether this node is responsible for a process's writes.</summary>
    public static bool WritesForThisNode(int process) =>
        process != Environment.ProcessId && !MachineMark.IsOfAnother(process)
        && !_storageServers.Contains(ProcessStat.ProgramOf(process));

    private static bool Names(ProcessStat process, string disk) =>
        process.Arguments()?.Any(argument => argument.Contains(disk, StringComparison.Ordinal)) == true;

    // A process chooses its own name, and this text is shown in terminals.
    private static string NameOf(ProcessStat process) => FormattableString.Invariant(
        $"the process {process.Id} ({string.Concat(process.Name.Where(letter => !char.IsControl(letter)))})");
}
