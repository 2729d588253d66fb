using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Leases;

/// <summary>
/// Tracks the state that results from all of a replica's entries, committed or not. An entry's index and epoch identify
/// it and all entries before it, so each is applied once, and a truncation undoes the removed ones.
/// </summary>
internal sealed record TailState
{
    private TailState()
    {
    }

    public static TailState Empty { get; } = new();

    public ClusterState Committed { get; private init; } = ClusterState.Empty;

    /// <summary>The state after all entries.</summary>
    public ClusterState Tail => Uncommitted.IsEmpty ? Committed : Uncommitted[^1].State;

    // The state after each uncommitted entry.
    private ImmutableList<(Epoch Epoch, ClusterState State)> Uncommitted { get; init; } = [];

    /// <summary>The state after an entry; null if that is missing, or older than the last committed one.</summary>
    public ClusterState? At(long index) =>
        Committed.AppliedIndex == index ? Committed : Uncommitted.Find(s => s.State.AppliedIndex == index).State;

    /// <summary>Catches up with a replica's current log.</summary>
    public TailState Follow(EntryLog log, long commitIndex)
    {
        var (committed, uncommitted) = (Committed, Uncommitted);
        if (log.Snapshot is { State: ClusterState snapshot } && snapshot.AppliedIndex > committed.AppliedIndex)
        {
            uncommitted = uncommitted.RemoveAll(s => s.State.AppliedIndex <= snapshot.AppliedIndex);
            committed = snapshot;
        }

        // Committed entries vanish from the log only if the replica was reset.
        if (committed.AppliedIndex > log.LastIndex)
            (committed, uncommitted) = (log.Snapshot?.State as ClusterState ?? ClusterState.Empty, []);
        while (!uncommitted.IsEmpty && log.EpochAt(uncommitted[^1].State.AppliedIndex) != uncommitted[^1].Epoch)
            uncommitted = uncommitted.RemoveAt(uncommitted.Count - 1);
        var state = uncommitted.IsEmpty ? committed : uncommitted[^1].State;
        while (state.AppliedIndex < log.LastIndex)
        {
            var entry = log[state.AppliedIndex + 1];
            state = ClusterStateMachine.Apply(state, entry).State;
            uncommitted = uncommitted.Add((entry.Epoch, state));
        }

        var known = uncommitted.FindLastIndex(s => s.State.AppliedIndex <= commitIndex);
        return known < 0
            ? this with { Committed = committed, Uncommitted = uncommitted }
            : this with { Committed = uncommitted[known].State, Uncommitted = uncommitted.RemoveRange(0, known + 1) };
    }
}
