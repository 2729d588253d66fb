using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>One node in a placement decision. Candidates sort from best to worst, infeasible ones last.</summary>
/// <param name="Node">The node.</param>
/// <param name="Refusal">Why the resource cannot run there; null if it can.</param>
/// <param name="Running">How many other guests run there or are bound to it.</param>
internal sealed record Candidate(NodeName Node, string? Refusal, int Running) : IComparable<Candidate>
{
    /// <summary>What keeps the resource from running there.</summary>
    public Obstacle Obstacle { get; init; }

    /// <summary>The node's rank for the resource.</summary>
    public Rank Rank { get; init; }

    /// <summary>Memory in MiB that is still free there.</summary>
    public long FreeMemoryMib { get; init; }

    /// <summary>Whether the obstacle is only that the node has not finished comparing the resource's data.</summary>
    internal bool IsComparing { get; init; }

    /// <summary>Whether the resource can run there.</summary>
    public bool IsFeasible => Refusal is null;

    /// <inheritdoc />
    public int CompareTo(Candidate? other)
    {
        if (other is null)
            return 1;
        var order = other.IsFeasible.CompareTo(IsFeasible);
        if (order == 0)
            order = Rank.CompareTo(other.Rank);
        return order == 0 ? Node.CompareTo(other.Node) : order;
    }
}

/// <summary>A placement decision and its reasons: what <c>explain</c> shows.</summary>
/// <param name="Resource">The resource.</param>
/// <param name="Chosen">The chosen node; null if none is feasible.</param>
/// <param name="Candidates">Every node with its reason, best first.</param>
internal sealed record PlacementDecision(ResourceId Resource, Candidate? Chosen, ImmutableList<Candidate> Candidates)
{
    /// <summary>The resource's group; null if it has none.</summary>
    public ResourceGroup? Group { get; init; }

    /// <summary>The blocker that outranks the placement in <see cref="Why"/>; null without one.</summary>
    public string? WaitsFor { get; init; }

    /// <summary>The decision as a sentence.</summary>
    public string Why => WaitsFor ?? (Chosen is null
        ? $"no node can run {Resource}: {string.Join("; ", Candidates.Select(c => $"{c.Node}: {c.Refusal}"))}"
        : Reason(Chosen.Node, Chosen.Rank, Group));

    /// <summary>Why a node was chosen, as a sentence.</summary>
    public static string Reason(NodeName node, Rank rank, ResourceGroup? group) => $"{node}: {Because(rank, group)}";

    internal static string Because(Rank rank, ResourceGroup? group)
    {
        if (rank.DataLoss != default)
            return "it has the newest replica of the nodes that can run it";
        var preferred = group is null ? ""
            : rank.Priority >= Rank.OutOfGroup
                ? $"no node {(group.Avoids ? "outside" : "of")} group {group.Name} can run it, and "
            : group.Avoids ? $"group {group.Name} does not avoid it, and "
            : FormattableString.Invariant($"group {group.Name} gives it priority {rank.Priority}, and ");
        var where = rank.Away == 0 ? "it ran there last"
            : rank.AtHome > 0 ? "the guests it is kept together with ran there last"
            : rank.MemoryShare > 0 ? "it has the least allocated memory of the best nodes, for its size"
            : FormattableString.Invariant($"it has the fewest guests ({rank.Running}) of the best nodes");
        var drawback = rank switch
        {
            { IsDoubted: true } => ", though a check has failed there",
            { IsCutOff: true } => ", though it has no uplink there",
            { HasFailedRehearsal: true } => ", though its rehearsal failed there",
            { Failed: > 0 } => ", though a start failed there",
            { IsQuarantined: true } => ", though that node is quarantined",
            { LacksDevice: true } => ", though it lacks a device there",
            { ReliesOnUse: true } => ", though that overcommits the node's memory",
            _ => "",
        };
        return preferred + where + drawback;
    }
}
