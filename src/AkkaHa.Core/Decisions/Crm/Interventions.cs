using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>
/// Finds the entries that complete an <see cref="Intervention"/>. It remembers how each began, because the state no
/// longer has the cause by then.
/// </summary>
internal sealed class Interventions
{
    private readonly Dictionary<ResourceId, Cause> _causes = [];
    private readonly Dictionary<Boot, string> _losses = [];

    private sealed record Cause(NodeName From, string Why, bool IsPlanned)
    {
        /// <summary>Whether a move was ordered. A guest whose node reboots may well start there again.</summary>
        public bool IsMove { get; init; }

        /// <summary>Why the last attempt to start it has failed.</summary>
        public string? Failure { get; init; }
    }

    /// <summary>Takes each applied entry in turn.</summary>
    public Intervention? Note(LogCommand command, ClusterState before, ClusterState after)
    {
        var completed = command switch
        {
            ConfirmStart start when _causes.TryGetValue(start.Id, out var cause) => Started(start, cause),
            AbortMigration abort when _causes.TryGetValue(abort.Id, out var cause) =>
                new(InterventionKind.Move, abort.Id, cause.From, $"{abort.Id} could not be migrated: {abort.Reason}")
                {
                    IsFailure = true,
                },
            ProveBoot { Proof: var proof } when _losses.Remove(proof.Boot, out var why)
                && proof.Kind != ProofKind.EmptyBoot =>
                new(InterventionKind.Fence, null, proof.Boot.Node, $"{proof.Boot.Node} is fenced by {proof.By}: {why}"),
            _ => null,
        };
        if (command is LoseNode loss)
            _losses[loss.Boot] = loss.Reason;
        if (command is MoveResource move && before.Resources[move.Id].Owner is { } owner)
            _causes[move.Id] = new(owner.Node, move.Why, IsPlanned: true) { IsMove = true };
        if (command is PlaceStart place && CauseOf(before.Resources[place.Id], before) is { } found)
            _causes.TryAdd(place.Id, found);
        if (command is ReleaseGuest { Reason: { } reason } exit && _causes.TryGetValue(exit.Id, out var open)
            && before.Resources[exit.Id].Actual == ActualState.Starting)
            _causes[exit.Id] = open with { Failure = reason };
        // This also drops a move that was aborted, and a start that was cancelled.
        foreach (var id in _causes.Keys)
        {
            if (after.Resources.GetValueOrDefault(id) is not { IsWanted: true, Actual: not ActualState.Started })
                _causes.Remove(id);
        }

        return completed;
    }

    private static Cause? CauseOf(ResourceRecord guest, ClusterState state) =>
        guest is not { IsNewlyWanted: false, LastNode: { } from } ? null
        : (state.Nodes.GetValueOrDefault(from), guest.AwaySince) switch
        {
            ({ Leaving: not null }, _) => new(from, $"{from} is shutting down or rebooting", IsPlanned: true),
            ({ IsOnline: false }, _) => new(from, $"{from} is down", IsPlanned: false),
            (_, not null) => new(from, guest.Reason ?? $"it went down with {from}", IsPlanned: false),
            _ => null,
        };

    private static Intervention Started(ConfirmStart start, Cause cause)
    {
        var (id, node) = (start.Id, start.Session.Node);
        var (kind, text) = (node == cause.From, cause.IsPlanned) switch
        {
            (true, true) => (InterventionKind.Restart, $"could not be moved, and was restarted on {node}"),
            (true, false) => (InterventionKind.Restart, $"was restarted on {node}"),
            (false, true) => (InterventionKind.Move, $"was moved from {cause.From} to {node}"),
            (false, false) => (InterventionKind.Failover, $"has failed over from {cause.From} to {node}"),
        };
        var isFailure = node == cause.From && cause.IsMove;
        var why = isFailure ? cause.Failure ?? cause.Why : cause.Why;
        return new(kind, id, node, $"{id} {text}: {why}") { IsFailure = isFailure };
    }
}
