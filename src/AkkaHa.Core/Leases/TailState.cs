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

    /// <summary>The state after the committed entries.</summary>
    public ClusterState Committed { get; private init; } = ClusterState.Empty;

    /// <summary>The state after all entries.</summary>
    public ClusterState Tail => Uncommitted.IsEmpty ? Committed : Uncommitted[^1].State;

    // The state after each uncommitted entry.
    private ImmutableList<(Epoch Epoch, ClusterState State)> Uncommitted { get; init; } = [];

    /// <summary>Catches up with a replica's current log.</summary>
    public TailState Follow(EntryLog log, long commitIndex)
    {
        var (committed, behind) = (Committed, Uncommitted);
        if (log.Snapshot is { State: ClusterState snapshot } && snapshot.AppliedIndex > committed.AppliedIndex)
        {
            behind = behind.RemoveAll(s => s.State.AppliedIndex <= snapshot.AppliedIndex);
            committed = snapshot;
        }

        // Committed entries vanish from the log only if the replica was reset.
        if (committed.AppliedIndex > log.LastIndex)
            (committed, behind) = (log.Snapshot?.State as ClusterState ?? ClusterState.Empty, []);
        while (!behind.IsEmpty && log.EpochAt(behind[^1].State.AppliedIndex) != behind[^1].Epoch)
            behind = behind.RemoveAt(behind.Count - 1);
        var state = behind.IsEmpty ? committed : behind[^1].State;
        while (state.AppliedIndex < log.LastIndex)
        {
            var entry = log[state.AppliedIndex + 1];
            state = ClusterStateMachine.Apply(state, entry).State;
            behind = behind.Add((entry.Epoch, state));
        }

        var known = behind.FindLastIndex(s => s.State.AppliedIndex <= commitIndex);
        return known < 0
            ? this with { Committed = committed, Uncommitted = behind }
            : this with { Committed = behind[known].State, Uncommitted = behind.RemoveRange(0, known + 1) };
    }
}
