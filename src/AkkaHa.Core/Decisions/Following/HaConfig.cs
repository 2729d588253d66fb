using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Following;

/// <summary>A requested state in the platform's words.</summary>
internal enum ListedState
{
    Started,
    Stopped,

    /// <summary>Stopped, out of any error, and not moved off a failed node.</summary>
    Disabled,

    Ignored,

    /// <summary>A state of a later version of the platform.</summary>
    Unknown,
}

/// <summary>
/// A guest in the platform's HA configuration. A null setting is one that the platform has no key for.
/// </summary>
internal sealed record ListedGuest(ResourceId Id, ListedState State)
{
    public int MaxRestart { get; init; } = 1;

    public int MaxRelocate { get; init; } = 1;

    public bool? Failback { get; init; }

    public bool? IsExemptFromBalancing { get; init; }

    /// <summary>Its group or node rule; null for none.</summary>
    public GroupName? Group { get; init; }

    /// <summary>The state that the cluster requests for it; null if that is not known.</summary>
    public RequestedState? Requested => State switch
    {
        ListedState.Started => RequestedState.Started,
        ListedState.Stopped or ListedState.Disabled => RequestedState.Stopped,
        ListedState.Ignored => RequestedState.Ignored,
        _ => null,
    };

    /// <summary>
    /// The platform's name for a requested state. AkkaHa's <c>disabled</c> maps to <c>ignored</c>, because the
    /// platform's <c>disabled</c> would stop the guest.
    /// </summary>
    public static ListedState StateOf(RequestedState requested) => requested switch
    {
        RequestedState.Started => ListedState.Started,
        RequestedState.Stopped => ListedState.Stopped,
        _ => ListedState.Ignored,
    };

    public bool Agrees(RequestedState requested) =>
        Requested is null || StateOf(Requested.Value) == StateOf(requested);
}

/// <summary>A guest that exists on the platform.</summary>
/// <param name="Node">The node that has its configuration.</param>
/// <param name="Describe">Its definition. Only a guest that is about to be added needs it.</param>
internal sealed record ConfiguredGuest(NodeName Node, Func<ResourceDefinition> Describe)
{
    /// <summary>
    /// The platform's lock while it is created or migrated, when its disks or its node are not final.
    /// </summary>
    public string? UnsettledBy { get; init; }
}

/// <summary>One reading of a platform's HA configuration and of its queue of requests.</summary>
internal sealed record HaConfig
{
    private const int MaxNameLength = 63;

    public ImmutableSortedDictionary<ResourceId, ListedGuest> Guests { get; init; } =
        ImmutableSortedDictionary<ResourceId, ListedGuest>.Empty;

    /// <summary>The groups and the node rules.</summary>
    public ImmutableSortedDictionary<GroupName, ResourceGroup> Groups { get; init; } =
        ImmutableSortedDictionary<GroupName, ResourceGroup>.Empty;

    public ImmutableSortedDictionary<RuleName, AffinityRule> Rules { get; init; } =
        ImmutableSortedDictionary<RuleName, AffinityRule>.Empty;

    /// <summary>The groups and rules with an unknown setting, which could reverse their meaning.</summary>
    public ImmutableHashSet<string> Unread { get; init; } = [];

    /// <summary>A sentence for each entry that was not understood.</summary>
    public ImmutableList<string> Unknown { get; init; } = [];

    /// <summary>A sentence for each rule that is left out because it cannot hold.</summary>
    public ImmutableList<string> Infeasible { get; init; } = [];

    /// <summary>
    /// Whether changes are written as rules. Otherwise they are groups, which can exist without guests.
    /// </summary>
    public bool UsesRules { get; init; }

    /// <summary>Whether the platform has rules, and still has groups to convert to them.</summary>
    public bool HasOldGroups { get; init; }

    public bool KnowsAvoidance { get; init; }

    public bool KnowsExemption { get; init; }

    /// <summary>Null if its value is unknown.</summary>
    public ShutdownPolicy? ShutdownPolicy { get; init; }

    public HaScheduling Scheduling { get; init; } = new();

    public ImmutableList<HaRequest> Queue { get; init; } = [];

    public ImmutableSortedSet<NodeName> Nodes { get; init; } = [];

    /// <summary>The nodes that are members of the platform's own cluster now.</summary>
    public ImmutableSortedSet<NodeName> Online { get; init; } = [];

    /// <summary>Those of <see cref="Guests"/> that exist, and are no templates.</summary>
    public IReadOnlyDictionary<ResourceId, ConfiguredGuest> Configured { get; init; } =
        ImmutableDictionary<ResourceId, ConfiguredGuest>.Empty;

    /// <summary>Whether a guest exists on the platform, listed or not.</summary>
    public Func<ResourceId, bool> Exists { get; init; } = _ => false;

    /// <summary>The platform's form of a name: at least two characters, a letter first, and no dots.</summary>
    public static string NameOf(string name)
    {
        var valid = (name.Length > 1 && char.IsAsciiLetter(name[0]) ? name : "ha-" + name).Replace('.', '_');
        return valid.Length > MaxNameLength ? valid[..MaxNameLength] : valid;
    }

    /// <summary>Whether two groups say the same about nodes. Only the order of their priorities matters.</summary>
    public static bool HaveSameNodes(ResourceGroup one, ResourceGroup other) =>
        (one.Restricted, one.Avoids) == (other.Restricted, other.Avoids) && Ranks(one).SequenceEqual(Ranks(other));

    /// <summary>Renumbers a group's priorities: the least preferred nodes get 1, and better ones count up.</summary>
    public static IEnumerable<(NodeName Node, int Rank)> Ranks(ResourceGroup group) =>
        group.Nodes.Select(node => (node.Key, group.Nodes.Values.Distinct().Count(other => other >= node.Value)));

    public IEnumerable<ResourceId> MembersOf(GroupName group) =>
        Guests.Values.Where(guest => guest.Group == group).Select(guest => guest.Id);
}
