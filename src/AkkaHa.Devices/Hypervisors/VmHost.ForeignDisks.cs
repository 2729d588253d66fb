using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors;

// A command starts its guest by a description of its own, such as a domain's XML. That may name a disk which HA has given to another guest.
public sealed partial class VmHost
{
    /// <summary>Fails a start whose QEMU has come up with such a disk: no node can tell that the other guest does not run, or is not about to.</summary>
    private async Task<StartOutcome> WithOwnDisksAsync(VmDefinition definition, StartOutcome started)
    {
        if (started is not { Verdict: StartVerdict.Started, Guest.ProcessId: 0 } || OwnerOfForeignDisk(definition) is not { } owner)
            return started;
        var killed = await KillAsync(definition.Id, CancellationToken.None).ConfigureAwait(false);
        return new StartOutcome(
            StartVerdict.Failed,
            $"{definition.Id} must not run: its command has started it with a disk of {owner}. Take that disk out of what the command starts. {killed.Detail}",
            killed.IsGone ? null : started.Guest);
    }

    private ResourceId? OwnerOfForeignDisk(VmDefinition definition)
    {
        // This node's list may be behind, and still give a disk of this start to the guest that had it before.
        var own = TraitsOf(definition).Disks;
        var others = Traits().FindAll(guest => guest.Id != definition.Id && !guest.IsRemoved && !guest.Disks.Intersect(own).Any());
        return (from copy in Strays.Look()
                where copy.Guest.Id == definition.Id
                let arguments = ProcessStat.Read(copy.Process)?.Arguments()
                where arguments is not null
                from other in others.Where(TraitBook.Writes(copy.Process, arguments))
                select (ResourceId?)other.Id).FirstOrDefault();
    }
}
