using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// The freezer and the packet filter of one boot. On NFS, the kernel keeps a held guest's last writes, also after a
/// kill, and sends them when the filter is lifted.
/// </summary>
internal sealed class SimulatedHoldHost(Machine machine) : IHoldHost
{
    private readonly List<Guest> _withWritesInFlight = [];
    private List<Guest> _chosen = [];

    // These are not frozen here, so the watchdog still waits for their kill.
    private List<Guest> _migrating = [];

    // A simulated guest resumes at once.
    public ImmutableSortedSet<ResourceId> Resuming => [];

    public bool IsAnyAlive => _chosen.Exists(IsAlive) || _migrating.Exists(IsAlive);

    /// <summary>Whether a firewall has removed the rules, or the kernel refuses them.</summary>
    public bool IsFilterBroken { get; set; }

    private SimulatedWorld World => machine.World;

    public static bool CanHold(Machine machine, Guest guest) =>
        guest is { IsExiting: false, IsForgotten: false } && IsHoldable(machine, guest);

    public static bool IsHoldable(Machine machine, Guest guest) =>
        !machine.World.Settings.StartsByCommand && !machine.World.Settings.Unholdable.Contains(guest.Id);

    public ImmutableSortedSet<ResourceId> Choose(IReadOnlySet<ResourceId> permitted, IReadOnlySet<ResourceId> migrating)
    {
        var found = machine.Guests.Values.Where(guest => permitted.Contains(guest.Id) && CanHold(machine, guest))
            .ToLookup(guest => migrating.Contains(guest.Id));
        (_chosen, _migrating) = ([.. found[false]], [.. found[true]]);
        return [.. _chosen.Select(guest => guest.Id)];
    }

    public void FreezeUnheld() => _withWritesInFlight.AddRange(_migrating.Where(LeavesWrites));

    public void Hold()
    {
        foreach (var guest in _chosen)
        {
            if (LeavesWrites(guest))
                _withWritesInFlight.Add(guest);
            World.Oracles.Data.Writes(guest);
            guest.IsHeld = true;
            World.Trace.Add(machine.Name.Value, $"{guest.Id} is held");
        }

        Verify();
    }

    // A simulated guest's exit does not wait for its storage.
    public void Seal(IReadOnlyList<int> clusterPorts)
    {
    }

    public void Verify()
    {
        if (IsFilterBroken)
            throw new IOException("the packet filter is not in place");
    }

    public bool IsAllElseGone() => machine.FencedGuests.All(guest => guest.IsHeld);

    public bool IsEmpty() => !machine.FencedGuests.Any() && _withWritesInFlight.Count == 0;

    public bool HasLeftWrites(ResourceId id) => _withWritesInFlight.Exists(guest => guest.Id == id && !IsAlive(guest));

    public void Release()
    {
        World.Trace.Add(machine.Name.Value, "lifts its packet filter");
        foreach (var guest in _chosen.Where(IsAlive).Union(_withWritesInFlight))
            World.Oracles.Holds.Acts(machine, guest);
        foreach (var guest in _chosen.Where(IsAlive))
        {
            guest.IsHeld = false;
            if (guest.CanWrite)
                machine.Continue(guest);
        }

        _withWritesInFlight.Clear();
        (_chosen, _migrating) = ([], []);
    }

    /// <summary>The guests that are held, or whose writes are.</summary>
    public IEnumerable<Guest> Pending() =>
        _chosen.Where(guest => guest.IsHeld && IsAlive(guest)).Union(_withWritesInFlight);

    private bool LeavesWrites(Guest guest) =>
        World.Nfs is not null && machine.Storage == StorageState.Hanging && guest.CanWrite;

    private bool IsAlive(Guest guest) => machine.Guests.GetValueOrDefault(guest.Id) == guest;
}
