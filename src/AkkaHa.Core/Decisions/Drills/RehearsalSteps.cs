using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Drills;

namespace AkkaHa.Core.Decisions.Drills;

/// <summary>A command to propose, or an attempt to carry on. With neither, the run waits.</summary>
internal sealed record RehearsalStep(LogCommand? Command = null, RehearsalAttempt? Attempt = null);

/// <summary>Advances a run of rehearsals by one guest at a time.</summary>
internal sealed class RehearsalSteps(
    ClusterState state, RehearsalRun run, Observations seen, PlacementSettings settings)
{
    /// <summary>How long a run waits for a busy cluster.</summary>
    public static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(10);

    /// <summary>Identifies the parts of a definition that a rehearsal tests.</summary>
    public required Func<ResourceDefinition, string> FingerprintOf { get; init; }

    /// <summary>The next step, <paramref name="elapsed"/> after the attempt or the wait for it has begun.</summary>
    public RehearsalStep Decide(RehearsalAttempt? attempt, TimeSpan elapsed)
    {
        // A copy that has brought its host down must not be tried on the next one.
        if (run.Epoch != seen.Epoch)
            return Stop("the CRM has changed");
        if (attempt is null)
            return Begin(state.Resources.GetValueOrDefault(run.Pending[0]), elapsed);
        return attempt.Outcome(state, seen, elapsed) is { } outcome
            ? Record(attempt.Guest, attempt.Target.Node, outcome)
            : new(Attempt: attempt);
    }

    private RehearsalStep Begin(ResourceRecord? guest, TimeSpan waited)
    {
        RehearsalStep Wait(string why) => waited > WaitLimit ? Stop(why) : new();

        if (RehearsalChecks.ClusterObstacle(state, seen) is { } obstacle)
            return Wait(obstacle);
        if (guest is { Owner.Node: var home } && RehearsalChecks.Activity(state, home) is { } atHome)
            return Wait(atHome);
        if (guest is not { IsWanted: true, Actual: ActualState.Started, Owner: not null })
            return Record(guest, null, RehearsalOutcome.Skipped("it is not running under HA"));
        var (node, refusal) = RehearsalChecks.Target(state, seen, settings, guest, run.Begin.Request.On);
        if (refusal is not null)
            return Record(guest, node, RehearsalOutcome.Skipped(refusal));
        return RehearsalChecks.Activity(state, node!.Value) is { } atTarget
            ? Wait(atTarget)
            : new(Attempt: new(run, guest, state.Nodes[node.Value].Session!.Value));
    }

    private RehearsalStep Stop(string why) => new(new StopRehearsal($"interrupted: {why}", seen.Clock));

    private RehearsalStep Record(ResourceRecord? guest, NodeName? node, RehearsalOutcome outcome) =>
        new(new RecordRehearsal(new(run.Pending[0], node, seen.Clock, outcome)
        {
            Run = run.Index,
            Name = guest?.Definition.Name ?? "",
            Fingerprint = guest is null ? "" : FingerprintOf(guest.Definition),
            Fencing = RecoveryTimes.FencingOf(guest, RecoveryTimes.Fencing(state)),
            Rto = run.Begin.Request.Rto ?? guest?.Definition.Rto,
        }));
}
