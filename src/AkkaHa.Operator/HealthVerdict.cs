using AkkaHa.Protocol.Operator;

namespace AkkaHa.Operator;

/// <summary>The cluster's health in the format of a monitoring plugin.</summary>
/// <param name="ExitCode">0: OK. 1: warning. 2: guests are down or unprotected.</param>
/// <param name="Line">A one-line summary.</param>
internal sealed record HealthVerdict(int ExitCode, string Line)
{
    /// <summary>The exit code if no node answered.</summary>
    public const int Unknown = 3;

    public static HealthVerdict Of(ClusterStatus status)
    {
        var down = status.Resources
            .Where(r => r.Requested == "started" && r.Actual is not ("started" or "migrating" or "unknown")).ToList();
        // A guest in error that has a node may still be running there, for example after a split brain.
        var inError = down.FindAll(r => r is { Actual: "error", Node: not null });
        down.RemoveAll(inError.Contains);
        var unknown = status.Resources.Where(r => r is { Requested: "started", Actual: "unknown" }).ToList();
        var lost = status.Nodes.Where(n => n.Condition is "lost" or "offline" || !n.IsReachable).ToList();
        string[] critical =
        [
            .. status.IsQuorate ? [] : (string[])["no quorum"],
            .. down.Count == 0 ? [] : (string[])[$"not running: {string.Join(' ', down.Select(r => r.Id))}"],
            .. inError.Count == 0 ? [] : (string[])[$"in error: {string.Join(' ', inError.Select(r => r.Id))}"],
            .. unknown.Count == 0 ? [] : (string[])[$"not known to run: {string.Join(' ', unknown.Select(r => r.Id))}"],
        ];
        string[] warnings =
        [
            .. lost.Count == 0 ? [] : (string[])[$"nodes away: {string.Join(' ', lost.Select(n => n.Name))}"],
            .. status.IsStale ? [$"the status from {status.AnsweredBy} is stale"] : (string[])[],
            .. status.Problems,
        ];
        return critical.Length > 0 ? new HealthVerdict(2, $"CRITICAL: {string.Join("; ", critical.Concat(warnings))}")
            : warnings.Length > 0 ? new HealthVerdict(1, $"WARNING: {string.Join("; ", warnings)}")
            : new HealthVerdict(0, FormattableString.Invariant($"OK: {status.Resources.Count} guests, {status.Nodes.Count} nodes"));
    }
}
