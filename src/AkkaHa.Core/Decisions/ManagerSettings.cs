using System.Collections.Immutable;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions;

/// <summary>The settings that decisions depend on.</summary>
/// <param name="RejoinGrace">
/// How long a node that was not downed may be out of the membership before it is declared lost.
/// </param>
internal sealed record ManagerSettings(TimeSpan RejoinGrace)
{
    /// <summary>The placement settings.</summary>
    public PlacementSettings Placement { get; init; } = PlacementSettings.Default;

    /// <summary>The defaults: <c>rejoin-grace</c> = <c>node-ttl</c> = 10 s.</summary>
    public static ManagerSettings Default { get; } = new(TimeSpan.FromSeconds(10));

    /// <summary>
    /// How long after its own host's boot a CRM waits before fencing nodes that it has not seen. After a site power
    /// cut, some hosts boot later than others.
    /// </summary>
    public TimeSpan BootGrace { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>How long a node that may have power can be silent before it is declared lost.</summary>
    public TimeSpan SilentGrace { get; init; }

    /// <summary>The settings from which a node's self-fence bound follows.</summary>
    public LeaseSettings Lease { get; init; } = LeaseSettings.Default;

    /// <summary>The same if only its daemon is down, or if the cluster has just regained quorum.</summary>
    public TimeSpan ReturnGrace { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The least time for which a node has been silent when the failure detector reports it.</summary>
    public TimeSpan DetectionTime { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Whether a node that is known to be alive is fenced when its grace has passed.</summary>
    public bool FencesIsolatedNodes { get; init; } = true;

    /// <summary>How long a cluster may be without a majority before a node leaves it for another one.</summary>
    public TimeSpan QuorumTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How many failures within an hour quarantine a node; 0 disables quarantine.</summary>
    public int FlapLimit { get; init; } = 5;

    /// <summary>How many nodes lost at once are fenced without an operator's approval; 0 for no limit.</summary>
    public int FenceStormLimit { get; init; } = 4;

    /// <summary>
    /// How long a member's LRM may be silent before the node is declared lost, since only the LRM knows what runs
    /// there.
    /// </summary>
    public TimeSpan SilenceLimit { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The nodes that are powered on again after they were fenced.</summary>
    public ImmutableSortedSet<NodeName> SwitchedOnAgain { get; init; } = [];

    /// <summary>
    /// The nodes that have a fence device; null for all. A node without one is never powered off, so it may return with
    /// its guests until another proof shows its boot dead.
    /// </summary>
    public ImmutableSortedSet<NodeName>? Fenceable { get; init; }

    /// <summary>
    /// The nodes with no fence level that switches power. Their devices can neither prove them off nor power them on.
    /// </summary>
    public ImmutableSortedSet<NodeName> Unswitchable { get; init; } = [];

    /// <summary>The storages that can fence single guests.</summary>
    public ImmutableHashSet<string> FencingStorages { get; init; } = [];

    /// <summary>Whether a fence level can power the node off and on.</summary>
    public bool CanSwitch(NodeName node) => Fenceable?.Contains(node) != false && !Unswitchable.Contains(node);

    /// <summary>The configured zones. Decisions read their copy in the state.</summary>
    internal ZoneMap Zones { get; init; } = ZoneMap.None;

    /// <summary>The shutdown policy that a new cluster begins with.</summary>
    internal ShutdownPolicy InitialShutdownPolicy { get; init; }

    /// <summary>The fence devices whose "off" may only mean that a running host has lost its storage.</summary>
    internal ImmutableSortedSet<string> FabricDevices { get; init; } = [];

    /// <summary>The fence devices that remove a node's key from a SCSI reservation. Its host may stay on.</summary>
    internal ImmutableSortedSet<string> ReservationDevices { get; init; } = [];

    /// <summary>The stop timeout of a guest that has none of its own, by its memory in MiB.</summary>
    internal Func<int, TimeSpan> StopTimeout { get; init; } = GuestTimeouts.Shutdown;
}
