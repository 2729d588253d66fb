using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>
/// The two states of an active CRM. Effects follow the committed state. New proposals are based on the projected state,
/// which includes all earlier proposals.
/// </summary>
internal sealed class Leadership(Leader leader)
{
    private readonly Queue<LogCommand> _pending = new();

    public Leader Leader { get; set; } = leader;

    /// <summary>
    /// Whether the CRM leads the log, which is enough to propose its own decisions. Orders, replies and operator
    /// commands also need authority (<see cref="Campaigns.HasAuthority"/>).
    /// </summary>
    public bool IsLeading => Leader.Phase == LeaderPhase.Leading;

    public ClusterState Committed { get; private set; } = ClusterState.Empty;

    public ClusterState Projected { get; private set; } = ClusterState.Empty;

    public void Restore(ClusterState snapshot) => Committed = Projected = snapshot;

    /// <summary>Applies a committed entry. Returns the state machine's refusal, if any.</summary>
    public string? Commit(LogEntry entry)
    {
        var applied = ClusterStateMachine.Apply(Committed, entry);
        Committed = applied.State;
        if (Projected.AppliedIndex < Committed.AppliedIndex)
            Projected = Committed;
        return applied.Refusal;
    }

    /// <summary>These commands are about to be proposed as one batch.</summary>
    public void Expect(ImmutableArray<LogCommand> commands)
    {
        foreach (var command in commands)
            _pending.Enqueue(command);
    }

    /// <summary>The batch was appended at these indexes.</summary>
    public void Place(long firstIndex, long lastIndex)
    {
        for (var index = firstIndex; index <= lastIndex; index++)
            Projected = ClusterStateMachine.Apply(Projected, new LogEntry(index, Leader.Epoch, _pending.Dequeue())).State;
    }

    /// <summary>The log appended an entry of its own after all proposals.</summary>
    public void Note(LogEntry entry)
    {
        if (Projected.AppliedIndex == entry.Index - 1)
            Projected = ClusterStateMachine.Apply(Projected, entry).State;
    }

    /// <summary>The batch was rejected.</summary>
    public void Forget() => _pending.Clear();
}
