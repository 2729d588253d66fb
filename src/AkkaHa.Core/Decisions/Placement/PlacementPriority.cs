using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>
/// The order of placement: by boot order, importance, fewest eligible nodes, most memory, then ID.
/// </summary>
internal readonly record struct PlacementPriority(
    int BootOrder, long Importance, int Nodes, int MemoryMib, ResourceId Id)
    : IComparable<PlacementPriority>
{
    /// <summary>The resources that wait for a node. A heap, since usually only a few of many are dequeued.</summary>
    public static PriorityQueue<ResourceRecord, PlacementPriority> QueueOf(ClusterState state)
    {
        var waiting = new List<(ResourceRecord, PlacementPriority)>();
        foreach (var (_, resource) in state.Resources)
        {
            if (resource.Actual == ActualState.Recovery && resource.IsWanted)
                waiting.Add((resource, Of(state, resource)));
        }

        return new PriorityQueue<ResourceRecord, PlacementPriority>(waiting);
    }

    /// <summary>The order in which guests get room. It differs from the order in which they start.</summary>
    public static IEnumerable<ResourceRecord> ByImportance(ClusterState state, IEnumerable<ResourceRecord> guests) =>
        guests.OrderByDescending(guest => guest.Definition.Importance).ThenBy(guest => Of(state, guest));

    public int CompareTo(PlacementPriority other)
    {
        var order = BootOrder.CompareTo(other.BootOrder);
        if (order == 0)
            order = other.Importance.CompareTo(Importance);
        if (order == 0)
            order = Nodes.CompareTo(other.Nodes);
        if (order == 0)
            order = other.MemoryMib.CompareTo(MemoryMib);
        return order == 0 ? Id.CompareTo(other.Id) : order;
    }

    public static PlacementPriority Of(ClusterState state, ResourceRecord resource) => new(
        PlatformStartup.OrderOf(resource.Definition) ?? int.MaxValue,
        resource.Definition.Importance,
        state.GroupOf(resource.Definition) is not { Restricted: true } group ? int.MaxValue
            : group.Avoids ? state.Nodes.Count - group.Nodes.Count
            : group.Nodes.Count,
        resource.Definition.MemoryMib,
        resource.Id);
}
