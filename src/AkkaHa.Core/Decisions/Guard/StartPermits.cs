using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Decisions.Starts;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Core.State.MayRun;

namespace AkkaHa.Core.Decisions.Guard;

/// <summary>A start guard asks whether a guest may start on its host.</summary>
/// <param name="Boot">The host. It reports a copy of the guest from before it asks until the attempt ends.</param>
/// <param name="Id">The guest.</param>
/// <param name="IsMigration">Whether the guest arrives by live migration.</param>
internal sealed record PermitRequest(Boot Boot, ResourceId Id, bool IsMigration)
{
    /// <summary>Whether it is restored from saved memory, and the host cannot rule out a run since the save.</summary>
    public bool HasStaleMemory { get; init; }

    /// <summary>The disks of this start that the guard's list gives only to other guests.</summary>
    public ImmutableList<string> UnlistedDisks { get; init; } = [];

    /// <summary>The time since the guard first asked; null from a version that does not say.</summary>
    public TimeSpan? Waited { get; init; }
}

/// <summary>The answer to a <see cref="PermitRequest"/>.</summary>
/// <param name="Commands">What must be committed before the start is permitted.</param>
/// <param name="Refusal">Why the start is not permitted; null if it is.</param>
/// <param name="IsFinal">False if the refusal may end within seconds, so that the guard should ask again.</param>
internal sealed record PermitDecision(ImmutableArray<LogCommand> Commands, string? Refusal = null, bool IsFinal = true)
{
    /// <summary>The searches whose answers the next request needs.</summary>
    public ImmutableArray<GuestSearch> Searches { get; init; } = [];
}

/// <summary>
/// Decides on starts and migrations made with the platform's own tools. A permit adds the host to may-run, and the
/// guest is adopted once it runs there. The requesting host's hypervisor is blocked meanwhile, so nothing here may wait
/// for a report from it.
/// </summary>
internal static class StartPermits
{
    public static PermitDecision Decide(
        ClusterState projected, ClusterState committed, PermitRequest request, Observations seen,
        PlacementSettings settings)
    {
        var (id, node) = (request.Id, request.Boot.Node);
        if (Listed(projected, id) is not { } guest)
            return Listed(committed, id) is null ? new([]) : Wait($"A change to {id} is not committed yet.");
        if (projected.Nodes.GetValueOrDefault(node) is not { IsOnline: true, Session: { } session }
            || session.Boot != request.Boot)
            return Wait($"{node} is not online in the cluster. See: akkaha status");
        var isOrdered = guest.Migration is { Phase: MigrationPhase.Preparing } move && move.Target.Boot == request.Boot;
        if (request.IsMigration && isOrdered)
            return Listed(committed, id)?.Migration == guest.Migration ? new([]) : Wait($"{id} is being migrated.");

        if (projected.Shutdown is not null)
            return Refuse($"{id} must stay off: {BeginShutdown.InProgress}. See: akkaha status");
        if (request.HasStaleMemory)
            return Refuse(StaleMemoryText(id));

        if (!request.IsMigration && new BorrowedDisks(projected).BeforePermit(guest, request.UnlistedDisks) is { } disk)
            return Refuse($"{id} must not start: {disk.Describe()}.");
        // The daemon asks about its own start only because of those disks.
        if (!request.UnlistedDisks.IsEmpty && guest.Actual == ActualState.Starting && guest.Owner == session)
            return new([]);

        var refusal = request.IsMigration
            ? MigrationRefusal(projected, guest, request.Boot, seen, settings)
            : StartRefusal(projected, guest, node, seen, settings);
        if (refusal is null && PermitSearches.Open(committed, guest, request, seen) is [var first, ..] searches)
            return Wait($"{first.Session.Node} has not answered for the disks of {id}.") with { Searches = searches };
        if ((refusal ?? OtherCopyRefusal(projected, guest, node, seen)) is { } refused)
            return refused;
        var permit = new NoteCopy(id, session) { IsPermit = true, AwaitsRun = !guest.IsWanted };
        var requested = permit.AwaitsRun ? RequestedState.Stopped : RequestedState.Started;
        return guest.Requested == requested && guest.Actual != ActualState.Error
            ? new([permit])
            : new([new SetRequested(id, requested), permit]);
    }

    private static string StaleMemoryText(ResourceId id) =>
        $"{id} may have run since this memory was saved, and restoring it would corrupt its disks. "
        + "Start it without the saved memory. If you have also restored the disks of that moment, "
        + $"first run: akkaha set {id} --state ignored";

    private static PermitDecision? MigrationRefusal(
        ClusterState state, ResourceRecord guest, Boot target, Observations seen, PlacementSettings settings)
    {
        if (guest is not { Actual: ActualState.Started, IsWanted: true, Owner: { } owner } || owner.Node == target.Node)
            return Busy(guest);
        // The target reports the incoming copy before it asks, so that copy may be in may-run already.
        var before = guest.Evidence.StateOf(target) == CopyState.Unheard ? guest.Evidence.Released(target) : guest;
        var move = new MoveResource(guest.Id, target.Node, MoveKind.Migrate, "a manual migration");
        return MoveChecks.PlacementRefusal(state.With(before), move, seen, settings) is { } reason
            ? new([], reason, IsFinal: before.Evidence.IsConfinedToOwner)
            : null;
    }

    private static PermitDecision? StartRefusal(
        ClusterState state, ResourceRecord guest, NodeName node, Observations seen, PlacementSettings settings)
    {
        var id = guest.Id;
        var isShared = guest.Definition.Driver is { IsShared: true };
        if (guest is { Actual: ActualState.Started, Owner: { } owner } && owner.Node != node)
        {
            var running = $"{id} is running on {owner.Node}. To move it: akkaha migrate {id} {node}";
            if (!isShared || id.Kind != ResourceKind.Ct)
                return Refuse(running);
            // Proxmox migrates a container by stopping it, moving its definition and starting it the ordinary way.
            var source = seen.ReportOf(state.Nodes[owner.Node])?.Of(id);
            return RuleRefusal(state, guest, node, seen, settings) is { } broken ? Refuse($"{broken}.")
                : source?.Standstill == Standstill.PlatformTask ? null
                : Wait(running);
        }

        if (guest.Evidence.HasMigratedAway)
            return Refuse($"{id} was migrated away and may be running elsewhere. See: akkaha explain {id}");
        // Reverting to a snapshot stops the guest and starts it again on its owner.
        if (guest is { Actual: ActualState.Started, IsWanted: true })
            return null;
        if (guest is not { Owner: null, Actual: ActualState.Stopped or ActualState.Recovery or ActualState.Error })
            return Busy(guest);
        // A definition on any other host is a stale copy, and may name outdated disks.
        if (!isShared && guest.LastNode is { } home && home != node)
            return Refuse($"{id} belongs to {home}. Start it there, or move it first: akkaha relocate {id} {node}");
        return RuleRefusal(state, guest, node, seen, settings) is { } reason
            ? Refuse($"{reason}. To start it elsewhere: akkaha set {id} --state started")
            : null;
    }

    private static string? RuleRefusal(
        ClusterState state, ResourceRecord guest, NodeName node, Observations seen, PlacementSettings settings)
    {
        var placeable = MoveChecks.InPlaceOn(guest, node);
        return new PlacementRound(state.With(placeable), seen, settings).UnitRefusal(placeable, node) is { } reason
            ? $"{guest.Id} cannot run on {node}: {reason}"
            : null;
    }

    private static PermitDecision? OtherCopyRefusal(
        ClusterState state, ResourceRecord guest, NodeName node, Observations seen)
    {
        var id = guest.Id;
        foreach (var host in state.Nodes.Values.Where(host => host.Name != node && host.Name != guest.Owner?.Node))
        {
            var report = seen.ReportOf(host);
            // The platform checks its own locks before it asks, and the report of one may be outdated.
            if (guest.Occupies(host.Name) || HasSilentWriter(state, host, report, guest)
                || report?.Of(id) is { IsReleased: false } or { DiskWriter: not null, Operation: null })
                return Wait($"{host.Name} may be running {id} or writing its disks. See: akkaha explain {id}");
            if (!GuardedHosts.IsGuarded(state, host.Name, guest) && !HasNoCopy(host, report, guest))
                return Wait($"{host.Name} has not confirmed that {id} is not running there. See: akkaha status");
        }

        return null;
    }

    // A guest that still has its owner only restarts or moves, with the disks that it has open.
    private static bool HasSilentWriter(
        ClusterState state, NodeRecord host, NodeReport? report, ResourceRecord guest) =>
        guest.Owner is null && report is null && StartCheck.MayHaveWriter(state, host, guest);

    private static bool HasNoCopy(NodeRecord host, NodeReport? report, ResourceRecord guest)
    {
        if (guest.Unheard.Any(boot => boot.Node == host.Name))
            return report is not null && GuestSearch.HasAnswered(guest, report);
        var isOff = host is { Condition: NodeCondition.Offline, HostMayBeOn: false };
        return guest.Owner is not null || isOff || report is not null;
    }

    private static ResourceRecord? Listed(ClusterState state, ResourceId id) =>
        state.Resources.TryGetValue(id, out var guest) && GuardedHosts.IsListed(state, guest) ? guest : null;

    private static PermitDecision Busy(ResourceRecord guest) => Wait(
        $"{guest.Id} is in the state '{guest.Actual.Word()}'{(guest.Owner is { } owner ? $" on {owner.Node}" : "")}. "
        + $"See: akkaha explain {guest.Id}");

    private static PermitDecision Refuse(string reason) => new([], reason);

    private static PermitDecision Wait(string reason) => new([], reason, IsFinal: false);
}
