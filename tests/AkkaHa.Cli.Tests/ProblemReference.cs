using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;

namespace AkkaHa.Cli.Tests;

/// <summary>Generates <c>docs/problems.md</c>.</summary>
internal static class ProblemReference
{
    public static string Page() => $"""
        # Kinds of problems

        This page is generated from `ProblemKinds.cs`. [Monitoring](monitoring.md) explains problems, alerts and mutes.
        A kind marked with * occurs briefly in normal operation, and is listed after {Time(AlertRule.Debounce)}.

        | kind | severity | subject | meaning | alert |
        | --- | --- | --- | --- | --- |
        {string.Join('\n', ProblemKinds.All.Select(Row))}

        """;

    private static string Row(ProblemKind kind) => $"| `{kind.Name}`{(kind.IsDebounced ? " *" : "")} "
        + $"| {kind.Severity.Word()} | {kind.Scope.Word()} | {kind.Meaning} | {Alert(kind.Alert)} |";

    private static string Alert(AlertRule rule) => rule switch
    {
        { After: null } => "none",
        _ when rule.After == TimeSpan.Zero || rule.Trigger == rule.Event => $"`{rule.Event}`",
        { Trigger: { } trigger } => $"`{trigger}`, or else {Alert(rule with { Trigger = null })}",
        _ => $"`{rule.Event}` after {Time(rule.After.Value)}",
    };

    private static string Time(TimeSpan time) => time.TotalMinutes < 1 ? $"{time.Seconds} s" : $"{time.Minutes} min";
}
