using AkkaHa.Core.Model.Problems;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Operator;

/// <summary>The cluster's health in the format of a monitoring plugin.</summary>
/// <param name="ExitCode">0: OK. 1: warning. 2: guests are down or unprotected.</param>
/// <param name="Line">A one-line summary.</param>
internal sealed record HealthVerdict(int ExitCode, string Line)
{
    /// <summary>The exit code if no node answered.</summary>
    public const int Unknown = 3;

    public static HealthVerdict Of(StatusReply status)
    {
        var problems = ProblemList.Of(status).Where(problem => problem.NeedsAttention)
            .OrderByDescending(problem => problem.Kind.Severity).ToList();
        var worst = ProblemList.Worst(problems);
        if (worst == Severity.Info)
            return new(0, FormattableString.Invariant($"OK: {status.Resources.Count} guests, {status.Nodes.Count} nodes"));
        var unknown = status.Resources.Where(guest => guest.Actual == "unknown").Select(g => $"{g.Id}").ToHashSet();
        var parts = problems.GroupBy(problem => HeadingOf(problem, unknown)).SelectMany(same => same.Key is { } heading
            ? [$"{heading}: {string.Join(' ', same.Select(problem => problem.Subject))}"]
            : same.Select(problem => problem.Kind == ProblemKinds.NoQuorum ? "no quorum" : problem.Text).Distinct());
        return new((int)worst, $"{(worst == Severity.Critical ? "CRITICAL" : "WARNING")}: {string.Join("; ", parts)}");
    }

    // A guest in error that has a node may still be running there, for example after a split brain.
    private static string? HeadingOf(Problem problem, HashSet<string> unknown) =>
        problem.Kind == ProblemKinds.NodeDown ? "nodes away"
        : problem.Kind is not { IsState: true, Scope: ProblemScope.Guest } ? null
        : problem.Kind == ProblemKinds.GuestError && problem.Node is not null ? "in error"
        : unknown.Contains(problem.Subject) ? "not known to run"
        : "not running";
}
