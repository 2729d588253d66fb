using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions;

/// <summary>
/// When a node has last stopped naming another writer of a guest's disk. That writer may have been migrated to a node that had said "none here" just before, so no older
/// answer lets the guest start (<see cref="FreshAnswers"/>).
/// </summary>
/// <param name="Named">The guests for which each node names a writer. It outlasts the node's report, as over a restart of its daemon.</param>
/// <param name="At">When one has last vanished, for each guest.</param>
internal sealed record VanishedWriters(ImmutableHashSet<(NodeName Node, ResourceId Id)> Named, ImmutableSortedDictionary<ResourceId, TimeSpan> At)
{
    public static VanishedWriters None { get; } = new([], ImmutableSortedDictionary<ResourceId, TimeSpan>.Empty);

    /// <summary>When a writer of that guest's disks has last vanished; null if none has.</summary>
    public TimeSpan? Of(ResourceId id) => At.TryGetValue(id, out var at) ? at : null;

    /// <summary>A node reports.</summary>
    public VanishedWriters With(NodeReport report, TimeSpan now)
    {
        var (next, node) = (this, report.Session.Node);
        foreach (var (id, guest) in report.Guests)
        {
            var wasNamed = !Named.IsEmpty && Named.Contains((node, id));
            if (guest.DiskWriter is not null && !wasNamed)
                next = next with { Named = next.Named.Add((node, id)) };
            else if (guest.DiskWriter is null && wasNamed)
                next = new VanishedWriters(next.Named.Remove((node, id)), next.At.SetItem(id, now));
        }

        return next;
    }
}
