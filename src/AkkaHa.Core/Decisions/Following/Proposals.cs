using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Log;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Following;

/// <summary>Collects commands that are each valid after those before them.</summary>
internal sealed class Proposals(ClusterState state, Observations seen, ManagerSettings settings)
{
    private readonly List<ImmutableArray<LogCommand>> _batches = [];

    /// <summary>The state after all batches.</summary>
    public ClusterState State { get; private set; } = state;

    public Observations Seen => seen;

    public ManagerSettings Settings => settings;

    /// <summary>Each ends with the command that was asked for.</summary>
    public IReadOnlyList<ImmutableArray<LogCommand>> Batches => _batches;

    /// <summary>Adds a command as an operator's. Returns the reason if it is refused.</summary>
    public string? Submit(LogCommand command)
    {
        var (commands, refusal) = Submissions.Decide(State, command, seen, settings);
        return refusal ?? Add(commands);
    }

    /// <summary>Adds a command that states a fact, which only the state machine can refuse.</summary>
    public string? Record(LogCommand command) => ClusterStateMachine.Refusal(State, command) ?? Add([command]);

    private string? Add(ImmutableArray<LogCommand> commands)
    {
        _batches.Add(commands);
        State = commands.Aggregate(State, WhatIf.Apply);
        return null;
    }
}
