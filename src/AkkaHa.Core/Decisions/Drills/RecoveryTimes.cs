using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Drills;

namespace AkkaHa.Core.Decisions.Drills;

/// <summary>A guest's most telling rehearsal, with today's fencing time and RTO. It is null without one.</summary>
internal sealed record RecoveryEstimate(ResourceId Guest, string Name, RehearsalResult? Result, bool IsOutdated);

/// <summary>Predicts each guest's recovery time from drills and rehearsals, and finds their problems.</summary>
internal static class RecoveryTimes
{
    /// <summary>From the power cut to the proof, in the last drill that timed the detection too.</summary>
    public static TimeSpan? Fencing(ClusterState state) => state.Drills
        .Where(drill => drill is { CutsPower: true, Interrupted: null })
        .Select(drill => drill.Timeline.Find(m => m.Event == DrillProgress.FenceConfirmed)?.At - drill.StruckAt)
        .LastOrDefault(time => time > TimeSpan.Zero);

    /// <summary>The same for one guest, whose platform may keep it on the dead node for longer.</summary>
    public static TimeSpan? FencingOf(ResourceRecord? guest, TimeSpan? fencing) =>
        fencing < HandOverDelay(guest) ? HandOverDelay(guest) : fencing;

    /// <summary>The estimate of one guest, or of all.</summary>
    public static ImmutableList<RecoveryEstimate> Of(
        ClusterState state, ResourceId? only, Func<ResourceDefinition, string> fingerprintOf)
    {
        var fencing = Fencing(state);
        return
        [
            .. from guest in state.Resources.Values
               where !guest.Removed && (only is null || guest.Id == only)
               let result = MostTelling(state, guest, fencing)
               let isOutdated = result is { Outcome.Verdict: not RehearsalVerdict.NotRehearsed }
                   && result.Fingerprint != fingerprintOf(guest.Definition)
               select new RecoveryEstimate(guest.Id, guest.Definition.Name, result, isOutdated),
        ];
    }

    public static IEnumerable<Problem> Problems(ClusterState state)
    {
        var fencing = Fencing(state);
        foreach (var (id, results) in state.Rehearsals.Standing)
        {
            if (state.Resources.GetValueOrDefault(id) is not { IsWanted: true } guest)
                continue;
            foreach (var failure in results.Where(result => result.HasFailed))
                yield return Failed(state, guest, failure);
            if (MostTelling(state, guest, fencing) is { MissesRto: true } slow)
            {
                var text = $"{GuestTitles.Of(guest.Definition)} would need {slow.RecoveryTime?.TotalSeconds:0} s "
                    + $"to recover; its RTO is {slow.Rto?.TotalSeconds:0} s";
                yield return new(ProblemKinds.RtoAtRisk, $"{id}", text)
                {
                    Remedy = new("akkaha drill times", "show where the time goes"),
                };
            }
        }
    }

    // A paused copy says nothing about the boot, so only its failure outranks an earlier boot.
    private static RehearsalResult? MostTelling(ClusterState state, ResourceRecord guest, TimeSpan? fencing)
    {
        if (!state.Rehearsals.Standing.TryGetValue(guest.Id, out var results))
            return null;
        var last = results.FindLast(result => result.Outcome.Verdict != RehearsalVerdict.NotRehearsed) ?? results[^1];
        var chosen = last.HasFailed ? last : results.FindLast(result => result.Outcome.HasRun) ?? last;
        return chosen with
        {
            Fencing = FencingOf(guest, fencing),
            HandOverDelay = HandOverDelay(guest),
            Rto = guest.Definition.Rto,
        };
    }

    private static TimeSpan HandOverDelay(ResourceRecord? guest) =>
        guest?.Definition.Driver?.Platform?.HandOverDelay ?? TimeSpan.Zero;

    private static Problem Failed(ClusterState state, ResourceRecord guest, RehearsalResult result)
    {
        var node = result.Node!.Value;
        var on = node != guest.Owner?.Node && state.Nodes.ContainsKey(node) ? $" --on {node}" : "";
        var text = $"{GuestTitles.Of(guest.Definition)} failed its rehearsal on {node}: {result.Outcome.Detail}";
        return new(ProblemKinds.RehearsalFailed, $"{guest.Id}", text)
        {
            Node = node,
            Remedy = new(
                $"akkaha drill rehearse {guest.Id}{on}{(result.Outcome.HasRun ? " --boot" : "")}",
                "repeat it once the cause is fixed"),
        };
    }
}
