using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>
/// The memory that a node really has for more guests. A guest counts with what it is known to need, so one that is
/// still booting keeps the room that it will grow into.
/// </summary>
internal readonly record struct MeasuredRoom(ClusterState State, NodeName Node, MemoryUse Use, long FreeMib)
{
    /// <summary>The room before any managed guest is counted.</summary>
    public static MeasuredRoom Of(ClusterState state, NodeName node, MemoryUse use) =>
        new(state, node, use, use.SpareMib + use.GuestsMib.Values.Sum(used => (long)used));

    /// <summary>After a guest has arrived, or with -1 after it has left.</summary>
    public MeasuredRoom With(ResourceDefinition guest, int times) =>
        this with { FreeMib = FreeMib - (times * ShareOf(guest)) };

    /// <summary>What a guest would take here. One that was never measured may take all that it is given.</summary>
    public static long NeedOf(ResourceRecord guest) => guest.Data.NeededMemoryMib ?? guest.Definition.MemoryMib;

    private long ShareOf(ResourceDefinition definition)
    {
        var guest = State.Resources.GetValueOrDefault(definition.Id);
        var used = Use.GuestsMib.GetValueOrDefault(definition.Id);
        // What a running guest takes is missing from the available memory anyway.
        var runsHere = used > 0 || (guest?.Owner?.Node == Node && guest.Actual != ActualState.Starting);
        return Math.Max(used, guest?.Data.NeededMemoryMib ?? (runsHere ? 0 : definition.MemoryMib));
    }
}
