using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Model.Protection;

namespace AkkaHa.Protocol.Operator;

/// <summary>The CRM shares the problems that have had their alert with the nodes that may succeed it.</summary>
internal sealed record AnnouncedProblems(ImmutableList<TrackedProblem> Problems)
{
    /// <summary>Null from a version before 0.4.0.</summary>
    public CrmClocks? Clocks { get; init; }
}

/// <summary>The one list of problems that the commands, alerts, metrics and the web page read.</summary>
internal static class ProblemList
{
    /// <summary>All problems, with causes before their effects: the cluster, then nodes, then guests.</summary>
    public static ImmutableList<Problem> Of(StatusReply status)
    {
        var isShuttingDown = status.Findings.Exists(problem => problem.Kind == ProblemKinds.ClusterShutdown);
        var since = status.Tracked.ToLookup(problem => problem.Key, problem => (DateTimeOffset?)problem.Since);
        return
        [
            .. StateProblems.Of(status).Concat(status.Findings).Select(problem => problem with
            {
                Text = Printable.Line(problem.Text),
                AlertAfter = isShuttingDown ? null : problem.AlertAfter,
                Since = since[problem.Key].Min(),
                MutedUntil = MutedUntil(status, problem),
            }),
        ];
    }

    /// <summary>A problem is listed only once it has lasted, but "all is well" must hold at once.</summary>
    public static bool IsAllWell(StatusReply status) =>
        status.Incidents.IsEmpty && Of(status).TrueForAll(problem => problem.Kind.Severity == Severity.Info)
        && !status.Resources.Exists(r => r.Verdict is { NeedsAttention: true, State: ProtectionState.Unprotected });

    /// <summary>The cluster's health: the severity of its worst problem that is not muted.</summary>
    public static Severity Worst(IEnumerable<Problem> problems) =>
        problems.Where(p => p.NeedsAttention).Max(p => (Severity?)p.Kind.Severity) ?? Severity.Info;

    /// <summary>Sets the findings, and their texts for the clients that read those.</summary>
    public static StatusReply WithFindings(this StatusReply status, IEnumerable<Problem> findings)
    {
        ImmutableList<Problem> all = [.. findings];
        var urgent = all.Where(problem => problem.NeedsAttention && MutedUntil(status, problem) is null);
        return status with { Findings = all, Problems = [.. urgent.Select(problem => problem.Text).Distinct()] };
    }

    private static DateTimeOffset? MutedUntil(StatusReply status, Problem problem) =>
        status.Mutes.Where(mute => mute.Covers(problem.Key)).Max(mute => (DateTimeOffset?)mute.Until);
}
