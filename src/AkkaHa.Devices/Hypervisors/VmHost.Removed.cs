using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.ByHand;

namespace AkkaHa.Devices.Hypervisors;

// What is left here of guests that are HA's no more. Their disks count as free once this node is proven dead, so the watchdog and the next daemon must still know of it.
public sealed partial class VmHost
{
    private readonly Dictionary<KnownProcess, ResourceId> _removed = [];

    /// <summary>Keeps the processes of the guests that a new list lacks, while the old one still tells them.</summary>
    private void NoteRemoved(List<GuestTraits> remaining)
    {
        var gone = _traits.Select(guest => guest.Id).Except(remaining.Select(guest => guest.Id)).ToHashSet();
        foreach (var (pid, guest) in gone.Count == 0 ? [] : Strays.Look())
        {
            if (gone.Contains(guest.Id) && KnownProcess.Of(pid) is { } process)
                _removed[process] = guest.Id;
        }
    }

    private void RecallRemoved(IEnumerable<GuestTraits> guests)
    {
        lock (_knowing)
        {
            foreach (var (id, process) in guests.Where(guest => guest.IsRemoved).SelectMany(guest => guest.Processes, (guest, process) => (guest.Id, process)))
                _removed[process] = id;
        }
    }

    /// <summary>The removed guests of which a process lives here, or a share may still hold a write.</summary>
    private List<GuestTraits> RemovedTraits()
    {
        var listed = _traits.Select(guest => guest.Id).ToHashSet();
        foreach (var (process, _) in _removed.Where(known => listed.Contains(known.Value) || KnownProcess.Of(known.Key.Id) != known.Key).ToList())
            _removed.Remove(process);
        var processes = _removed.ToLookup(known => known.Value, known => known.Key);
        return [.. _removed.Values.Union(Shares.Guests).Except(listed).Select(id => GuestTraits.OfRemoved(id) with { Processes = [.. processes[id]], WrittenOnShares = Shares.Of(id) })];
    }
}
