using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory;

namespace AkkaHa.Cluster.Tests;

/// <summary>A host that recognizes copies, and remembers guests from the previous daemon.</summary>
internal sealed class RecallingVmHost(params ResourceId[] recalled) : FakeVmHost, ICopyFinder
{
    public ImmutableHashSet<ResourceId> Known { get; private set; } = [.. recalled];

    public void Know(IEnumerable<GuestTraits> guests) => Known = [.. guests.Select(guest => guest.Id)];

    public bool KnowAlso(IReadOnlyList<GuestTraits> guests) => (Known = Known.Union(guests.Select(guest => guest.Id))).Count > guests.Count;
}
