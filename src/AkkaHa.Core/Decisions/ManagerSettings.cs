using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions;

/// <summary>The settings that decisions depend on.</summary>
/// <param name="RejoinGrace">How long a node may be out of the membership, without being downed, before it is taken for lost.</param>
public sealed record ManagerSettings(TimeSpan RejoinGrace)
{
    /// <summary>What placement depends on.</summary>
    public PlacementSettings Placement { get; init; } = PlacementSettings.Default;

    /// <summary>The defaults: <c>rejoin-grace</c> = <c>node-ttl</c> = 10 s.</summary>
    public static ManagerSettings Default { get; } = new(TimeSpan.FromSeconds(10));

    /// <summary>For how long after its own host's boot a CRM does not fence nodes that it has not seen yet: after a power cut of all, some hosts boot later than others.</summary>
    public TimeSpan BootGrace { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>How long a node that may have power can be silent before it is declared lost.</summary>
    public TimeSpan SilentGrace { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>The same if only its daemon is down, or if the cluster has just regained quorum.</summary>
    public TimeSpan ReturnGrace { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>How long a node has been silent when the failure detector reports it.</summary>
    public TimeSpan DetectionTime { get; init; } = TimeSpan.FromSeconds(2.5);

    /// <summary>Whether a node that is known to be alive is fenced when its grace has passed.</summary>
    public bool FencesIsolatedNodes { get; init; } = true;

    /// <summary>How long a cluster may be without a majority before a node leaves it for another one.</summary>
    public TimeSpan QuorumTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How many failures of a node within an hour put it into quarantine; 0 for never.</summary>
    public int FlapLimit { get; init; } = 5;

    /// <summary>How many nodes lost at once are fenced by devices without an operator's word; 0 for any number.</summary>
    public int FenceStormLimit { get; init; } = 4;

    /// <summary>How long a member's LRM may report nothing before the node is taken for lost: nobody else could tell what runs there.</summary>
    public TimeSpan SilenceLimit { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The nodes that are switched on again after they were fenced.</summary>
    public ImmutableSortedSet<NodeName> SwitchedOnAgain { get; init; } = [];

    /// <summary>
    /// The nodes that have a fence device; null for all. One that has none is never under attack, so it may come back with what it runs
    /// until something else has proven its boot dead.
    /// </summary>
    public ImmutableSortedSet<NodeName>? Fenceable { get; init; }

    /// <summary>The nodes of which no fence level switches power. Their devices prove nothing, and switch nothing on again.</summary>
    public ImmutableSortedSet<NodeName> Unswitchable { get; init; } = [];

    /// <summary>The storages that can fence single guests.</summary>
    public ImmutableHashSet<string> FencingStorages { get; init; } = [];

    /// <summary>Whether a fence level of a node can switch it off and on.</summary>
    public bool CanSwitch(NodeName node) => Fenceable?.Contains(node) != false && !Unswitchable.Contains(node);
}
