using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>
/// Kills a guest that starts with another guest's disk, through a command, extra arguments or a changed link. No node
/// can rule out that the disk's owner runs.
/// </summary>
internal sealed class ForeignDiskCheck(
    IHypervisor hypervisor, GuestCatalog catalog, GuestStopper stopper, TimeProvider time)
{
    // The kernel tells the age of a process in hundredths of a second.
    private static readonly TimeSpan AgeError = TimeSpan.FromMilliseconds(20);

    /// <summary>Lets a guest run that was spawned, unless it has such a disk.</summary>
    /// <param name="definition">The guest.</param>
    /// <param name="spawned">What was spawned of it.</param>
    /// <param name="letRun">Lets it run. A command starts its QEMU only then.</param>
    public async Task<StartOutcome> WithOwnDisksAsync(VmDefinition definition, StartOutcome spawned, Func<Task<StartOutcome>> letRun)
    {
        if (spawned.Guest is { ProcessId: > 0 and var waiting } && definition.ExtraArguments.Count > 0)
        {
            await catalog.LearnAliasesAsync().ConfigureAwait(false);
            if (OwnerOfForeignDisk(definition, [waiting]) is { } named)
                return await FailAsync(
                    spawned,
                    $"its extra arguments attach a disk of {named}. "
                    + "Remove that disk from the arguments.").ConfigureAwait(false);
        }

        var began = time.GetTimestamp();
        var started = await letRun().ConfigureAwait(false);
        // A look in between may have met its QEMU before that had opened the disks.
        catalog.NoteWriter(definition);
        return started is { Verdict: StartVerdict.Started, Guest.ProcessId: 0 } && OwnerOfForeignDisk(definition, await ProcessesOfCommandAsync(definition.Id, began).ConfigureAwait(false)) is { } owner
            ? await FailAsync(
                started,
                $"its start command attached a disk of {owner}. "
                + "Remove that disk from the command.").ConfigureAwait(false)
            : started;

        async Task<StartOutcome> FailAsync(StartOutcome outcome, string why)
        {
            var killed = await stopper.KillAsync(definition.Id, CancellationToken.None).ConfigureAwait(false);
            return new StartOutcome(StartVerdict.Failed, $"{definition.Id} must not run: {why} {killed.Detail}", killed.IsGone ? null : outcome.Guest);
        }
    }

    /// <summary>The QEMUs that a command may have started for a guest. One that has only the disks of another guest looks like a new copy of that one.</summary>
    private async Task<List<int>> ProcessesOfCommandAsync(ResourceId id, long began)
    {
        await catalog.LearnAliasesAsync().ConfigureAwait(false);
        var copies = catalog.Strays.Look().ToLookup(copy => copy.Guest.Id, copy => copy.Process);
        if (copies.Contains(id) || copies.Count == 0)
            return [.. copies[id]];
        // After the look: the guests of other starts that are under way are listed.
        var listed = (await hypervisor.ListAsync(CancellationToken.None).ConfigureAwait(false)).Select(guest => guest.Id).ToHashSet();
        return
        [
            .. from guest in copies
               let processes = guest.Select(ProcessStat.Read).OfType<ProcessStat>().ToList()
               from process in processes
               where IsNew(process) && (!listed.Contains(guest.Key) || !processes.TrueForAll(IsNew)) && TraitBook.After(process.Arguments() ?? [], "-incoming") is null
               select process.Id,
        ];

        bool IsNew(ProcessStat process) => process.Uptime() <= time.GetElapsedTime(began) + AgeError;
    }

    private ResourceId? OwnerOfForeignDisk(VmDefinition definition, IEnumerable<int> processes)
    {
        // This node's list may be behind, and still give a disk of this start to the guest that had it before.
        var own = catalog.TraitsOf(definition).Paths().ToHashSet(StringComparer.Ordinal);
        var others = catalog.Traits().FindAll(guest => guest.Id != definition.Id && !guest.IsRemoved && !own.Overlaps(guest.Paths()));
        return (from process in processes
                let arguments = ProcessStat.Read(process)?.Arguments()
                where arguments is not null
                from other in others.Where(TraitBook.Writes(process, arguments))
                select (ResourceId?)other.Id).FirstOrDefault();
    }
}
