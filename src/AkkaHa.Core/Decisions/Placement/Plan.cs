using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Decisions.Starts;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>
/// Checks and places the guests that wait for a start, each under the load of those before it. Whatever decides,
/// probes or explains a start reads <see cref="Check"/>.
/// </summary>
internal sealed class Plan
{
    private readonly StartCheck _check;
    private readonly BorrowedDisks _borrowed;
    private readonly ClusterState _state;
    private readonly Observations _seen;
    private readonly PlacementRound _round;
    private readonly StartGate _gate;
    private readonly HashSet<ResourceId> _displaced = [];
    private readonly bool _isFull;
    private Dictionary<ResourceId, RoomClaim> _claims = [];

    private Plan(StartCheck check, ClusterState state, Observations seen, PlacementSettings settings, bool isFull)
    {
        (_check, _state, _seen) = (check, state, seen);
        _borrowed = new BorrowedDisks(state);
        _round = new PlacementRound(state, seen, settings);
        _gate = new StartGate(state, seen);
        _isFull = isFull;
    }

    /// <summary>The placements of all guests that need a node, with the reason for every node.</summary>
    public static IEnumerable<PlacementDecision> All(
        ClusterState state, Observations seen, PlacementSettings settings) =>
        Check(state, seen, settings).Select(verdict => verdict.Placement).OfType<PlacementDecision>();

    /// <summary>The starts and adoptions that are due, and the stops that make room for them.</summary>
    public static IEnumerable<LogCommand> Starts(ClusterState state, Observations seen, PlacementSettings settings) =>
        Check(state, seen, settings, isFull: false).SelectMany(verdict => verdict.Commands);

    /// <summary>
    /// A verdict for each guest that needs a node or has a blocker. Unless <paramref name="isFull"/> is set, it skips
    /// work that leads to no command or probe: thousands may wait while few start.
    /// </summary>
    internal static IEnumerable<CheckedStart> Check(
        ClusterState state, Observations seen, PlacementSettings settings, bool isFull = true)
    {
        var waiting = PlacementPriority.QueueOf(state);
        if (waiting.Count == 0 && !isFull)
            yield break;
        var check = new StartCheck(state, seen);
        foreach (var guest in isFull ? state.Resources.Values : [])
        {
            if (guest.Actual != ActualState.Recovery && check.BeforePlacement(guest).ToList() is [_, ..] blockers)
                yield return new CheckedStart(guest, blockers);
        }

        if (waiting.Count == 0)
            yield break;
        var plan = new Plan(check, state, seen, settings, isFull);
        // Count manually started guests before placing any others.
        foreach (var (guest, _) in waiting.UnorderedItems)
        {
            foreach (var copy in check.Nodes.Alive(guest.Id))
                plan._round.Reserve(guest, copy.Node.Name, starts: false);
        }

        plan._claims = RoomClaims.Reserve(state, seen, check, plan._round, isFull);
        while ((isFull || plan._round.TakesStarts) && waiting.TryDequeue(out var guest, out _))
        {
            if (plan.Judge(guest) is { } verdict)
                yield return verdict;
        }
    }

    private CheckedStart? Judge(ResourceRecord guest)
    {
        var claim = _claims.GetValueOrDefault(guest.Id);
        var placement = _isFull ? claim?.Placement ?? _round.Choose(guest) : null;
        var copies = Copies.ManualAdoptions(guest, _check.Nodes);
        var early = _check.BeforePlacement(guest);
        if (copies.Count > 0)
        {
            var found = copies.Select(copy => new StartBlocker(BlockerKind.UnmanagedCopy, guest.Id, copy.Session.Node));
            return new(guest, [.. early, .. found]) { Placement = placement, Command = copies is [var c] ? c : null };
        }

        early = early.Concat(_borrowed.BeforeStart(guest));
        if (early.Any())
            return _isFull ? new(guest, [.. early]) { Placement = placement } : null;
        if (claim is { Room.Yielding.IsEmpty: false })
            return AwaitRoom(guest, claim);

        if ((claim?.Room ?? BestRoom(guest)) is not var (slot, rank, _))
        {
            return placement is null
                ? null
                : new(guest, [new(BlockerKind.NoNode, guest.Id) { Detail = placement.Why }]) { Placement = placement };
        }

        var queued = _gate.WaitsFor(guest)
            ?? (slot.TakesStarts ? null : new(BlockerKind.StartLimit, guest.Id, slot.Name));
        if (queued is not null)
        {
            _gate.Hold(guest);
            // It keeps its place: a later guest must not take it meanwhile.
            _round.Reserve(guest, slot.Name, starts: false);
            return _isFull
                ? new(guest, [queued, .. _check.BeforeStart(guest).Where(b => !b.IsProbeDue)]) { Placement = placement }
                : null;
        }

        ImmutableArray<StartBlocker> blockers =
            [.. UnseenOverlays.BeforeStart(_state, _seen, guest), .. _check.BeforeStart(guest)];
        // A clone or a mount can last for hours, and must not keep guests with a later boot order down.
        if (blockers.All(blocker => blocker.Kind != BlockerKind.PlatformOperation))
            _gate.Hold(guest);
        // Guests that wait for an operator must not use up the node's concurrent starts.
        _round.Reserve(guest, slot.Name, starts: blockers.All(blocker => blocker.Remedy is null));
        return new(guest, blockers)
        {
            Placement = placement,
            Probes = [.. blockers.Where(blocker => blocker.IsProbeDue)],
            Command = CommandFor(guest, _state.GroupOf(guest.Definition), blockers, slot, rank),
        };
    }

    private Room? BestRoom(ResourceRecord guest) =>
        _round.Best(guest, out var rank) is { } slot ? new(slot, rank, []) : _round.LastResort(guest);

    private CheckedStart AwaitRoom(ResourceRecord guest, RoomClaim claim)
    {
        _gate.Hold(guest);
        var (slot, _, yielding) = claim.Room;
        var names = string.Join(", ", yielding.Select(other => GuestTitles.Of(other.Definition)));
        return new(guest, [new(BlockerKind.RoomPending, guest.Id, slot.Name) { Detail = names }])
        {
            Placement = claim.Placement,
            Displaced = [.. yielding.Select(other => other.Id).Where(_displaced.Add)],
        };
    }

    private static LogCommand? CommandFor(
        ResourceRecord guest, ResourceGroup? group, ImmutableArray<StartBlocker> blockers, NodeSlot slot, Rank rank)
    {
        // Such a host joins may-run, so that only its answer or a proof releases the guest.
        if (blockers.Any(blocker => blocker.Kind == BlockerKind.HostMayBeOn))
            return new SeekGuest(guest.Id);
        if (!blockers.All(blocker => blocker.IsExpired))
            return null;
        if (StartCheck.Migrated(guest) is { } migrated)
            return new ParkResource(guest.Id, migrated.Describe());
        var reason = PlacementDecision.Because(rank, group);
        return new PlaceStart(guest.Id, slot.Node.Session!.Value, reason);
    }
}
