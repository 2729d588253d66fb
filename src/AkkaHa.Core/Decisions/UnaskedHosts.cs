using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions;

/// <summary>
/// Hosts whose daemon cannot be asked, and whose hypervisor may take a guest in all the same: it comes up without the daemon. A guest that has ended may have been moved
/// to one. It waits while such a host answers at its address, and not for one that is silent, as while it boots: nothing can have been moved there.
/// </summary>
public sealed record UnaskedHosts
{
    private sealed record Answer(long AsOf, TimeSpan At, bool Answers);

    /// <summary>Where no host can be probed.</summary>
    public static UnaskedHosts None { get; } = new();

    /// <summary>The nodes that can.</summary>
    public ImmutableSortedSet<NodeName> Probed { get; init; } = [];

    private ImmutableSortedDictionary<NodeName, Answer> Answers { get; init; } = ImmutableSortedDictionary<NodeName, Answer>.Empty;

    /// <summary>A host was probed.</summary>
    /// <param name="node">The host.</param>
    /// <param name="asOf">The newest committed entry when that began.</param>
    /// <param name="answers">Whether it has answered.</param>
    /// <param name="now">The monotonic time.</param>
    public UnaskedHosts With(NodeName node, long asOf, bool answers, TimeSpan now) => this with { Answers = Answers.SetItem(node, new Answer(asOf, now, answers)) };

    /// <summary>The hosts that have to be probed before these guests start.</summary>
    public IEnumerable<NodeName> Due(ClusterState committed, IReadOnlyCollection<ResourceRecord> starting, TimeSpan now) =>
        starting.Count == 0 ? [] : Hosts(committed).Where(host => starting.Any(r => MayHaveMoved(committed, r) && Fresh(host, r, now) is null));

    /// <summary>Why a guest waits for such a host; null where it does not.</summary>
    public string? WaitOf(ClusterState state, ResourceRecord resource, TimeSpan now) =>
        resource.Actual == ActualState.Recovery && MayHaveMoved(state, resource) && Hosts(state).Where(host => Fresh(host, resource, now) is { Answers: true }).ToList() is [var on, ..]
            ? $"may have been moved to {on}, whose host is on and whose daemon does not answer: start that daemon, or switch {on} off"
            : null;

    /// <summary>Tells whether a guest may be started as far as these hosts go.</summary>
    internal Func<ResourceId, bool> Allow(ClusterState state, TimeSpan now)
    {
        ImmutableArray<NodeName> hosts = [.. Hosts(state)];
        return id => hosts.IsEmpty || !MayHaveMoved(state, state.Resources[id]) || hosts.All(host => Fresh(host, state.Resources[id], now) is { Answers: false });
    }

    // It ran on a node that is still there. The guests of a lost node wait for nothing but its proof.
    private static bool MayHaveMoved(ClusterState state, ResourceRecord resource) =>
        resource is { Owner: null, LastNode: { } last } && state.Nodes.GetValueOrDefault(last) is { IsOnline: true };

    private IEnumerable<NodeName> Hosts(ClusterState state) =>
        from node in state.Nodes.Values
        where node is { TakesMovedGuests: true, IsOnline: false } and not { Proof.IsForced: true } && Probed.Contains(node.Name)
        select node.Name;

    // A silence from before the nodes were asked for the guest may be older than its move.
    private Answer? Fresh(NodeName host, ResourceRecord resource, TimeSpan now) =>
        Answers.GetValueOrDefault(host) is { } answer && now - answer.At <= FreshAnswers.Age && answer.AsOf >= Math.Max(resource.UnheardSince, resource.Token.Index) ? answer : null;
}
