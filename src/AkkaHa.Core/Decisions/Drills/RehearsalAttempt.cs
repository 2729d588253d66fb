using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Drills;

namespace AkkaHa.Core.Decisions.Drills;

/// <summary>The CRM's view of the guest that is being rehearsed. It is not in the log, and ends with its CRM.</summary>
internal sealed record RehearsalAttempt(RehearsalRun Run, ResourceRecord Guest, Session Target)
{
    public RehearsalId Id => new(Run.Index, Guest.Id);

    public Session Source => Guest.Owner!.Value;

    private RehearsalRequest Request => Run.Begin.Request;

    private RehearsalProgress? Export { get; init; }

    private RehearsalOutcome? Copy { get; init; }

    public RehearsalAttempt With(RehearsalProgress progress) =>
        progress.Id != Id ? this
        : progress.Role == RehearsalRole.Export ? this with { Export = progress }
        : this with { Copy = progress.Outcome };

    /// <summary>The jobs to repeat. If the disks cannot be exported, the start is still rehearsed.</summary>
    public IEnumerable<(NodeName Node, RehearsalJob Job)> Jobs()
    {
        var job = new RehearsalJob(Run.Index, Guest.Definition, RehearsalRole.Export, Request.BootTimeout);
        if (Request.Boots && Export?.Outcome is null)
            yield return (Source.Node, job);
        if (!Request.Boots || Export is not null)
            yield return (Target.Node, job with { Role = RehearsalRole.Copy, Disks = Export?.Disks });
    }

    /// <summary>Null while it goes on. A disturbance outranks the copy's failure, which it may have caused.</summary>
    public RehearsalOutcome? Outcome(ClusterState state, Observations seen, TimeSpan elapsed)
    {
        if (Disturbance(state, seen, elapsed) is { } why)
            return RehearsalOutcome.Skipped($"interrupted: {why}");
        return Copy is { Verdict: RehearsalVerdict.Passed } && Export is { Outcome.Detail: var refusal }
            ? Copy.WithRemark($"it was not booted: {refusal}") with { Verdict = RehearsalVerdict.NotVerified }
            : Copy;
    }

    private string? Disturbance(ClusterState state, Observations seen, TimeSpan elapsed)
    {
        var obstacle = RehearsalChecks.ClusterObstacle(state, seen)
            ?? RehearsalChecks.Activity(state, Source.Node, Target.Node);
        if (obstacle is not null)
            return obstacle;
        if (new[] { Source, Target }.Where(session => !state.IsOpen(session)).ToList() is [var closed, ..])
            return $"{closed.Node} or its daemon has stopped";
        if (state.Nodes[Target.Node].IsEvacuated)
            return $"{Target.Node} is being drained";
        if (state.Resources.GetValueOrDefault(Guest.Id) is not { IsWanted: true } guest || guest.Token != Guest.Token)
            return $"{Guest.Id} has stopped or moved";
        if (Export is { Disks: not null, Outcome: { } end })
            return end.Detail;
        var startLimit = Guest.Definition.StartTimeout ?? GuestTimeouts.Start(Guest.Definition.MemoryMib);
        return elapsed > RehearsalSteps.WaitLimit + startLimit + Request.BootTimeout ? "no node has reported" : null;
    }
}
