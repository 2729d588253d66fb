using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;

namespace AkkaHa.Devices.Host;

/// <summary>
/// Kills a guest that starts with another guest's disk, through a command, extra arguments or a changed link. No node
/// can rule out that the disk's owner runs.
/// </summary>
internal sealed class ForeignDiskCheck(
    IHypervisor hypervisor, GuestCatalog catalog, GuestStopper stopper, TimeProvider time)
{
    // The kernel reports a process's age in hundredths of a second.
    private static readonly TimeSpan AgeError = TimeSpan.FromMilliseconds(20);

    /// <summary>Resumes a spawned guest, unless it has such a disk. A command starts its QEMU only then.</summary>
    public async Task<StartOutcome> WithOwnDisksAsync(
        VmDefinition definition, StartOutcome spawned, Func<Task<StartOutcome>> resume)
    {
        if (spawned.Guest is { ProcessId: > 0 and var waiting } && definition.ExtraArguments.Count > 0)
        {
            await catalog.ScanAliasesAsync().ConfigureAwait(false);
            if (OwnerOfForeignDisk(definition, [waiting]) is { } named)
                return await FailAsync(
                    spawned,
                    $"its extra arguments attach a disk of {named}. "
                    + "Remove that disk from the arguments.").ConfigureAwait(false);
        }

        var began = time.GetTimestamp();
        var started = await resume().ConfigureAwait(false);
        // A scan in between may have seen its QEMU before the disks were open.
        catalog.NoteWriter(definition);
        if (started is not { Verdict: StartVerdict.Started, Guest.ProcessId: 0 })
            return started;
        var processes = await ProcessesOfCommandAsync(definition.Id, began).ConfigureAwait(false);
        return OwnerOfForeignDisk(definition, processes) is { } owner
            ? await FailAsync(
                started,
                $"its start command attached a disk of {owner}. "
                + "Remove that disk from the command.").ConfigureAwait(false)
            : started;

        async Task<StartOutcome> FailAsync(StartOutcome outcome, string why)
        {
            var killed = await stopper.KillAsync(definition.Id, CancellationToken.None).ConfigureAwait(false);
            return new StartOutcome(
                StartVerdict.Failed,
                $"{definition.Id} must not run: {why} {killed.Detail}",
                killed.IsGone ? null : outcome.Guest);
        }
    }

    /// <summary>
    /// The QEMUs that a command may have started for a guest. One that has only another guest's disks looks like a new
    /// instance of that guest.
    /// </summary>
    private async Task<List<int>> ProcessesOfCommandAsync(ResourceId id, long began)
    {
        await catalog.ScanAliasesAsync().ConfigureAwait(false);
        var copies = catalog.Copies.Scan().ToLookup(copy => copy.Guest.Id, copy => copy.Process);
        if (copies.Contains(id) || copies.Count == 0)
            return [.. copies[id]];
        // Listed after the scan, so that the guests of concurrent starts are included.
        var listed = (await hypervisor.ListAsync(CancellationToken.None).ConfigureAwait(false))
            .Select(guest => guest.Id).ToHashSet();
        return
        [
            .. from guest in copies
               let processes = guest.Select(HostInventory.Find).OfType<HostProcess>().ToList()
               from process in processes
               where IsNew(process) && (!listed.Contains(guest.Key) || !processes.TrueForAll(IsNew))
                   && !process.CommandLine.IsIncoming
               select process.Id,
        ];

        bool IsNew(HostProcess process) => process.Stat.Uptime() <= time.GetElapsedTime(began) + AgeError;
    }

    private ResourceId? OwnerOfForeignDisk(VmDefinition definition, IEnumerable<int> processes)
    {
        // This node's list may be outdated, and still assign one of these disks to its previous guest.
        var own = catalog.FingerprintOf(definition).Paths().ToHashSet(StringComparer.Ordinal);
        var others = catalog.Fingerprints()
            .FindAll(guest => guest.Id != definition.Id && !guest.IsRemoved && !own.Overlaps(guest.Paths()));
        return (from qemu in processes.Select(HostInventory.Find)
                where qemu is { CommandLine.IsMissing: false }
                from other in others.Where(qemu.Disks.Writes())
                select (ResourceId?)other.Id).FirstOrDefault();
    }
}
