using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// The saved guests that a simulated daemon holds, as the libvirt driver does. They have no process, so a watchdog does
/// not see them. The next daemon holds one again only if the CRM searches for it as placed.
/// </summary>
internal sealed class SavedGuests(Machine machine, Action<GuestExit> onExit)
{
    private static readonly GuestOperation _saved = new(OperationKind.Saved, "its restore");

    private readonly SortedDictionary<ResourceId, Guest> _held = [];

    public IEnumerable<RunningGuest> Reports => _held.Values.Select(Report);

    public RunningGuest? Find(ResourceId id) => _held.TryGetValue(id, out var guest) ? Report(guest) : null;

    /// <summary>Holds the guest if the machine has its saved memory.</summary>
    public RunningGuest? Hold(ResourceId id)
    {
        if (machine.Saved.TryGetValue(id, out var guest) && !machine.Guests.ContainsKey(id))
            _held[id] = guest;
        return Find(id);
    }

    /// <returns>Whether it was held.</returns>
    public bool Release(ResourceId id, int? successor = null)
    {
        if (!_held.Remove(id, out var guest))
            return false;
        machine.Saved.Remove(id);
        var (name, uuid) = (guest.Definition.GuestName, guest.Definition.Uuid);
        onExit(new(name, uuid, guest.ProcessId, GuestExitReason.Stopped, $"{id} is not held any more")
        {
            Successor = successor,
        });
        return true;
    }

    private static RunningGuest Report(Guest guest) =>
        new(guest.Definition.GuestName, guest.Definition.Uuid, guest.ProcessId, RunState.Paused)
        {
            Standstill = Standstill.PlatformTask,
            Operation = _saved,
        };
}
