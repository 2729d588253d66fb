using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Core.Decisions.Placement;

/// <content>Ranks a node for a resource.</content>
internal sealed partial class PlacementRound
{
    /// <summary>Whether a guest or a member of its unit would have no uplink on a node.</summary>
    internal bool IsCutOff(ResourceRecord resource, NodeName node) => IsCutOff(resource, _byName[node]);

    /// <summary>Whether a move would cost a running guest an uplink that it has now.</summary>
    internal bool WouldCutOff(ResourceRecord resource, NodeName target) =>
        IsCutOff(resource, target) && !IsCutOff(resource, resource.Owner!.Value.Node);

    private bool IsCutOff(ResourceRecord resource, NodeSlot slot) =>
        slot.Report is { DeadUplinks: { IsEmpty: false } dead }
        && (dead.ContainsKey(resource.Id) || _state.Affinity.UnitOf(resource.Id).Any(dead.ContainsKey));

    private Rank RankOf(ResourceRecord resource, NodeSlot slot, RuleView view, ResourceGroup? group)
    {
        var priority = Rank.PriorityOf(group, slot.Name);
        var failed = HasFailedOn(resource, slot) || _drill?.HasTakenDown(resource, slot.Name) == true ? 1 : 0;
        var hasFailedRehearsal = HasFailedRehearsal(resource, slot);
        var partial = 0;
        var absent = 0;
        var atHome = 0;
        if (!view.Unit.IsEmpty)
        {
            foreach (var member in view.Unit)
            {
                priority += Rank.PriorityOf(_state.GroupOf(member.Definition), slot.Name);
                hasFailedRehearsal |= HasFailedRehearsal(member, slot);
                if (HasFailedOn(member, slot))
                    failed = 1;
                // Guests that start together go where most of them ran last, whichever is placed first.
                if (member.Owner is null && member.LastNode == slot.Name)
                    atHome++;
            }

            absent = view.Unit.Length - view.UnitOn.GetValueOrDefault(slot.Index) + (Occupies(resource, slot) ? 0 : 1);
            partial = TakesUnit(resource, slot, view) ? 0 : 1;
        }

        if (view != RuleView.None && UnitGroups.Forbidding(_state, resource.Id, slot.Name) is not null)
            partial = 1;

        return new Rank(
            partial, failed, priority, absent, view.SoftOn(slot.Index), resource.LastNode == slot.Name ? 0 : 1,
            slot.Running - (Occupies(resource, slot) ? 1 : 0), atHome)
        {
            IsDoubted = DriverFit.Doubt(resource, slot.Report) is not null,
            IsCutOff = IsCutOff(resource, slot),
            IsQuarantined = slot.Node.IsQuarantined && !Occupies(resource, slot),
            ReliesOnUse = ReliesOnUse(resource, slot),
            // It would otherwise leave its node for one that has not checked it yet.
            LacksDevice = resource.LastNode != slot.Name
                && slot.Report is { Standby.Lacks: { IsEmpty: false } lacks } && lacks.ContainsKey(resource.Id),
            IsUnsteady = Quarantine.IsUnsteady(slot.Node, _seen.Clock),
            Suspects = IsSuspect(resource) ? slot.Suspects.Remove(resource.Id).Count : 0,
            MemoryShare = slot.MemoryShareWith(Occupies(resource, slot) ? 0 : resource.Definition.MemoryMib),
            HasFailedRehearsal = hasFailedRehearsal,
            DataLoss = NeedsReplica(resource) ? ReplicaLag.Of(resource, slot.Report, _seen.Clock) ?? default : default,
            // A guest that has crashed needs only the room that it has just had.
            IsOvercommitted =
                resource.FailedStarts == 0 && !Occupies(resource, slot) && Shortage(resource, slot) is not null,
        };
    }

    // An earlier failure is no reason to move a guest off a node on which it runs.
    private bool HasFailedRehearsal(ResourceRecord resource, NodeSlot slot) =>
        _state.Rehearsals.HasFailed(resource.Id, slot.Name) && resource.Owner?.Node != slot.Name;

    private bool HasFailedOn(ResourceRecord resource, NodeSlot slot) =>
        !resource.FailedNodes.IsEmpty && resource.FailedNodes.Contains(slot.Name)
        && !StartFailures.IsExpired(resource.FailedAt, _seen.Clock);
}
