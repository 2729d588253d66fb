using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Protection;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Following;

internal enum HaNodeState { Online, Maintenance, Unknown, Fence }

internal enum HaAgentMode { Active, Maintenance, Restart, Shutdown, Disarm }

internal enum HaGuestState { Stopped, RequestStop, Started, Fence, Recovery, Migrate, Relocate, Freeze, Error }

/// <summary>A node in the platform's words.</summary>
/// <param name="Name">The node.</param>
/// <param name="State">Its state.</param>
/// <param name="IsMaintenanceRequested">Whether an operator has asked for its maintenance.</param>
/// <param name="Agent">The mode of its LRM; null if that does not report, so that its status goes stale.</param>
internal sealed record HaNode(NodeName Name, HaNodeState State, bool IsMaintenanceRequested, HaAgentMode? Agent)
{
    /// <summary>Its guests that would stay down if it failed, as a list for people; empty if there are none.</summary>
    public string Unprotected { get; init; } = "";
}

/// <summary>A guest in the platform's words. Without <c>IsRunning</c>, a started guest shows as starting.</summary>
internal sealed record HaGuest(ResourceId Id, NodeName Node, HaGuestState State, long Order)
{
    public bool IsRunning { get; init; }

    public NodeName? Target { get; init; }
}

/// <summary>A disarmed cluster. It is complete once every node knows.</summary>
internal sealed record HaDisarming(bool FreezesGuests, bool IsComplete);

/// <summary>The cluster's state as a platform's own manager would publish it.</summary>
internal sealed record HaStatus(
    NodeName Manager, ImmutableList<HaNode> Nodes, ImmutableList<HaGuest> Guests, HaDisarming? Disarming)
{
    private const int MostNamed = 10;

    public static HaStatus Of(NodeName manager, ClusterState state, HaConfig config, Observations seen)
    {
        var isComplete = state.Nodes.Values.Where(node => node.IsOnline).All(
            node => node.IsStopped || seen.ReportOf(node) is { LeaseFreeSince: not null });
        var disarming = state.IsArmed ? null : new HaDisarming(state.Followed?.FreezesGuests == true, isComplete);
        var guests =
            from guest in state.Resources.Values
            where guest is { Removed: false, Requested: RequestedState.Started or RequestedState.Stopped }
            where FollowedHa.Covers(guest.Definition)
            let node = config.Configured.GetValueOrDefault(guest.Id)?.Node ?? guest.LastNode
            where node is not null
            select Frozen(GuestOf(guest, node.Value, config), disarming);
        return new(manager, [.. config.Nodes.Select(name => NodeOf(name, state, seen))], [.. guests], disarming);
    }

    public bool IsSameAs(HaStatus? other) =>
        other is not null && (Manager, Disarming) == (other.Manager, other.Disarming)
        && Nodes.SequenceEqual(other.Nodes) && Guests.SequenceEqual(other.Guests);

    /// <summary>Names each of these guests at its node.</summary>
    public HaStatus Naming(ImmutableSortedSet<ResourceId> unprotected)
    {
        var byNode = Guests.Where(guest => unprotected.Contains(guest.Id)).ToLookup(guest => guest.Node, g => g.Id);
        return this with { Nodes = Nodes.ConvertAll(node => node with { Unprotected = List([.. byNode[node.Name]]) }) };

        static string List(List<ResourceId> ids) => string.Join(' ', ids.Take(MostNamed))
            + (ids.Count > MostNamed ? FormattableString.Invariant($" and {ids.Count - MostNamed} more") : "");
    }

    /// <summary>The platform refuses to change a guest in error, but AkkaHa's commands must work on one.</summary>
    public HaStatus WithoutErrors() => this with
    {
        Guests = Guests.ConvertAll(g => g.State == HaGuestState.Error ? g with { State = HaGuestState.Stopped } : g),
    };

    private static HaNode NodeOf(NodeName name, ClusterState state, Observations seen)
    {
        if (state.Nodes.GetValueOrDefault(name) is not { } node)
            return new(name, HaNodeState.Unknown, false, null);
        var isReporting = node is { IsOnline: true, IsStopped: false } && !seen.Unreachable.Contains(name)
            && seen.ReportAge(name) < Verdicts.MaxReportAge;
        var mode = node switch
        {
            _ when !state.IsArmed => HaAgentMode.Disarm,
            { IsEvacuated: true } => HaAgentMode.Maintenance,
            { Leaving.Policy: ShutdownPolicy.Freeze } => HaAgentMode.Restart,
            { Leaving: not null } => HaAgentMode.Shutdown,
            _ => HaAgentMode.Active,
        };
        var shown = node.Condition == NodeCondition.Lost ? HaNodeState.Fence
            : node.Maintenance || (isReporting && node.IsEvacuated) ? HaNodeState.Maintenance
            : isReporting ? HaNodeState.Online
            : HaNodeState.Unknown;
        return new(name, shown, node.Maintenance, isReporting ? mode : null);
    }

    private static HaGuest GuestOf(ResourceRecord guest, NodeName node, HaConfig config)
    {
        var isNodeGone = !config.Online.Contains(node);
        var moving = isNodeGone ? HaGuestState.Recovery : HaGuestState.Relocate;
        // Proxmox has moved the configuration itself if the guest's last reading came from its last node.
        var fetcher = guest.Definition.Driver!.Source == guest.LastNode ? null : guest.LastNode;
        (HaGuestState State, NodeName? Target) shown = guest.Actual switch
        {
            ActualState.Stopped when fetcher is not null && fetcher != node => (moving, fetcher),
            ActualState.Stopped => (HaGuestState.Stopped, null),
            ActualState.Starting when guest.Owner?.Node != node => (moving, guest.Owner?.Node),
            ActualState.Recovery when isNodeGone => (HaGuestState.Recovery, null),
            ActualState.Recovery when guest.PreferredNode is { } next && next != node => (HaGuestState.Relocate, next),
            ActualState.Recovery or ActualState.Starting or ActualState.Started => (HaGuestState.Started, null),
            ActualState.Stopping => (HaGuestState.RequestStop, null),
            ActualState.Migrating => (HaGuestState.Migrate, guest.Migration?.Target.Node),
            ActualState.Relocating => (HaGuestState.Relocate, guest.PreferredNode),
            ActualState.Fence => (HaGuestState.Fence, null),
            ActualState.Frozen => (HaGuestState.Freeze, null),
            ActualState.Error => (HaGuestState.Error, null),
            _ => throw new InvariantViolation($"{guest.Id} is in the unknown state {guest.Actual}"),
        };
        return new(guest.Id, guest.Migration?.Source.Node ?? node, shown.State, guest.Token.Index)
        {
            IsRunning = guest.Actual == ActualState.Started,
            Target = shown.Target,
        };
    }

    private static HaGuest Frozen(HaGuest guest, HaDisarming? disarming) =>
        disarming is { FreezesGuests: true } && guest.State is HaGuestState.Started or HaGuestState.Stopped
            ? guest with { State = HaGuestState.Freeze, IsRunning = false }
            : guest;
}
