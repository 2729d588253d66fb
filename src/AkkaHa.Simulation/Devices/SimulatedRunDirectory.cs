using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Host.Unmanaged;
using AkkaHa.Devices.Inventory;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>The files that a daemon leaves for the next one of its boot.</summary>
internal sealed class SimulatedRunDirectory(Machine machine) : ILeaseFile, ITraitFile
{
    private ImmutableSortedDictionary<ResourceId, Leaving> _departures =
        ImmutableSortedDictionary<ResourceId, Leaving>.Empty;
    private IReadOnlyList<GuestTraits>? _guests;

    public LeaseLeft Lease { get; private set; }

    /// <summary>Whether a daemon wrote the lease for its restart, and the next one has not taken it over.</summary>
    public bool IsRestartLease { get; private set; }

    public Departures OpenDepartures() => new(_departures, next => _departures = next);

    public LeaseLeft Read(BootId boot) => Lease;

    public void Write(BootId boot, TimeSpan until, long? leaseFreeSince = null, LeaseGrantor? grantor = null)
    {
        Lease = new(until, leaseFreeSince, leaseFreeSince is null ? grantor : null);
        IsRestartLease = machine.Daemon?.Guard.Terms.RestartsAt is not null;
    }

    public Task WriteAllAsync(BootId boot, TimeSpan until, long? leaseFreeSince = null, LeaseGrantor? grantor = null)
    {
        Write(boot, until, leaseFreeSince, grantor);
        return Task.CompletedTask;
    }

    public IReadOnlyList<GuestTraits>? Recall() => _guests;

    public void Write(IEnumerable<GuestTraits> guests) => _guests = [.. guests];
}
