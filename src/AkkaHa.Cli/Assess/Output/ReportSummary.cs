using AkkaHa.Cli.Assess.Managers;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Assess.Output;

/// <summary>An assessment in the format of a monitoring plugin.</summary>
internal static class ReportSummary
{
    public static HealthVerdict Of(List<FailureReport> failures, List<Remark> remarks)
    {
        var all = failures.SelectMany(failure => failure.Guests).ToList();
        var worst = all.GroupBy(guest => (guest.Host, guest.Name), (_, same) => same.Max(guest => guest.Fate)).ToList();
        // A guest may be left out of HA on purpose, so that alone is a warning.
        var isLost = all.Exists(guest => guest.Fate >= Fate.AtRisk
            && Reasons.Find(guest.Reason!) is { Question: not Question.Managed });
        var problems = remarks.Count(remark => remark.Kind != RemarkKind.Unknown);
        var severity = isLost || remarks.Exists(remark => remark.Kind == RemarkKind.Critical) ? Severity.Critical
            : problems > 0 || worst.Exists(fate => fate != Fate.Returns) ? Severity.Warning
            : Severity.Info;

        int With(Fate fate) => worst.Count(each => each == fate);
        (int Count, string Text)[] others =
        [
            (With(Fate.ByHand), "only by hand"), (With(Fate.AtRisk), "at risk"), (With(Fate.Unknown), "unknown"),
            (problems, problems == 1 ? "other problem" : "other problems"),
        ];
        var word = severity == Severity.Info ? "OK" : $"{severity}".ToUpperInvariant();
        var rest = string.Concat(others.Where(part => part.Count > 0).Select(part => $"; {part.Count} {part.Text}"));
        var line = $"{word}: {With(Fate.Returns)} of {Count(worst.Count, "guest")} would come back{rest}";
        return new((int)severity, line);
    }

    public static string Count(int number, string noun) =>
        FormattableString.Invariant($"{number} {noun}{(number == 1 ? "" : "s")}");
}
