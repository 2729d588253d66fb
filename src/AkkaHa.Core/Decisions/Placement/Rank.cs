using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>A feasible node's rank for a resource. The members are compared in order, and lower is better.</summary>
/// <param name="Partial">1 if the resource's whole unit would not fit there.</param>
/// <param name="Failed">1 if the resource or a member of its unit recently failed to start there.</param>
/// <param name="Priority">The group priority, summed over the unit. Nodes outside the group come last.</param>
/// <param name="Absent">How many members of the unit are not there.</param>
/// <param name="Soft">How many soft rules the node violates.</param>
/// <param name="Away">0 on the node where it last ran, otherwise 1.</param>
/// <param name="Running">How many guests run there.</param>
/// <param name="AtHome">How many guests that start together with it last ran there. Subtracted from Away.</param>
internal readonly record struct Rank(
    int Partial, int Failed, long Priority, int Absent, int Soft, int Away, int Running, int AtHome = 0)
    : IComparable<Rank>
{
    /// <summary>The priority of a node outside the group. A sum of thousands does not overflow.</summary>
    public const long OutOfGroup = 1L << 40;

    /// <summary>The writes that the node's replica lacks. Compared first.</summary>
    internal TimeSpan DataLoss { get; init; }

    /// <summary>Whether the node doubts that it can start the resource.</summary>
    internal bool IsDoubted { get; init; }

    /// <summary>Whether the node has no room for it, and is feasible only for a start in place.</summary>
    internal bool IsOvercommitted { get; init; }

    /// <summary>Whether the resource or a member of its unit has failed a rehearsal there.</summary>
    internal bool HasFailedRehearsal { get; init; }

    /// <summary>Whether the resource or a member of its unit would have no uplink there.</summary>
    internal bool IsCutOff { get; init; }

    /// <summary>Whether the node has failed so often that it gets only guests that would otherwise stay down.</summary>
    internal bool IsQuarantined { get; init; }

    /// <summary>Whether the guests there would be configured with more memory than the node offers.</summary>
    internal bool ReliesOnUse { get; init; }

    /// <summary>Whether the resource would start there without one of its devices.</summary>
    internal bool LacksDevice { get; init; }

    /// <summary>Whether the node has failed more than once recently.</summary>
    internal bool IsUnsteady { get; init; }

    /// <summary>For a guest that may crash its hosts, how many others of that kind are there.</summary>
    internal int Suspects { get; init; }

    /// <summary>The share of the node's memory that is allocated with the resource; 0 if that does not count.</summary>
    internal float MemoryShare { get; init; }

    /// <inheritdoc />
    public int CompareTo(Rank other)
    {
        var order = DataLoss.CompareTo(other.DataLoss);
        if (order == 0)
            order = IsDoubted.CompareTo(other.IsDoubted);
        if (order == 0)
            order = IsOvercommitted.CompareTo(other.IsOvercommitted);
        if (order == 0)
            order = HasFailedRehearsal.CompareTo(other.HasFailedRehearsal);
        if (order == 0)
            order = IsCutOff.CompareTo(other.IsCutOff);
        if (order == 0)
            order = Partial.CompareTo(other.Partial);
        if (order == 0)
            order = Failed.CompareTo(other.Failed);
        if (order == 0)
            order = IsQuarantined.CompareTo(other.IsQuarantined);
        if (order == 0)
            order = LacksDevice.CompareTo(other.LacksDevice);
        if (order == 0)
            order = ReliesOnUse.CompareTo(other.ReliesOnUse);
        if (order == 0)
            order = Suspects.CompareTo(other.Suspects);
        if (order == 0)
            order = Priority.CompareTo(other.Priority);
        if (order == 0)
            order = Absent.CompareTo(other.Absent);
        if (order == 0)
            order = Soft.CompareTo(other.Soft);
        if (order == 0)
            order = IsUnsteady.CompareTo(other.IsUnsteady);
        if (order == 0)
            order = (Away - AtHome).CompareTo(other.Away - other.AtHome);
        if (order == 0)
            order = MemoryShare.CompareTo(other.MemoryShare);
        return order == 0 ? Running.CompareTo(other.Running) : order;
    }

    /// <summary>The priority of a node in a resource's group; 0 without a group.</summary>
    public static long PriorityOf(ResourceGroup? group, NodeName node) =>
        group is null ? 0 : group.PriorityOf(node) ?? OutOfGroup;
}
