using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Moves;

namespace AkkaHa.Core.Decisions.Following;

/// <summary>Follows which guests a platform lists for HA, with their limits and requested states.</summary>
internal sealed class GuestFollower(
    Proposals proposals, HaConfig config, RuleFollower rules, List<Problem> problems,
    Func<ResourceDefinition, ResourceDefinition> onStorages)
{
    /// <summary>Terraform moves a stopped guest by removing it from HA, migrating it and adding it again.</summary>
    public static readonly TimeSpan Retention = TimeSpan.FromMinutes(15);

    private ClusterState State => proposals.State;

    /// <summary>Removes, adds and changes guests. Returns the retired ones.</summary>
    public ImmutableList<RetiredGuest> Follow(ImmutableList<RetiredGuest> retired)
    {
        // A guest that gets the id of a destroyed one inherits nothing.
        retired = retired.RemoveAll(guest =>
            (proposals.Seen.Clock - guest.At).Duration() >= Retention || !config.Exists(guest.Definition.Id));
        // A migrating guest is removed only after its migration. If it were listed again meanwhile, it would be
        // adopted on the node that it has left.
        var unlisted = State.Resources.Values.Where(IsCovered).Where(guest => !config.Guests.ContainsKey(guest.Id));
        foreach (var guest in unlisted.Where(guest => guest.Migration is null))
            retired = Remove(guest) is { } gone ? retired.Add(gone) : retired;
        foreach (var listed in config.Guests.Values)
        {
            if (State.Resources.GetValueOrDefault(listed.Id) is not { Removed: false } guest)
                Add(listed, retired.Find(each => each.Definition.Id == listed.Id));
            else if (!IsCovered(guest))
                Report(listed.Id, "AkkaHa has another guest with this id. Remove one of them.");
            else if (With(listed, guest.Definition) is var wanted && wanted != guest.Definition)
                Report(listed.Id, proposals.Record(new SetResource(wanted)));
        }

        var returned = retired.FindAll(guest => IsManaged(guest.Definition.Id));
        returned.ForEach(Relink);
        return retired.RemoveRange(returned);
    }

    /// <summary>Comes after the rules, which the start of a guest must already obey.</summary>
    public void FollowRequestedStates()
    {
        foreach (var listed in config.Guests.Values)
        {
            if (State.Resources.GetValueOrDefault(listed.Id) is not { } guest || !IsCovered(guest))
                continue;
            if (!listed.Agrees(guest.Requested))
            {
                if (listed.State == ListedState.Started && config.Scheduling.RebalancesOnStart && IsOff(guest))
                    MoveToBestNode(guest, "Proxmox's option ha-rebalance-on-start is set");
                Report(listed.Id, proposals.Submit(new SetRequested(listed.Id, listed.Requested!.Value)));
            }
            else if (listed.State == ListedState.Disabled && guest is { Actual: ActualState.Error, Owner: null })
            {
                proposals.Submit(new ClearError(listed.Id));
            }
            // Proxmox's GUI cannot start a guest whose configuration is on a dead node.
            else if (listed.State == ListedState.Stopped && IsOff(guest) && HasLostItsNode(guest))
            {
                MoveToBestNode(guest, $"{guest.LastNode} is down");
            }
        }
    }

    private static bool IsCovered(ResourceRecord guest) => !guest.Removed && FollowedHa.Covers(guest.Definition);

    private static bool IsOff(ResourceRecord guest) =>
        guest.Requested == RequestedState.Stopped && MoveRefusals.RunsNowhere(guest);

    private bool IsManaged(ResourceId id) => State.Resources.GetValueOrDefault(id) is { Removed: false };

    // A guest with replicated disks stays on its dead node until it is started: moving it earlier would give up the
    // newer disks there for nothing.
    private bool HasLostItsNode(ResourceRecord guest) =>
        guest is { LastNode: { } home, Definition.Driver.AcceptsDataLoss: false } && !config.Online.Contains(home)
        && State.Nodes.GetValueOrDefault(home) is
        {
            Condition: NodeCondition.Offline, Maintenance: false,
            Leaving: null or { Kind: LeaveKind.Shutdown, Policy: not ShutdownPolicy.Freeze },
        };

    private void MoveToBestNode(ResourceRecord guest, string why)
    {
        if (State is not { IsArmed: true, Shutdown: null })
            return;
        var homeless = MoveChecks.Placeable(guest) with { LastNode = null, PreferredNode = null };
        var round = new PlacementRound(State.With(homeless), proposals.Seen, proposals.Settings.Placement);
        if (round.Best(homeless, out _) is { Name: var best } && best != guest.LastNode)
            proposals.Submit(new MoveResource(guest.Id, best, MoveKind.Relocate, why));
    }

    private RetiredGuest? Remove(ResourceRecord guest)
    {
        var (id, exists) = (guest.Id, config.Exists(guest.Id));
        var dependents = State.Resources.Values.Where(other => other.Definition.After.Contains(id)).Select(g => g.Id);
        var retired = new RetiredGuest(
            guest.Definition, proposals.Seen.Clock, [.. dependents], [.. State.Affinity.Of(id).Where(rules.IsOwn)]);
        var refusal = proposals.Submit(new RemoveResource(id) { Purge = true, OptsOut = exists });
        Report(id, refusal);
        return refusal is null && exists ? retired : null;
    }

    // The platform has accepted the guest, and passes its starts and stops to its manager. So it is added even if it
    // cannot fail over, which its verdict then says.
    private void Add(ListedGuest listed, RetiredGuest? earlier)
    {
        if (listed.Requested is not ({ } requested and not RequestedState.Ignored))
            return;
        var id = listed.Id;
        if (config.Configured.GetValueOrDefault(id) is not { } found)
            Report(id, $"it does not exist, or is a template. Run: ha-manager remove {id}");
        else if (found.UnsettledBy is { } held)
            Report(id, $"it is added once its lock '{held}' is gone.");
        else if (!State.KnowsNode(found.Node))
            Report(id, $"{found.Node} has no HA manager. Run there: akkaha setup --join NODE --start");
        else
        {
            var described = onStorages(found.Describe());
            var own = earlier is null ? described : Restored(earlier.Definition, described);
            var add = new AddResource(With(listed, own), requested) { Node = found.Node, AsksTwice = true };
            Report(id, proposals.Record(add));
        }
    }

    private ResourceDefinition Restored(ResourceDefinition earlier, ResourceDefinition described) =>
        earlier.WithGuest(described) with
        {
            Name = earlier.Name == earlier.Driver?.Platform?.Name ? described.Name : earlier.Name,
            Group = earlier.Group is { } group && State.Groups.ContainsKey(group) ? group : null,
            After = [.. earlier.After.Where(IsManaged)],
        };

    private void Relink(RetiredGuest guest)
    {
        var id = guest.Definition.Id;
        foreach (var dependent in guest.Dependents.Where(IsManaged).Select(each => State.Resources[each].Definition))
            proposals.Record(new SetResource(dependent with { After = dependent.After.Add(id) }));
        foreach (var rule in guest.Rules)
        {
            var present = State.Affinity.Find(rule.Name);
            var whole = present is null
                ? rule with { Resources = [.. rule.Resources.Where(IsManaged)] }
                : present with { Resources = present.Resources.Add(id) };
            if (present is not null)
                proposals.Record(new RemoveAffinity(rule.Name));
            if (proposals.Record(new PutAffinity(whole)) is not null && present is not null)
                proposals.Record(new PutAffinity(present));
        }
    }

    private ResourceDefinition With(ListedGuest listed, ResourceDefinition own)
    {
        var next = own with
        {
            MaxRestart = listed.MaxRestart,
            MaxRelocate = listed.MaxRelocate,
            Group = rules.GroupOf(listed, own.Group),
            IsExemptFromBalancing = listed.IsExemptFromBalancing ?? own.IsExemptFromBalancing,
            // Only the platform's requested state keeps a guest off.
            OnShutdown = GuestShutdownPolicy.Restart,
        };

        // A guest keeps following its group's failback while the two agree. One without a group must say so itself,
        // or it would hold back the guests that it is kept together with.
        var inherited = State.GroupOf(next)?.Failback ?? (rules.IsKeptTogether(listed.Id) ? null : true);
        return listed.Failback is { } failback && (own.Failback ?? inherited) != failback
            ? next with { Failback = failback }
            : next;
    }

    private void Report(ResourceId id, string? refusal)
    {
        if (refusal is not null)
            problems.Add(Follower.NotFollowed($"{id}", $"Proxmox's HA entry of {id} is not followed: {refusal}"));
    }
}
