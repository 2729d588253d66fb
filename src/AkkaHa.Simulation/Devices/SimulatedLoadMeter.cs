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
}
