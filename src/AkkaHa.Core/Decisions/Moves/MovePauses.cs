using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Moves;

/// <summary>Exponential backoff for a resource after each aborted migration. It does not survive the CRM.</summary>
internal sealed class MovePauses
{
    private static readonly TimeSpan First = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(1);

    private readonly Dictionary<ResourceId, TimeSpan> _until = [];

    /// <summary>Starts a pause for each migration that an entry has aborted.</summary>
    public void Note(ClusterState before, ClusterState after, TimeSpan now)
    {
        if (ReferenceEquals(before.Resources, after.Resources))
            return;
        foreach (var (id, earlier) in before.Resources)
        {
            if (earlier.Migration is null || !after.Resources.TryGetValue(id, out var resource)
                || resource.FailedMoves <= earlier.FailedMoves)
                continue;
            var pause = First * Math.Pow(2, Math.Min(resource.FailedMoves - 1, 10));
            _until[id] = now + (pause < Longest ? pause : Longest);
        }
    }

    public ImmutableSortedSet<ResourceId> Running(TimeSpan now)
    {
        if (_until.Count == 0)
            return [];
        foreach (var (id, _) in _until.Where(p => p.Value <= now).ToList())
            _until.Remove(id);
        return [.. _until.Keys];
    }
}
