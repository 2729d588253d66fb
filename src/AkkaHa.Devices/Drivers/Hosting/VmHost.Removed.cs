using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.ByHand;

namespace AkkaHa.Devices.Hypervisors;

// What is left here of guests that are HA's no more. Their disks count as free once this node is proven dead, so the watchdog and the next daemon must still know of it.
public sealed partial class VmHost
{
    private readonly Dictionary<ResourceId, GuestTraits> _removed = [];

    /// <summary>Keeps the guests that a new list lacks and that have left something here, while the old list still tells their processes.</summary>
    private void NoteRemoved(List<GuestTraits> remaining)
    {
        var listed = remaining.Select(guest => guest.Id).ToHashSet();
        foreach (var id in _removed.Keys.Where(listed.Contains).ToList())
            _removed.Remove(id);
        if (_traits.FindAll(guest => !listed.Contains(guest.Id)) is not { Count: > 0 } gone)
            return;
        var copies = Strays.Look().ToLookup(copy => copy.Guest.Id, copy => KnownProcess.Of(copy.Process));
        foreach (var guest in Shares.Complete(gone).Where(guest => copies.Contains(guest.Id) || guest.WrittenOnShares.Count > 0))
            _removed[guest.Id] = _aliases.Complete(guest) with { IsRemoved = true, Processes = [.. copies[guest.Id].OfType<KnownProcess>()] };
    }

    private void RecallRemoved(IEnumerable<GuestTraits> guests)
    {
        lock (_knowing)
        {
            foreach (var guest in guests.Where(guest => guest.IsRemoved))
                _removed[guest.Id] = guest;
        }
    }

    /// <summary>Forgets those whose processes have ended and whose last writes are over.</summary>
    private void ForgetRemoved()
    {
        var over = Traits().FindAll(guest =>
            guest is { IsRemoved: true, WrittenOnShares.Count: 0 } && guest.Processes.All(process => KnownProcess.Of(process.Id) != process) && LivingGuests.AreWritesOver([guest]));
        if (over.Count == 0)
            return;
        lock (_knowing)
        {
            // One that was added and removed anew meanwhile has other processes.
            foreach (var guest in over.Where(guest => _removed.GetValueOrDefault(guest.Id)?.Processes == guest.Processes))
                _removed.Remove(guest.Id);
            TellTraits();
        }
    }
}
