using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Moves;

namespace AkkaHa.Core.Decisions.Following;

/// <summary>What the manager changes in the platform's files, in one step under the platform's lock.</summary>
/// <param name="Taken">The requests that leave the queue.</param>
/// <param name="States">The requested states that it writes.</param>
internal sealed record QueueStep(
    ImmutableList<HaRequest> Taken, ImmutableSortedDictionary<ResourceId, ListedState> States)
{
    public bool IsEmpty => Taken.IsEmpty && States.IsEmpty;
}

/// <summary>A request that was not carried out.</summary>
/// <param name="Request">The request.</param>
/// <param name="Text">What was dropped, and why.</param>
/// <param name="IsProblem">Whether the platform's own manager might have carried it out.</param>
internal sealed record DroppedRequest(HaRequest Request, string Text, bool IsProblem);

/// <summary>
/// Decides on a platform's queue of requests. A request leaves the queue before it is committed, so none is carried out
/// twice. One that must wait stays there, where the next CRM finds it.
/// </summary>
internal static class HaQueue
{
    public static QueueStep Due(ClusterState state, HaConfig config, DateTimeOffset now)
    {
        ImmutableList<HaRequest> due =
        [
            .. from entry in config.Queue.Index()
               where !MustWait(state, config, entry.Item)
                   || IsSuperseded(entry.Item, config.Queue.Skip(entry.Index + 1))
               select entry.Item,
        ];
        var states = ImmutableSortedDictionary.CreateBuilder<ResourceId, ListedState>();
        foreach (var guest in state.Resources.Values)
        {
            if (guest.RequestEnd is { } end && end.Until <= now && StateOf(config, guest.Id) == ListedState.Ignored)
                states[guest.Id] = ListedGuest.StateOf(end.Then);
        }

        foreach (var stop in due.OfType<HaRequest.Stop>())
        {
            if (state.IsArmed && IsManaged(state, stop.Id) && StateOf(config, stop.Id) == ListedState.Started)
                states[stop.Id] = ListedState.Stopped;
        }

        // A timed 'ignored' that ends in 'disabled' changes nothing in the file, which lists both as 'ignored'.
        states.RemoveRange([.. states.Where(each => each.Value == ListedState.Ignored).Select(each => each.Key)]);
        return new(due, states.ToImmutable());
    }

    /// <summary>Proposes the commands of the requests that were taken, and returns those that are dropped.</summary>
    public static List<DroppedRequest> CarryOut(Proposals proposals, IReadOnlyList<HaRequest> taken)
    {
        List<DroppedRequest> dropped = [];
        foreach (var (index, request) in taken.Index())
        {
            var isUnserved = request is HaRequest.OfGuest && !proposals.State.IsArmed;
            var refusal = isUnserved ? "the cluster is disarmed. Run 'akkaha arm', and repeat it."
                : IsSuperseded(request, taken.Skip(index + 1)) ? null
                : Propose(proposals, request);
            if (refusal is null)
                continue;
            var text = $"Proxmox's HA request '{request.Line}' was dropped: {refusal}";
            dropped.Add(new(request, text, IsProblem: isUnserved || request is HaRequest.Unknown));
        }

        return dropped;
    }

    private static string? Propose(Proposals proposals, HaRequest request)
    {
        var state = proposals.State;
        switch (request)
        {
            case HaRequest.OfGuest { Id: var id } when !IsManaged(state, id):
                return $"HA does not manage {id}.";
            case HaRequest.Move move:
                var guest = state.Resources[move.Id];
                return (guest.Owner?.Node ?? guest.LastNode) == move.Target
                    ? null
                    : proposals.Submit(
                        new MoveResource(move.Id, move.Target, move.Kind, "it was requested in Proxmox"));
            case HaRequest.Stop stop:
                return state.Resources[stop.Id] is { Requested: RequestedState.Stopped, Owner: null }
                    ? null
                    : proposals.Submit(new SetRequested(stop.Id, RequestedState.Stopped) { StopWithin = stop.Timeout });
            case HaRequest.Maintenance { Enable: true } when !state.IsArmed:
                return "the cluster is disarmed.";
            case HaRequest.Maintenance maintenance:
                return proposals.Submit(new SetMaintenance(maintenance.Node, maintenance.Enable));
            case HaRequest.Disarm disarm:
                return !state.IsArmed ? null
                    : proposals.Submit(new SetArmed(false, "it was requested in Proxmox"))
                    ?? proposals.Record(
                        new NoteFollowed((state.Followed ?? new()) with { FreezesGuests = disarm.FreezesGuests }));
            case HaRequest.Arm:
                return state.IsArmed ? null : proposals.Submit(new SetArmed(true, "it was requested in Proxmox"));
            default:
                return "this version of AkkaHa does not know it.";
        }
    }

    private static bool MustWait(ClusterState state, HaConfig config, HaRequest request)
    {
        if (request is not HaRequest.OfGuest { Id: var id } || !state.IsArmed)
            return false;
        if (!IsManaged(state, id))
            return config.Configured.GetValueOrDefault(id)?.UnsettledBy is not null;
        var guest = state.Resources[id];
        return request is HaRequest.Move && guest.Actual switch
        {
            ActualState.Error or ActualState.Frozen => false,
            ActualState.Started => !guest.IsWanted || !guest.Evidence.IsConfinedToOwner,
            ActualState.Stopped => guest.IsWanted || !MoveRefusals.RunsNowhere(guest),
            _ => true,
        };
    }

    // Proxmox keeps one request for each guest.
    private static bool IsSuperseded(HaRequest request, IEnumerable<HaRequest> later) =>
        request is HaRequest.Move move && later.OfType<HaRequest.OfGuest>().Any(next => next.Id == move.Id);

    private static bool IsManaged(ClusterState state, ResourceId id) =>
        state.Resources.GetValueOrDefault(id) is
        { Removed: false, Requested: RequestedState.Started or RequestedState.Stopped } guest
        && FollowedHa.Covers(guest.Definition);

    private static ListedState? StateOf(HaConfig config, ResourceId id) => config.Guests.GetValueOrDefault(id)?.State;
}
