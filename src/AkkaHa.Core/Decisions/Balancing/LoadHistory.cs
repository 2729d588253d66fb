using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Balancing;

/// <summary>A host's newest measurement, and its average usage excluding managed guests.</summary>
internal sealed record HostHistory(NodeLoad Newest, Usage Overhead, TimeSpan At);

/// <summary>
/// Moving averages of the measured load. A guest's average follows it to another node. An average per host would lag
/// behind a migration, and the next plan would correct the same imbalance again.
/// </summary>
internal sealed record LoadHistory(
    ImmutableSortedDictionary<NodeName, HostHistory> Hosts, ImmutableDictionary<ResourceId, Usage> Guests)
{
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(30);

    public static LoadHistory Empty { get; } =
        new(ImmutableSortedDictionary<NodeName, HostHistory>.Empty, ImmutableDictionary<ResourceId, Usage>.Empty);

    /// <summary>The hosts with a recent measurement.</summary>
    public IEnumerable<HostHistory> Current(TimeSpan now) => Hosts.Values.Where(host => now - host.At <= MaxAge);

    public LoadHistory With(NodeLoad load, ClusterState state, TimeSpan now)
    {
        var before = Hosts.GetValueOrDefault(load.Node);
        var weight = before is null ? 1 : 1 - Math.Exp((before.At - now) / Window);
        var (guests, overhead, isComplete) = (Guests.ToBuilder(), load.Used, true);
        foreach (var guest in state.Resources.Values.Where(guest => guest.Occupies(load.Node)))
        {
            if (guest.Actual != ActualState.Started || !load.Guests.TryGetValue(guest.Id, out var used))
            {
                // A guest that migrates, or has just arrived, must not count as overhead too.
                isComplete &= !guests.ContainsKey(guest.Id);
                continue;
            }

            if (!guests.TryGetValue(guest.Id, out var average))
                (average, before) = (used, null);
            guests[guest.Id] = Blend(average, used);
            overhead = overhead.Plus(used, -1);
        }

        if (before is not null)
            overhead = isComplete ? Blend(before.Overhead, overhead) : before.Overhead;
        if (guests.Count > state.Resources.Count)
            guests.RemoveRange(Guests.Keys.Where(id => !state.Resources.ContainsKey(id)));
        return new(Hosts.SetItem(load.Node, new(load, overhead, now)), guests.ToImmutable());

        Usage Blend(Usage old, Usage sample) => old.Plus(sample.Plus(old, -1), weight);
    }
}
