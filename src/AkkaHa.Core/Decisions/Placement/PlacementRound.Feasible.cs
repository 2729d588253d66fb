using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <content>Whether a node can run a resource, alone and with its unit.</content>
internal sealed partial class PlacementRound
{
    internal bool HasReplacedDisk(ResourceRecord resource) => _seen.HasReplacedDisk(_state, resource);

    private Obstacle Check(ResourceRecord resource, NodeSlot slot, RuleView view, ResourceGroup? group)
    {
        if (slot.Obstacle != Obstacle.None)
            return slot.Obstacle;
        if (_drill is not null && _drill.KeepsOff(resource, slot.Name))
            return Obstacle.Drill;
        if (!resource.MayRun.IsEmpty && resource.Owner is null && !resource.MayStartOn(slot.Node.Admitted!.Value))
            return Obstacle.Copy;
        if (resource.IsForcedOn(slot.Name))
            return CheckForced(resource, slot);
        var own = CheckOwn(resource, slot, group);
        if (own != Obstacle.None)
            return own;
        if (view.Apart.Count > 0 && view.Apart.ContainsKey(slot.Index))
            return Obstacle.Apart;
        if (!Occupies(resource, slot) && RoomObstacle(resource, slot) is { } shortage)
            return shortage;

        return view.UnitOn.Count > 0 && !view.UnitOn.ContainsKey(slot.Index) && !MayMoveUnit(resource, slot, view, group)
            ? Obstacle.Together
            : Obstacle.None;
    }

    // No operator can accept these: the start would fail, or the newest disks may still be written.
    private Obstacle CheckForced(ResourceRecord resource, NodeSlot slot) =>
        DriverFit.Inability(resource, slot.Report!) is not null || ReplicaRefusal(resource, slot) is not null
            ? Obstacle.Driver
            : StorageObstacle(resource, slot.Report!);

    private Obstacle? RoomObstacle(ResourceRecord resource, NodeSlot slot)
    {
        var isInPlace = StartsInPlace(resource, slot);
        // A person's start would be made without AkkaHa too, and a guest that has crashed has just freed its memory.
        var isRecovery = !isInPlace || (!resource.IsNewlyWanted && resource.FailedStarts == 0);
        if (isRecovery && slot.WouldRunOut(resource))
            return Obstacle.Memory;
        return isInPlace ? null : Shortage(resource, slot);
    }

    private static Obstacle? Shortage(ResourceRecord resource, NodeSlot slot)
    {
        var definition = resource.Definition;
        if (definition.MemoryMib > slot.FreeMemoryMib && !slot.CanOvercommit(resource))
            return Obstacle.Memory;
        if (definition.Cpus > slot.FreeCpus)
            return Obstacle.Cpus;
        return slot.Claims.ConflictOf(definition) switch
        {
            null => null,
            { Wanted.Name: Claim.SmallPages } when slot.CanOvercommit(resource) => null,
            _ => Obstacle.Claim,
        };
    }

    /// <summary>Whether the guest fits there only because guests use less than their configured memory.</summary>
    private bool ReliesOnUse(ResourceRecord resource, NodeSlot slot) =>
        resource.Definition.MemoryMib > slot.FreeMemoryMib && resource.FailedStarts == 0 && !Occupies(resource, slot);

    /// <summary>
    /// Whether this is a start on the guest's last node, which needs no room because it would succeed without AkkaHa
    /// too. An expendable guest that has yielded its room must not take it back in this way.
    /// </summary>
    private bool StartsInPlace(ResourceRecord resource, NodeSlot slot) =>
        !_state.Options.AdmissionControl && resource.LastNode == slot.Name
        && (!resource.Definition.IsExpendable || resource.IsNewlyWanted || resource.FailedStarts > 0);

    /// <summary>Whether the node with the guest's current disks is gone. A move from it would lose no write.</summary>
    private bool NeedsReplica(ResourceRecord resource) =>
        resource.Definition.Driver is { AcceptsDataLoss: true, Source: { } source }
        && _byName.GetValueOrDefault(source) is null
            or { Obstacle: Obstacle.Lost or Obstacle.Offline or Obstacle.NotMember or Obstacle.Unreachable };

    private string? ReplicaRefusal(ResourceRecord resource, NodeSlot slot)
    {
        if (NeedsReplica(resource))
            return ReplicaLag.Refusal(resource, slot.Report, _seen.Clock);
        return resource.Definition.Driver is { AcceptsDataLoss: true, Source: { } source } && source != slot.Name
            && _byName[source].Report is { IsHypervisorDown: true }
                ? ReplicaLag.AwaitsHolder(source.Value)
                : null;
    }

    // A doubt does not prevent a start on the guest's last node, which would be tried without AkkaHa too.
    private bool IsRuledOutByDoubt(ResourceRecord resource, NodeSlot slot) =>
        DriverFit.Doubt(resource, slot.Report) is not null
        && (HasFailedOn(resource, slot) || !(_triesDoubtedNodes || resource.LastNode == slot.Name));

    private bool WouldLoseOpenFile(ResourceRecord resource, NodeSlot slot) =>
        resource.LastNode != slot.Name && HasReplacedDisk(resource);

    /// <summary>Checks what a resource needs of a node, apart from capacity and affinity.</summary>
    private Obstacle CheckOwn(ResourceRecord resource, NodeSlot slot, ResourceGroup? group)
    {
        if (group is not null && group.Forbids(slot.Name))
            return Obstacle.Restricted;
        if (WouldLoseOpenFile(resource, slot))
            return Obstacle.Data;
        if (slot.Report is not null && DriverFit.CertainRefusal(resource, slot.Report) is not null)
            return Obstacle.Driver;
        if (IsRuledOutByDoubt(resource, slot) || ReplicaRefusal(resource, slot) is not null)
            return Obstacle.Driver;
        if (IsForLiveMoves && DriverFit.LiveRefusal(resource, slot.Report) is not null)
            return Obstacle.Driver;
        if (slot.Report is not { } report)
            return Obstacle.None;
        if (StorageObstacle(resource, report) is not Obstacle.None and var storage)
            return storage;
        return _data.Of(resource, report) is null ? Obstacle.None : Obstacle.Data;
    }

    private static Obstacle StorageObstacle(ResourceRecord resource, NodeReport report)
    {
        foreach (var disk in report.Storages.IsEmpty ? [] : resource.Definition.Disks)
        {
            if (!report.Storages.TryGetValue(disk.Storage, out var status))
                return Obstacle.StorageMissing;
            if (!status.IsUp)
                return Obstacle.StorageDown;
        }

        return Obstacle.None;
    }

    /// <summary>
    /// A resource is placed away from its unit only if it cannot run there, and only on a node that fits the whole
    /// unit, which then follows.
    /// </summary>
    private bool MayMoveUnit(ResourceRecord resource, NodeSlot slot, RuleView view, ResourceGroup? group)
    {
        if (!TakesUnit(resource, slot, view))
            return false;
        var alone = new RuleView();
        foreach (var (node, other) in view.Apart)
            alone.Apart[node] = other;
        foreach (var there in view.UnitOn.Keys)
        {
            // A possible copy elsewhere is temporary: once its node answers or is proven dead, the resource can join.
            if (Check(resource, _slots[there], alone, group) is Obstacle.None or Obstacle.Copy
                && !HasFailedOn(resource, _slots[there]))
                return false;
        }

        return true;
    }

    /// <summary>Whether the node fits the resource and the members of its unit that are not there yet.</summary>
    private bool TakesUnit(ResourceRecord resource, NodeSlot slot, RuleView view)
    {
        long memory = Occupies(resource, slot) ? 0 : resource.Definition.MemoryMib;
        long cpus = Occupies(resource, slot) ? 0 : resource.Definition.Cpus;
        var isInPlace = StartsInPlace(resource, slot);
        var claims = Occupies(resource, slot) ? slot.Claims : slot.Claims.With(resource.Definition);
        var hasConflict = false;
        foreach (var member in view.Unit)
        {
            if (Occupies(member, slot))
                continue;
            isInPlace &= StartsInPlace(member, slot);
            if (CheckOwn(member, slot, _state.GroupOf(member.Definition)) != Obstacle.None || IsKeptApart(member, slot))
                return false;
            memory += member.Definition.MemoryMib;
            cpus += member.Definition.Cpus;
            hasConflict |= claims.ConflictOf(member.Definition) is not null;
            claims = claims.With(member.Definition);
        }

        var hasMemory = memory <= slot.FreeMemoryMib
            || slot.CanOvercommit([.. view.Unit.Add(resource).Where(guest => !Occupies(guest, slot))]);
        return isInPlace || (hasMemory && cpus <= slot.FreeCpus && !hasConflict);
    }

    private bool IsKeptApart(ResourceRecord resource, NodeSlot slot)
    {
        foreach (var rule in _state.Affinity.Of(resource.Id))
        {
            if (rule is not { Kind: AffinityKind.Apart, Strict: true })
                continue;
            foreach (var id in rule.Resources)
            {
                if (id == resource.Id || !_state.Resources.TryGetValue(id, out var other))
                    continue;
                if (Occupies(other, slot)
                    || (rule.ByZone && SlotsOf(other).Any(host => ZoneOf(_slots[host]).Contains(slot.Index))))
                    return true;
            }
        }

        return false;
    }

    private bool Occupies(ResourceRecord resource, NodeSlot slot) =>
        (_placed.Count > 0 && _placed.TryGetValue(resource.Id, out var placed) && placed == slot)
        || (!resource.Evidence.IsNowhere && resource.Occupies(slot.Name));
}
