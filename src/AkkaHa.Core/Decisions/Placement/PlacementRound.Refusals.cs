using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <content>Describes the obstacles as text.</content>
internal sealed partial class PlacementRound
{
    public string? Refusal(ResourceRecord resource, NodeName node)
    {
        if (!_byName.TryGetValue(node, out var slot))
            return "it is not a cluster node, or was never admitted";
        var view = ViewOf(resource);
        var obstacle = Check(resource, slot, view, _state.GroupOf(resource.Definition));
        return obstacle == Obstacle.None ? null : Describe(obstacle, resource, slot, view);
    }

    /// <summary>
    /// Why the node cannot run the resource with its whole unit; null if it can. This is for moving the unit, so its
    /// current node is no obstacle.
    /// </summary>
    public string? UnitRefusal(ResourceRecord resource, NodeName node)
    {
        if (!_byName.TryGetValue(node, out var slot))
            return Refusal(resource, node);
        var view = ViewOf(resource);
        var obstacle = Check(resource, slot, view, _state.GroupOf(resource.Definition));
        if (obstacle == Obstacle.Together && TakesUnit(resource, slot, view))
            return null;
        return obstacle == Obstacle.None ? null
            : obstacle == Obstacle.Together
                ? $"it cannot take all of {resource.Id}, {string.Join(", ", view.Unit.Select(m => m.Id))}, "
                    + "which must run together"
            : Describe(obstacle, resource, slot, view);
    }

    /// <summary>What an operator accepts by forcing a start on a node that has no other obstacle.</summary>
    public List<string> Overridden(ResourceRecord resource, NodeName node)
    {
        var (slot, view) = (_byName[node], ViewOf(resource));
        var isAwayFromUnit = view.UnitOn.Count > 0 && !view.UnitOn.ContainsKey(slot.Index);
        Obstacle?[] found =
        [
            _state.GroupOf(resource.Definition)?.Forbids(node) == true ? Obstacle.Restricted : null,
            DriverFit.Refusal(resource, slot.Report!) is not null ? Obstacle.Driver : null,
            _data.Of(resource, slot.Report!) is not null ? Obstacle.Data : null,
            view.Apart.ContainsKey(slot.Index) ? Obstacle.Apart : null,
            RoomObstacle(resource, slot),
            isAwayFromUnit ? Obstacle.Together : null,
        ];
        var texts = found.OfType<Obstacle>().Select(obstacle => obstacle == Obstacle.Data
            ? _data.Of(resource, slot.Report!)!.Text
            : Describe(obstacle, resource, slot, view));
        var lag = NeedsReplica(resource) ? ReplicaLag.Excess(resource, slot.Report, _seen.Clock) : null;
        return [.. texts, .. lag is null ? [] : new[] { $"its replica {lag}" }];
    }

    private string Describe(Obstacle obstacle, ResourceRecord resource, NodeSlot slot, RuleView view) => obstacle switch
    {
        Obstacle.Lost => "it is lost and not yet proven dead",
        Obstacle.Offline => "it is offline",
        Obstacle.NotMember => "it is not a member of the cluster",
        Obstacle.Unreachable => "it is unreachable",
        Obstacle.Silent => "its LRM has not reported in this session",
        Obstacle.Maintenance => "it is in maintenance",
        Obstacle.Leaving => "it is about to shut down or reboot",
        Obstacle.Condemned => $"it is about to be fenced, since {slot.Node.Condemned!.Id} cannot be stopped there",
        Obstacle.Drill => "a drill is running on it",
        Obstacle.Copy when resource.Evidence.LacksOnlyAnswers(except: slot.Node.Admitted) =>
            string.Join(", ", GuestSearch.Awaited(_state, _seen, resource).DefaultIfEmpty(resource.Unheard[0].Node))
            + " must first confirm that the guest is not running there",
        Obstacle.Copy =>
            $"a copy may be running on {string.Join(", ", resource.MayRun.Where(b => b != slot.Node.Admitted))}",
        Obstacle.Restricted => $"{resource.Id} {_state.GroupOf(resource.Definition)!.Restriction}",
        Obstacle.StorageMissing => $"it does not have the storage {Storage(resource, slot)}",
        Obstacle.StorageDown => $"it cannot access storage {Storage(resource, slot)}",
        Obstacle.Apart when view.Apart[slot.Index] is var other && _state.Zones.Of(slot.Name) is { } zone
            && !SlotsOf(_state.Resources[other]).Contains(slot.Index) =>
            $"its zone {zone} hosts {other}, which must be kept apart from {resource.Id}",
        Obstacle.Apart => $"it hosts {view.Apart[slot.Index]}, which must be kept apart from {resource.Id}",
        Obstacle.Together =>
            $"{resource.Id} must run together with "
            + $"{string.Join(", ", view.Unit.Where(m => !Occupies(m, slot)).Take(3).Select(m => m.Id))}, "
            + $"on {string.Join(", ", view.UnitOn.Keys.Order().Select(i => _slots[i].Name))}",
        Obstacle.Memory when slot.WouldRunOut(resource) =>
            FormattableString.Invariant($"it has {Math.Max(slot.Measured!.Value.FreeMib, 0)} MiB of memory available, ")
            + FormattableString.Invariant($"and {resource.Id} really needs {resource.Data.NeededMemoryMib} MiB"),
        Obstacle.Memory => FormattableString.Invariant(
            $"it has {Math.Max(slot.FreeMemoryMib, 0)} MiB of memory free and {resource.Definition.MemoryMib} MiB are needed"),
        Obstacle.Cpus => FormattableString.Invariant(
            $"it has room for {Math.Max(slot.FreeCpus, 0)} vCPUs and {resource.Definition.Cpus} are needed"),
        Obstacle.Claim => slot.Claims.ConflictOf(resource.Definition)!.Text,
        Obstacle.Driver when resource.IsForcedOn(slot.Name) =>
            DriverFit.Inability(resource, slot.Report!) ?? ReplicaRefusal(resource, slot)!,
        Obstacle.Driver => DriverFit.Refusal(resource, slot.Report!) ?? ReplicaRefusal(resource, slot)
            ?? $"it cannot migrate there live: {DriverFit.LiveRefusal(resource, slot.Report)}",
        Obstacle.Data when WouldLoseOpenFile(resource, slot) =>
            $"an image of {resource.Id} was deleted or replaced while it runs, and only {resource.LastNode} has its "
            + "data (see 'akkaha problems')",
        Obstacle.Data => _data.Describe(resource, slot.Report!)!,
        Obstacle.None => "",
        _ => throw new InvariantViolation($"{resource.Id} meets the unknown obstacle {obstacle} on {slot.Name}"),
    };

    private static string Storage(ResourceRecord resource, NodeSlot slot) => resource.Definition.Storages.First(
        s => !slot.Report!.Storages.TryGetValue(s, out var status) || !status.IsUp);
}
