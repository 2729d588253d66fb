using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions;

/// <summary>
/// What fence devices and the network say of hosts that the log takes for off. Somebody may have switched one on, and have started a guest there since its daemon did not come up.
/// So their power is read before a late start (<see cref="HandStarts"/>). No quick failover waits for that.
/// </summary>
/// <param name="Readable">The nodes of which something can tell.</param>
public sealed record OffHosts(ImmutableSortedSet<NodeName> Readable)
{
    private sealed record Reading(long AsOf, TimeSpan EndedAt, string? OnBy);

    // A host that was shut down in order answers until its last services have stopped; systemd gives each 90 s.
    private static readonly TimeSpan ShutdownTime = TimeSpan.FromMinutes(2);

    /// <summary>Where nothing can tell of any node.</summary>
    public static OffHosts None { get; } = new([]);

    private ImmutableSortedDictionary<NodeName, Reading> Readings { get; init; } = ImmutableSortedDictionary<NodeName, Reading>.Empty;

    /// <summary>A host was read, or proven off.</summary>
    /// <param name="node">The host.</param>
    /// <param name="asOf">The newest committed entry when that began.</param>
    /// <param name="onBy">What shows that it is on; null where nothing does.</param>
    /// <param name="now">The monotonic time.</param>
    public OffHosts With(NodeName node, long asOf, string? onBy, TimeSpan now) => this with { Readings = Readings.SetItem(node, new Reading(asOf, now, onBy)) };

    /// <summary>The hosts that have to be read before these guests start.</summary>
    public IEnumerable<NodeRecord> Due(ClusterState committed, IReadOnlyCollection<ResourceRecord> starting, Observations seen) =>
        starting.Count == 0 ? [] : Hosts(committed).Where(host => starting.Any(r => r.Owner is null && HandStarts.IsLate(r, seen.Clock) && Fresh(host, r, seen) is null));

    /// <summary>Why a guest waits for a host that is still going down; null where it does not.</summary>
    public string? WaitOf(ClusterState state, ResourceRecord resource, Observations seen) =>
        resource is { Actual: ActualState.Recovery, MayRun.IsEmpty: true } && HandStarts.IsLate(resource, seen.Clock)
            && Hosts(state).FirstOrDefault(host => Fresh(host, resource, seen) is { OnBy: NoticePower.ByNetwork } && IsGoingDown(host, seen)) is { } answering
            ? $"waits until {answering.Name} is off: it is being shut down, and still answers on the network"
            : null;

    /// <summary>What the log has to learn. A host that is still going down holds starts up only while it answers: no device may be there to prove it off afterwards.</summary>
    internal IEnumerable<NoticePower> Notices(ClusterState state, Observations seen) =>
        from host in Hosts(state)
        let reading = Readings.GetValueOrDefault(host.Name)
        where reading is { OnBy: not null } && seen.Now - reading.EndedAt <= FreshAnswers.Age && !(reading.OnBy == NoticePower.ByNetwork && IsGoingDown(host, seen))
        select new NoticePower(host.Name, reading.OnBy!, reading.AsOf);

    /// <summary>Tells whether a guest may be started as far as these hosts go.</summary>
    internal Func<ResourceId, bool> Allow(ClusterState state, Observations seen)
    {
        ImmutableArray<NodeRecord> hosts = [.. Hosts(state)];
        return id => hosts.IsEmpty || !HandStarts.IsLate(state.Resources[id], seen.Clock) || hosts.All(host => Fresh(host, state.Resources[id], seen) is { OnBy: null });
    }

    private static bool IsGoingDown(NodeRecord host, Observations seen) =>
        host.Proof!.Kind == ProofKind.CleanLeave && (seen.Members.Contains(host.Name) || seen.Now - (seen.Absences.GetValueOrDefault(host.Name)?.Since ?? seen.LeadingSince) < ShutdownTime);

    // Who has overruled the devices is not asked to do so again.
    private IEnumerable<NodeRecord> Hosts(ClusterState state) => state.Nodes.Values.Where(node => node is { IsTakenForOff: true, Proof.IsForced: false } && Readable.Contains(node.Name));

    private Reading? Fresh(NodeRecord host, ResourceRecord resource, Observations seen) =>
        Readings.GetValueOrDefault(host.Name) is { } reading && seen.Now - reading.EndedAt <= FreshAnswers.Age && reading.AsOf >= resource.ChangedIndex
            && (reading.OnBy is null || reading.AsOf >= host.OffIndex)
            ? reading
            : null;
}
