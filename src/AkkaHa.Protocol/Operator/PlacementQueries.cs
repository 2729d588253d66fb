using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Protocol.Operator;

/// <summary>Asks the CRM for the committed record of a resource, or of all, with the groups and rules.</summary>
/// <param name="Id">The resource; null for all.</param>
internal sealed record ResourceQuery(ResourceId? Id) : IOperatorQuery<ResourceReply>
{
    /// <summary>
    /// Asks only for the guests that name a driver. None is sent while their <see cref="ResourceReply.Digest"/> is
    /// still this one.
    /// </summary>
    public long? DriverDigest { get; init; }

    /// <summary>Whether <see cref="DriverDigest"/> also covers the guests that name no driver.</summary>
    internal bool IncludesAll { get; init; }

    /// <summary>The <see cref="ResourceReply.Index"/> of the guests that the asker has; 0 if it has none.</summary>
    internal long KnownIndex { get; init; }
}

/// <summary>The requested resource records, with all groups and affinity rules.</summary>
internal sealed record ResourceReply(
    ImmutableList<ResourceRecord> Resources, ImmutableList<ResourceGroup> Groups, ImmutableList<AffinityRule> Rules)
{
    /// <summary>Whether they come from the cache of a node without quorum.</summary>
    public bool IsStale { get; init; }

    /// <summary>Answers <see cref="ResourceQuery.DriverDigest"/>; 0 if that was not given.</summary>
    public long Digest { get; init; }

    /// <summary>The last entry of the state that the guests are from; 0 if no answer can build on them.</summary>
    internal long Index { get; init; }

    /// <summary>Whether it has only the guests that changed since <see cref="ResourceQuery.KnownIndex"/>.</summary>
    internal bool IsPartial { get; init; }

    /// <summary>Answers <see cref="ResourceQuery.DriverDigest"/>, too.</summary>
    internal ImmutableSortedDictionary<NodeName, HostState> Hosts { get; init; } =
        ImmutableSortedDictionary<NodeName, HostState>.Empty;
}

/// <summary>Asks the CRM why a resource runs where it does.</summary>
internal sealed record ExplainRequest(ResourceId Id) : IOperatorQuery<ExplainReply>;

/// <summary>One node in an explanation.</summary>
/// <param name="Node">The node.</param>
/// <param name="Refusal">Why the resource cannot run there; empty if it can.</param>
/// <param name="Priority">
/// Its priority in the resource's group, summed over the resources that must run together; null if it is not in the
/// group.
/// </param>
/// <param name="Running">How many other guests run there or are bound to it.</param>
/// <param name="FreeMemoryMib">Its free memory in MiB.</param>
/// <param name="IsCurrent">Whether the resource is there now.</param>
/// <param name="IsChosen">Whether it would be chosen now.</param>
internal sealed record ExplainedNode(
    NodeName Node, string Refusal, long? Priority, int Running, long FreeMemoryMib, bool IsCurrent, bool IsChosen);

/// <summary>Why a resource runs where it does.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Standing">Its status, as a sentence.</param>
/// <param name="Why">Why the best node ranks first, or why no node is eligible.</param>
/// <param name="Rules">The rules that affect its placement.</param>
/// <param name="Nodes">Every node, best first.</param>
internal sealed record ExplainReply(
    ResourceId Id, string Standing, string Why, ImmutableList<string> Rules, ImmutableList<ExplainedNode> Nodes)
{
    /// <summary>Null for a guest that is off as requested.</summary>
    public GuestVerdict? Verdict { get; init; }
}

/// <summary>Asks the CRM to predict the placement of resources if the given nodes failed.</summary>
internal sealed record PlanRequest(ImmutableSortedSet<NodeName> Fail) : IOperatorQuery<PlanReply>;

/// <summary>The predicted placement of one resource.</summary>
/// <param name="Verdict">Whether and where it would come back.</param>
/// <param name="Why">Why that node was chosen, or what speaks against a failover.</param>
internal sealed record PlannedResource(GuestVerdict Verdict, string Why);

/// <summary>The predicted placement of resources if the given nodes failed.</summary>
/// <param name="KeepsQuorum">Whether the remaining nodes would keep quorum.</param>
/// <param name="Resources">The resources that would have to move.</param>
internal sealed record PlanReply(bool KeepsQuorum, ImmutableList<PlannedResource> Resources)
{
    /// <summary>The expendable guests that would be shut down to make room.</summary>
    public ImmutableList<ResourceId> Displaced => [.. Resources.SelectMany(r => r.Verdict.Displaced).Distinct()];

    /// <summary>Whether the cluster would go on, and every guest is known to come back.</summary>
    public bool IsSurvived => KeepsQuorum && Resources.TrueForAll(r => r.Verdict.State == ProtectionState.Protected);
}
