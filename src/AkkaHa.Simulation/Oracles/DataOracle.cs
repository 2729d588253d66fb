using AkkaHa.Core.Model;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Oracles;

/// <summary>D1: a guest runs only on its newest disks, unless an operator has accepted older ones.</summary>
internal sealed class DataOracle(OracleBoard board, SimulatedWorld world)
{
    private readonly Dictionary<string, TimeSpan> _newest = [];

    public void Runs(Machine machine, Guest guest)
    {
        // The source of a migration has written until now.
        foreach (var other in world.Machines.Values)
        {
            if (other.Guests.GetValueOrDefault(guest.Id) is { } copy && copy != guest)
                Writes(copy);
        }

        board.Checked();
        guest.Content ??= world.Replicated?.ContentOf(guest.Id, machine) ?? machine.Mounted;
        foreach (var disk in guest.Disks)
        {
            var lost = _newest.GetValueOrDefault(disk) - guest.Content.Disks.GetValueOrDefault(disk);
            if (lost > TimeSpan.Zero)
                board.Violated("D1", FormattableString.Invariant(
                    $"{guest.Id} runs on {machine.Name}, where {disk} lacks {lost.TotalSeconds:0.0} s of writes."));
        }

        Writes(guest);
    }

    /// <summary>A guest that has run is taken to write all the time, unless it is held.</summary>
    public void Writes(Guest guest)
    {
        if (guest is not { IsHeld: false, Content: { } content })
            return;
        foreach (var disk in guest.Disks)
            content.Disks[disk] = _newest[disk] = world.Elapsed;
    }

    /// <summary>Copies a storage as it is now, with the writes of the running guests.</summary>
    public StorageContent Copy(StorageContent storage)
    {
        foreach (var guest in world.Machines.Values.SelectMany(machine => machine.Guests.Values))
            Writes(guest);
        return storage.Copy();
    }

    /// <summary>An RPO accepts the loss of that many writes, but only with the machine that has them.</summary>
    public void FailsOver(ResourceDefinition guest, Machine holder, StorageContent replica, TimeSpan copiedAt)
    {
        // Not from the replica's last write: the guest may have been off for long before it was copied.
        var lost = guest.Disks.Max(disk => _newest.GetValueOrDefault(SharedDisks.Resolve(disk.Path))) - copiedAt;
        if (holder is { IsOn: false } or { IsBooting: true } && lost <= guest.Rpo)
            Accept(guest, replica);
    }

    /// <summary>The writes to a guest's disks that a copy lacks are given up.</summary>
    public void Accept(ResourceDefinition guest, StorageContent copy)
    {
        foreach (var disk in guest.Disks.Select(disk => SharedDisks.Resolve(disk.Path)))
            _newest[disk] = copy.Disks.GetValueOrDefault(disk);
    }
}
