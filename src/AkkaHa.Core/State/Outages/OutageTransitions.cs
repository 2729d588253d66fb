using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.Outages;

/// <summary>
/// Keeps the records of outages as a by-product of the entries that recover from them, so that they cost a failover no
/// commit. No decision about a node or a guest reads them.
/// </summary>
internal static class OutageTransitions
{
    /// <summary>An entry has no time while the cluster has older nodes, which would drop the records.</summary>
    public static ClusterState After(LogEntry entry, ClusterState before, ClusterState after)
    {
        if (entry.Command.ProposedAt is not { } now)
            return after;
        var outages = after.Outages;
        if (OutageBeginnings.Of(entry, before, after, now) is { } begun)
            outages = OutageRetention.Trim(outages.Add(begun));
        var hasNodeChanged = !ReferenceEquals(before.Nodes, after.Nodes);
        for (var at = 0; at < outages.Count; at++)
        {
            var outage = outages[at];
            var next = outage.IsNodeAway && hasNodeChanged ? WithNode(outage, after, now) : outage;
            next = next.IsOpen ? WithGuests(next, entry.Command, after, now) : next;
            if (!ReferenceEquals(next, outage))
                outages = outages.SetItem(at, IsOver(next) ? next with { EndedAt = next.EndedAt ?? now } : next);
        }

        return ReferenceEquals(outages, after.Outages) ? after : after with { Outages = outages };
    }

    public static bool Runs(ClusterState state, ResourceRecord? guest) =>
        guest is { Actual: ActualState.Started, Owner: { } owner } && state.Nodes[owner.Node].IsOnline;

    // Guests that only their storage has fenced run again without a proof for the node.
    private static bool IsOver(Outage outage) => outage.Guests.IsEmpty
        ? outage.Proof is not null || !outage.IsNodeAway
        : !outage.Guests.Values.Any(guest => guest.IsWaiting);

    private static Outage WithNode(Outage outage, ClusterState state, DateTimeOffset now)
    {
        var node = state.Nodes.GetValueOrDefault(outage.Node);
        // A boot that is admitted again keeps the proof of an earlier loss.
        if (outage.Proof is null && node?.Proof is { } proof && proof.Boot == outage.Boot
            && proof.DenialIndex >= outage.Id)
            outage = outage with { Proof = new(proof.Kind, proof.By, now) };
        return node is null or { Condition: NodeCondition.Online } ? outage with { BackAt = now } : outage;
    }

    private static Outage WithGuests(Outage outage, LogCommand command, ClusterState state, DateTimeOffset now)
    {
        var guests = outage.Guests;
        foreach (var id in Concerned(outage, command).Where(outage.Awaits))
        {
            var guest = state.Resources.GetValueOrDefault(id);
            if (guest is not { IsWanted: true })
                guests = guests.SetItem(id, guests[id] with { State = GuestOutcome.Dismissed });
            else if (Runs(state, guest))
            {
                var isSameProcess =
                    guest.Owner!.Value.Boot == outage.Boot && command is not (ConfirmStart or AdoptGuest);
                guests = guests.SetItem(id, guests[id] with
                {
                    State = isSameProcess ? GuestOutcome.KeptRunning : GuestOutcome.Recovered,
                    To = guest.Owner.Value.Node,
                    RunsAt = now,
                });
            }
        }

        if (ReferenceEquals(guests, outage.Guests))
            return outage;
        // What looked like a crash was a manual restart or migration.
        var isManual = outage.Cause == OutageCause.Crashed && command is AdoptGuest;
        return outage with { Guests = guests, IsQuiet = outage.IsQuiet || isManual };
    }

    // These come by the thousand, and concern one guest each.
    private static IEnumerable<ResourceId> Concerned(Outage outage, LogCommand command) => command switch
    {
        PlaceStart or BeginWait or SeekGuest or NoteAlert => [],
        ConfirmStart c => [c.Id],
        ReleaseGuest c => [c.Id],
        ReleaseUnheard c => [c.Id],
        SetResource c => [c.Definition.Id],
        _ => outage.Guests.Keys,
    };
}
