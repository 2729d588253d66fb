using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;

namespace AkkaHa.Cli.Tests;

/// <summary>Generates <c>docs/problems.md</c>.</summary>
internal static class ProblemReference
{
    public static string Page() => $"""
        # Kinds of problems

        This page is generated from `ProblemKinds.cs`. [Monitoring](monitoring.md) explains problems, alerts and mutes.
        A kind is a warning unless it says otherwise. One marked with * occurs briefly in normal operation, and is
        listed after {Time(AlertRule.Debounce)}. An alert is the [event](events.md) `problem` unless another is named.

        {string.Join("\n\n", ProblemKinds.All.GroupBy(kind => kind.Scope).Select(Table))}

        """;

    private static string Table(IGrouping<ProblemScope, ProblemKind> kinds) =>
        $"## {kinds.Key}\n\n| kind | meaning | alert |\n| --- | --- | --- |\n{string.Join('\n', kinds.Select(Row))}";

    private static string Row(ProblemKind kind) => $"| `{kind.Name}`{(kind.IsDebounced ? " *" : "")}"
        + $"{(kind.Severity == Severity.Warning ? "" : $" ({kind.Severity.Word()})")} "
        + $"| {kind.Meaning} | {Alert(kind.Alert)} |";

    private static string Alert(AlertRule rule) => rule switch
    {
        { After: null } => "none",
        _ when rule.After == TimeSpan.Zero || rule.Trigger == rule.Event => $"`{rule.Event}`",
        { Trigger: { } trigger } => $"`{trigger}`, or else {Alert(rule with { Trigger = null })}",
        { Event: AlertRule.Appeared } => $"after {Time(rule.After.Value)}",
        _ => $"`{rule.Event}` after {Time(rule.After.Value)}",
    };

    private static string Time(TimeSpan time) => time.TotalMinutes < 1 ? $"{time.Seconds} s" : $"{time.Minutes} min";
}
