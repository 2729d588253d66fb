using System.Numerics;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Balancing;

/// <summary>Guests that move as one, and what they use.</summary>
internal sealed record Movable(ResourceRecord[] Guests, Usage Used);

/// <summary>A host while a plan is made.</summary>
internal sealed class BalanceHost(HostHistory history)
{
    public NodeName Name => history.Newest.Node;

    public Usage Capacity { get; } = history.Newest.Capacity;

    public Usage Used { get; private set; } = history.Overhead;

    /// <summary>The utilization of CPU (X) and memory (Y).</summary>
    public Vector2 Utilization => ShareOf(Used);

    public List<Movable> Candidates { get; } = [];

    /// <summary>The hosts that are in service and measured, with the guests that may move.</summary>
    public static BalanceHost[] All(ClusterState state, Observations seen, LoadHistory loads, Func<ResourceRecord, bool> mayMove)
    {
        var hosts = loads.Current(seen.Now).Select(host => new BalanceHost(host))
            .Where(h => state.Nodes.GetValueOrDefault(h.Name) is { IsOnline: true, IsEvacuated: false, IsQuarantined: false })
            .ToDictionary(host => host.Name);
        foreach (var (id, guest) in state.Resources)
        {
            if (guest.Owner?.Node is not { } node || !hosts.TryGetValue(node, out var host))
                continue;
            var used = loads.Guests.GetValueOrDefault(id);
            host.Add(used, 1);
            var tied = state.Affinity.UnitOf(id);
            ResourceRecord[] unit = tied.IsEmpty
                ? [guest]
                : [.. tied.Select(state.Resources.GetValueOrDefault).OfType<ResourceRecord>().Where(r => r.Owner is not null)];
            if (unit[0].Id != id || !Array.TrueForAll(unit, member => IsSettledOn(member, node) && mayMove(member)))
                continue;
            foreach (var member in unit.AsSpan(1))
                used = used.Plus(loads.Guests.GetValueOrDefault(member.Id));
            host.Candidates.Add(new(unit, used));
        }

        return [.. hosts.Values];
    }

    /// <summary>The greatest difference in utilization between two hosts.</summary>
    public static float Spread(BalanceHost[] hosts) => hosts.SelectMany(h => hosts.Select(h.Excess)).DefaultIfEmpty().Max();

    public float Excess(BalanceHost other)
    {
        var gap = Utilization - other.Utilization;
        return Math.Max(gap.X, gap.Y);
    }

    public Vector2 ShareOf(Usage usage) =>
        new((float)(usage.Cpus / Capacity.Cpus), (float)(usage.MemoryMib / Capacity.MemoryMib));

    public void Add(Usage usage, int times) => Used = Used.Plus(usage, times);

    private static bool IsSettledOn(ResourceRecord guest, NodeName node) =>
        guest is { IsWanted: true, Actual: ActualState.Started, ReturnTo: null } && guest.Owner?.Node == node;
}
