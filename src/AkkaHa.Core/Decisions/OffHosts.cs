using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions;

/// <summary>
/// What the fence devices say of hosts that the log takes for off. Somebody may have switched one on, and have started a guest there since its daemon did not come up.
/// So their power is read before a late start (<see cref="HandStarts"/>). No quick failover waits for that.
/// </summary>
/// <param name="Readable">The nodes that have fence devices.</param>
public sealed record OffHosts(ImmutableSortedSet<NodeName> Readable)
{
    private sealed record Reading(long AsOf, TimeSpan EndedAt, string? OnBy);

    /// <summary>Where no node has a fence device.</summary>
    public static OffHosts None { get; } = new([]);

    private ImmutableSortedDictionary<NodeName, Reading> Readings { get; init; } = ImmutableSortedDictionary<NodeName, Reading>.Empty;

    /// <summary>A host was read, or proven off.</summary>
    /// <param name="node">The host.</param>
    /// <param name="asOf">The newest committed entry when that began.</param>
    /// <param name="onBy">The device that reads it on; null where none does.</param>
    /// <param name="now">The monotonic time.</param>
    public OffHosts With(NodeName node, long asOf, string? onBy, TimeSpan now) => this with { Readings = Readings.SetItem(node, new Reading(asOf, now, onBy)) };

    /// <summary>The hosts that have to be read before these guests start.</summary>
    public IEnumerable<NodeRecord> Due(ClusterState committed, IReadOnlyCollection<ResourceRecord> starting, Observations seen) =>
        starting.Count == 0 ? [] : Hosts(committed).Where(host => starting.Any(r => r.Owner is null && HandStarts.IsLate(r, seen.Clock) && Fresh(host, r, seen) is null));

    /// <summary>What the log has to learn.</summary>
    internal IEnumerable<NoticePower> Notices(ClusterState state, TimeSpan now) =>
        from host in Hosts(state)
        let reading = Readings.GetValueOrDefault(host.Name)
        where reading is { OnBy: not null } && now - reading.EndedAt <= FreshAnswers.Age
        select new NoticePower(host.Name, reading.OnBy!, reading.AsOf);

    /// <summary>Tells whether a guest may be started as far as these hosts go.</summary>
    internal Func<ResourceId, bool> Allow(ClusterState state, Observations seen)
    {
        ImmutableArray<NodeRecord> hosts = [.. Hosts(state)];
        return id => hosts.IsEmpty || !HandStarts.IsLate(state.Resources[id], seen.Clock) || hosts.All(host => Fresh(host, state.Resources[id], seen) is { OnBy: null });
    }

    // Who has overruled the devices is not asked to do so again.
    private IEnumerable<NodeRecord> Hosts(ClusterState state) => state.Nodes.Values.Where(node => node is { IsTakenForOff: true, Proof.IsForced: false } && Readable.Contains(node.Name));

    private Reading? Fresh(NodeRecord host, ResourceRecord resource, Observations seen) =>
        Readings.GetValueOrDefault(host.Name) is { } reading && seen.Now - reading.EndedAt <= FreshAnswers.Age && reading.AsOf >= resource.ChangedIndex
            && (reading.OnBy is null || reading.AsOf >= host.OffIndex)
            ? reading
            : null;
}
