using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <content>Evaluates a resource's affinity rules against the placements so far.</content>
internal sealed partial class PlacementRound
{
    private RuleView ViewOf(ResourceRecord resource)
    {
        var rules = _state.Affinity.Of(resource.Id);
        if (rules.IsEmpty)
            return RuleView.None;
        var view = new RuleView();
        foreach (var rule in rules)
        {
            if (rule.Strict && rule.Kind == AffinityKind.Together)
                continue;
            var counted = new HashSet<int>();
            foreach (var id in rule.Resources)
            {
                if (id == resource.Id || !_state.Resources.TryGetValue(id, out var other))
                    continue;
                foreach (var slot in SlotsOf(other))
                {
                    if (rule.Strict)
                        view.Apart.TryAdd(slot, id);
                    else
                        counted.Add(slot);
                    if (rule.ByZone)
                        KeepOutOfZone(view, rule, id, _slots[slot]);
                }
            }

            if (rule.Strict || counted.Count == 0)
                continue;
            if (rule.Kind == AffinityKind.Together)
                view.SoftElsewhere++;
            foreach (var slot in counted)
                view.Soft[slot] = view.Soft.GetValueOrDefault(slot) + (rule.Kind == AffinityKind.Together ? -1 : 1);
        }

        var unit = _state.Affinity.UnitOf(resource.Id);
        if (unit.IsEmpty)
            return view;
        var members = ImmutableArray.CreateBuilder<ResourceRecord>();
        foreach (var id in unit)
        {
            if (id == resource.Id || !_state.Resources.TryGetValue(id, out var member))
                continue;
            var isThere = false;
            foreach (var slot in UnitSlotsOf(member))
            {
                view.UnitOn[slot] = view.UnitOn.GetValueOrDefault(slot) + 1;
                isThere = true;
            }

            if (isThere || (member.IsWanted && member.Actual != ActualState.Error))
                members.Add(member);
        }

        view.Unit = members.ToImmutable();
        return view;
    }

    // The partner's own node counts twice, so a soft rule that gives way still separates the hosts.
    private void KeepOutOfZone(RuleView view, AffinityRule rule, ResourceId partner, NodeSlot host)
    {
        foreach (var slot in ZoneOf(host))
        {
            if (rule.Strict)
                view.Apart.TryAdd(slot, partner);
            else
                view.Soft[slot] = view.Soft.GetValueOrDefault(slot) + 1;
        }
    }

    // A forecast leaves the guests of a failed node on it, where they occupy no zone.
    private int[] ZoneOf(NodeSlot host) => host.Obstacle == Obstacle.Offline
        ? []
        : host.Zone ??= [.. _state.Zones.Around(host.Name).Where(_byName.ContainsKey).Select(n => _byName[n].Index)];

    /// <summary>The nodes on which a member of a unit counts. A moving member already counts on its target.</summary>
    private IEnumerable<int> UnitSlotsOf(ResourceRecord member) =>
        member.PreferredNode is { } target && member.Actual is not (ActualState.Started or ActualState.Error)
        && _byName.TryGetValue(target, out var slot)
            ? [slot.Index]
            : SlotsOf(member);

    private IEnumerable<int> SlotsOf(ResourceRecord resource)
    {
        if (_placed.TryGetValue(resource.Id, out var placed))
        {
            yield return placed.Index;
            yield break;
        }

        if (resource.Owner is { } owner && _byName.TryGetValue(owner.Node, out var slot))
            yield return slot.Index;
        foreach (var boot in resource.Evidence.Holders)
        {
            if (boot != resource.Owner?.Boot && _byName.TryGetValue(boot.Node, out var other))
                yield return other.Index;
        }
    }
}
