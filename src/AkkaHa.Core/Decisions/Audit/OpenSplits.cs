using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Audit;

/// <summary>
/// The resources that run on several nodes. Their disks can be checked once only the right copy is left.
/// </summary>
internal sealed record OpenSplits(ImmutableSortedSet<ResourceId> Ids)
{
    /// <summary>The splits that a new CRM finds.</summary>
    public static OpenSplits Of(ClusterState committed) =>
        new([.. committed.Resources.Values.Where(r => r.IsSplit).Select(r => r.Id)]);

    /// <summary>
    /// Follows a command that <paramref name="committed"/> already includes. Also returns the definitions of the
    /// resources whose split has ended.
    /// </summary>
    public (OpenSplits Next, ImmutableList<ResourceDefinition> Ended) After(ClusterState committed, LogCommand command)
    {
        var ids = command is DeclareSplit split && committed.Resources.ContainsKey(split.Id) ? Ids.Add(split.Id) : Ids;
        var ended = ids.Where(id => committed.Resources.GetValueOrDefault(id) is not { IsSplit: true }).ToList();
        return (ids == Ids && ended.Count == 0 ? this : new OpenSplits(ids.Except(ended)),
            [.. ended.Select(id => committed.Resources.GetValueOrDefault(id)?.Running).OfType<ResourceDefinition>()]);
    }
}
