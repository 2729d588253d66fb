using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Audit;

/// <summary>The resources that several nodes run at once. Once every copy but the right one has ended, their disks can be checked.</summary>
/// <param name="Ids">The resources.</param>
internal sealed record OpenSplits(ImmutableSortedSet<ResourceId> Ids)
{
    /// <summary>Those that a CRM finds when it begins to lead.</summary>
    public static OpenSplits Of(ClusterState committed) => new([.. committed.Resources.Values.Where(r => r.IsSplit).Select(r => r.Id)]);

    /// <summary>What a committed entry makes of them.</summary>
    /// <param name="committed">The state with the entry.</param>
    /// <param name="command">What the entry says.</param>
    /// <returns>Those that are open now, and what was to be known of those that have ended.</returns>
    public (OpenSplits Next, ImmutableList<ResourceDefinition> Ended) After(ClusterState committed, LogCommand command)
    {
        var ids = command is DeclareSplit split && committed.Resources.ContainsKey(split.Id) ? Ids.Add(split.Id) : Ids;
        var ended = ids.Where(id => committed.Resources.GetValueOrDefault(id) is not { IsSplit: true }).ToList();
        return (ids == Ids && ended.Count == 0 ? this : new OpenSplits(ids.Except(ended)),
            [.. ended.Select(id => committed.Resources.GetValueOrDefault(id)?.Running).OfType<ResourceDefinition>()]);
    }
}
