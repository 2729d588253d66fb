using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions;

/// <summary>
/// Hosts whose daemon cannot be asked, and whose hypervisor may take a guest in all the same: it comes up without the daemon. A guest that has ended may have been moved
/// to one. It waits while such a host answers at its address, and not for one that is silent, as while it boots: nothing can have been moved there.
/// A host whose daemon has never joined is unknown to the log, and may also run any guest that HA did not watch. Those guests wait for it in the same way.
/// </summary>
public sealed record UnaskedHosts
{
    private sealed record Answer(long AsOf, TimeSpan At, bool Answers);

    /// <summary>Where no host can be probed.</summary>
    public static UnaskedHosts None { get; } = new();

    /// <summary>The nodes that can be probed, and can run guests.</summary>
    public ImmutableSortedSet<NodeName> Probed { get; init; } = [];

    private ImmutableSortedDictionary<NodeName, Answer> Answers { get; init; } = ImmutableSortedDictionary<NodeName, Answer>.Empty;

    /// <summary>A host was probed.</summary>
    /// <param name="node">The host.</param>
    /// <param name="asOf">The newest committed entry when that began.</param>
    /// <param name="answers">Whether it has answered.</param>
    /// <param name="now">The monotonic time.</param>
    public UnaskedHosts With(NodeName node, long asOf, bool answers, TimeSpan now) => this with { Answers = Answers.SetItem(node, new Answer(asOf, now, answers)) };

    /// <summary>The hosts that have to be probed before these guests start.</summary>
    public IEnumerable<NodeName> Due(ClusterState committed, IReadOnlyCollection<ResourceRecord> starting, Observations seen) =>
        starting.Count == 0 ? [] : Hosts(committed).Where(host => starting.Any(r => MayRunOn(host, committed, r, seen) && Fresh(host, r, seen.Now) is null));

    /// <summary>Why a guest waits for such a host, also while that is probed again; null where it does not.</summary>
    public string? WaitOf(ClusterState state, ResourceRecord resource, Observations seen) => resource.Actual != ActualState.Recovery ? null : (
        from host in Hosts(state)
        where MayRunOn(host, state, resource, seen) && Answers.GetValueOrDefault(host) is { Answers: true }
        select HasJoined(state, host)
            ? $"may have been moved to {host}, whose host is on and whose daemon does not answer: start that daemon, or switch {host} off"
            : $"may run on {host}, whose host is on and whose daemon has never joined: start that daemon, switch {host} off, or take it out of akkaha.nodes").FirstOrDefault();

    /// <summary>Tells whether a guest may be started as far as these hosts go.</summary>
    internal Func<ResourceId, bool> Allow(ClusterState state, Observations seen)
    {
        ImmutableArray<NodeName> hosts = [.. Hosts(state)];
        return id => hosts.IsEmpty || hosts.All(host => !MayRunOn(host, state, state.Resources[id], seen) || Fresh(host, state.Resources[id], seen.Now) is { Answers: false });
    }

    private static bool MayRunOn(NodeName host, ClusterState state, ResourceRecord resource, Observations seen) =>
        resource.Owner is null && (HasJoined(state, host)
            ? FormerHost(state, resource) is { } former && former.Name != host
            : FormerHost(state, resource) is { TakesMovedGuests: true } || resource.IsStartInDoubt || HandStarts.IsLate(resource, seen.Clock));

    // The node that it ran on, unless it went with that node: the guests of a lost node wait for nothing but its proof.
    private static NodeRecord? FormerHost(ClusterState state, ResourceRecord resource) =>
        resource.LastNode is { } last && state.Nodes.GetValueOrDefault(last) is { } node && (node.IsOnline || resource.MayHaveMoved) ? node : null;

    private static bool HasJoined(ClusterState state, NodeName host) => state.Nodes.ContainsKey(host);

    private IEnumerable<NodeName> Hosts(ClusterState state) =>
        Probed.Where(host => state.Nodes.GetValueOrDefault(host) is null or ({ TakesMovedGuests: true, IsOnline: false } and not { Proof.IsForced: true }));

    // A silence from before the nodes were asked for the guest may be older than its move.
    private Answer? Fresh(NodeName host, ResourceRecord resource, TimeSpan now) =>
        Answers.GetValueOrDefault(host) is { } answer && now - answer.At <= FreshAnswers.Age && answer.AsOf >= Math.Max(resource.UnheardSince, resource.Token.Index) ? answer : null;
}
