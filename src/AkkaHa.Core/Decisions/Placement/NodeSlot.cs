using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>A node during a placement round. Its load grows with every placement.</summary>
internal sealed class NodeSlot(int index, NodeRecord node, NodeReport? report, Obstacle obstacle, PlacementSettings settings)
{
    private readonly long _memoryLimit = (long)(node.MemoryMib * settings.MemoryOvercommit);
    private readonly long _cpuLimit = node.Cpus == 0 ? long.MaxValue / 2 : (long)(node.Cpus * settings.CpuOvercommit);
    private long _memory = report?.Foreign.MemoryMib ?? 0;
    private long _cpus = report?.Foreign.Cpus ?? 0;

    public int Index => index;

    public NodeName Name => node.Name;

    public NodeRecord Node => node;

    public NodeReport? Report => report;

    /// <summary>What keeps any guest from starting there.</summary>
    public Obstacle Obstacle { get; private set; } = obstacle;

    /// <summary>How many guests run there or are bound to it.</summary>
    public int Running { get; private set; } = report?.Foreign.Guests ?? 0;

    /// <summary>The guests there that may crash their hosts.</summary>
    public ImmutableHashSet<ResourceId> Suspects { get; set; } = [];

    /// <summary>The indexes of the nodes of its zone, once a rule has asked for them.</summary>
    public int[]? Zone { get; set; }

    public int Starting { get; private set; }

    public bool TakesStarts => Starting < settings.StartLimit(report?.HostCpus ?? 0);

    public long FreeMemoryMib => _memoryLimit - _memory;

    /// <summary>Null if the node does not measure its memory.</summary>
    public MeasuredRoom? Measured { get; private set; }

    public long FreeCpus => _cpuLimit - _cpus;

    public NodeClaims Claims { get; private set; } = NodeClaims.None;

    /// <param name="index">Its position among the slots.</param>
    /// <param name="node">The node.</param>
    /// <param name="state">The state.</param>
    /// <param name="seen">The CRM's observations.</param>
    /// <param name="settings">The limits.</param>
    /// <param name="resources">By UUID. Until its next scan, a node reports a new one as unmanaged.</param>
    public static NodeSlot Of(
        int index, NodeRecord node, ClusterState state, Observations seen, PlacementSettings settings,
        ILookup<Guid, ResourceDefinition> resources)
    {
        var report = seen.ReportOf(node);
        var slot = new NodeSlot(index, node, report, ObstacleOf(node, report, seen), settings)
        {
            Measured = report?.Standby.Memory is { } use ? MeasuredRoom.Of(state, node.Name, use) : null,
        };
        if (report is null or { Standby.Supplies.IsEmpty: true, Foreign.Sized.IsEmpty: true })
            return slot;
        var added = report.Foreign.Sized.FindAll(guest => resources.Contains(guest.Uuid));
        slot.Running -= added.Count;
        slot._memory -= added.Sum(guest => (long)guest.MemoryMib);
        slot._cpus -= added.Sum(guest => (long)guest.Cpus);
        slot.Claims = NodeClaims.Of(
            report.Standby.Supplies, report.Foreign.Sized.RemoveRange(added),
            added.SelectMany(guest => resources[guest.Uuid]), settings.MemoryOvercommit);
        return slot;
    }

    public void Add(ResourceDefinition resource, int times = 1)
    {
        Running += times;
        _memory += times * resource.MemoryMib;
        _cpus += times * resource.Cpus;
        Claims = Claims.With(resource, times);
        Measured = Measured?.With(resource, times);
    }

    /// <summary>Whether the guest is known to use more memory than is left, whatever the configuration says.</summary>
    public bool WouldRunOut(ResourceRecord guest) =>
        guest.Data.NeededMemoryMib > Measured?.FreeMib && !HasHugePages(guest);

    /// <summary>Whether the memory really lasts for these guests, and no setting forbids relying on that.</summary>
    public bool CanOvercommit(params IReadOnlyList<ResourceRecord> guests)
    {
        // The kernel refuses to map more than it has. A container's size is only a limit.
        bool CanStart(ResourceRecord guest) =>
            !HasHugePages(guest) && (guest.Id.Kind == ResourceKind.Ct || guest.Definition.MemoryMib <= node.MemoryMib);
        return Measured is { Use.AllowsOvercommit: true } room && settings.MemoryOvercommit >= 1
            && guests.All(CanStart) && guests.Sum(MeasuredRoom.NeedOf) <= room.FreeMib;
    }

    /// <summary>The <see cref="Rank.MemoryShare"/> once this much more is allocated.</summary>
    public float MemoryShareWith(int memoryMib) =>
        settings.RanksByMemory ? (float)(_memory + memoryMib) / Math.Max(node.MemoryMib, 1) : 0;

    public void AddStart() => Starting++;

    public NodeSlot Copy(bool hasFailed)
    {
        var copy = (NodeSlot)MemberwiseClone();
        copy.Obstacle = hasFailed ? Obstacle.Offline : Obstacle;
        return copy;
    }

    private static bool HasHugePages(ResourceRecord guest) =>
        ClaimSet.Of(guest.Definition).All.Any(claim => claim.IsOfHugePages);

    private static Obstacle ObstacleOf(NodeRecord node, NodeReport? report, Observations seen) =>
        node.Condition == NodeCondition.Lost ? Obstacle.Lost
        : !node.IsOnline ? Obstacle.Offline
        : !seen.Members.Contains(node.Name) || node.IsStopped ? Obstacle.NotMember
        : seen.Unreachable.Contains(node.Name) ? Obstacle.Unreachable
        : report is null ? Obstacle.Silent
        : node.Maintenance ? Obstacle.Maintenance
        : node.Leaving is not null ? Obstacle.Leaving
        : node.Condemned is not null ? Obstacle.Condemned
        : Obstacle.None;
}
