using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Maintenance;

namespace AkkaHa.Core.Decisions.Balancing;

/// <summary>
/// Executes a plan one move at a time, and decides when automatic mode creates one. The plan is not logged: a new CRM
/// usually means that a node is gone, which outdates the plan.
/// </summary>
internal sealed class Rebalancing
{
    private TimeSpan? _unevenSince;
    private bool _isOrdered;

    /// <summary>The running plan with the moves that remain; null if none runs.</summary>
    public BalancePlan? Running { get; private set; }

    public static string? Obstacle(ClusterState state, Observations seen)
    {
        if (!state.IsArmed)
            return "the cluster is disarmed";
        if (state.Shutdown is not null)
            return BeginShutdown.InProgress;
        if (state.OpenDrill is not null || state.Rolling is { IsActive: true })
            return "a drill or rolling maintenance is running";
        var reached = seen.Reached;
        var missing = state.Nodes.Values.Where(n => n.Condition != NodeCondition.Offline && !reached.Contains(n.Name));
        var busy = state.Resources.Values.Where(r => r.Actual
            is ActualState.Starting or ActualState.Migrating or ActualState.Relocating or ActualState.Fence);
        return missing.Select(node => $"{node.Name} is unreachable")
            .Concat(busy.Select(guest => $"{guest.Id} is in the state {guest.Actual.Word()}")).FirstOrDefault();
    }

    public void Start(BalancePlan? plan) =>
        (Running, _isOrdered, _unevenSince) = (plan is { Moves.IsEmpty: false } ? plan : null, false, null);

    /// <summary>Starts a plan if automatic mode is on, and twice the tolerance has been exceeded for long enough.</summary>
    public void Watch(ClusterState state, Observations seen, PlacementSettings settings, LoadHistory loads)
    {
        var balance = settings.Balance;
        var isUneven = balance.IsAutomatic && Running is null
            && BalanceHost.Spread(BalanceHost.All(state, seen, loads, _ => false)) > 2 * balance.Tolerance;
        _unevenSince = isUneven ? _unevenSince ?? seen.Now : null;
        if (seen.Now - _unevenSince >= balance.Delay && Obstacle(state, seen) is null)
            Start(Balancer.Plan(state, seen, settings, loads, IsRested));

        bool IsRested(ResourceRecord guest) => guest.FailedMoves == 0 && !(seen.Clock - guest.StartedAt < balance.Cooldown);
    }

    /// <summary>The migrations to propose now, or why the plan was abandoned.</summary>
    public (ImmutableArray<LogCommand> Commands, string? Problem) Next(
        ClusterState state, Observations seen, PlacementSettings settings)
    {
        if (Running is not { Moves: [var move, ..] } plan)
            return ([], null);
        var guests = move.Guests.ConvertAll(id => state.Resources.GetValueOrDefault(id));
        if (_isOrdered && guests.Exists(guest => guest?.Actual == ActualState.Migrating))
            return ([], null);
        var expected = _isOrdered ? move.To : move.From;
        if (guests.Exists(guest => guest?.Owner?.Node != expected))
            return Abandon($"{string.Join(", ", move.Guests)} is not on {expected} as planned");
        if (_isOrdered)
        {
            Start(plan with { Moves = plan.Moves.RemoveAt(0) });
            return Next(state, seen, settings);
        }

        var commands = move.Guests.ConvertAll(id => Balancer.Migration(id, move.To));
        var refusals = commands.Select(command => MoveChecks.Refusal(state, command, seen, settings)).OfType<string>();
        if ((Obstacle(state, seen) ?? refusals.FirstOrDefault()) is { } problem)
            return Abandon(problem);
        _isOrdered = true;
        return ([.. commands], null);
    }

    private (ImmutableArray<LogCommand>, string) Abandon(string why)
    {
        Start(null);
        return ([], why);
    }
}
