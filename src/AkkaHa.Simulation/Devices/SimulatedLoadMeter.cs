using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>Every third guest is busy, so that an even number of guests per node is an uneven load.</summary>
internal sealed class SimulatedLoadMeter(Machine machine) : ILoadMeter
{
    public Task<NodeLoad?> MeasureAsync(IReadOnlyList<RunningGuest> guests)
    {
        var all = machine.Guests.Keys.ToImmutableSortedDictionary(id => id, id => new Usage(id.Number % 3 == 0 ? 1 : 0.01, 64));
        var used = all.Values.Aggregate(new Usage(0.1, 500), (sum, guest) => sum.Plus(guest));
        var scanned = all.RemoveRange(all.Keys.Where(id => guests.All(guest => guest.Id != id)));
        return Task.FromResult<NodeLoad?>(new(machine.Name, new Usage(4, 16_384), used, scanned));
    }

    public Task<MemoryUse?> MeasureMemoryAsync(IReadOnlyList<RunningGuest> guests)
    {
        var world = machine.World.Settings;
        if (!world.MeasuresMemory)
            return Task.FromResult<MemoryUse?>(null);
        var all = machine.Guests.Values.ToImmutableSortedDictionary(
            guest => guest.Id, guest => world.UsedMemoryMib(guest.Id, guest.Definition.MemoryMib));
        var available = world.MemoryOf.GetValueOrDefault(machine.Name, world.MemoryMib) - all.Values.Sum();
        var scanned = all.RemoveRange(all.Keys.Where(id => guests.All(guest => guest.Id != id)));
        return Task.FromResult<MemoryUse?>(new(Math.Max(available, 0), scanned) { AllowsOvercommit = true });
    }
}
