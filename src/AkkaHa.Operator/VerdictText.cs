using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using Spectre.Console;

namespace AkkaHa.Operator;

/// <summary>Formats verdicts for a terminal.</summary>
internal static class VerdictText
{
    private const int MostNamed = 8;

    /// <summary>How many guests are protected, then one line for each reason against the others.</summary>
    public static IEnumerable<string> Summary(IReadOnlyCollection<GuestVerdict> verdicts)
    {
        var safe = verdicts.Count(verdict => verdict.State == ProtectionState.Protected);
        if (safe > 0)
            yield return FormattableString.Invariant($"protected: {safe} of {verdicts.Count} guests");
        foreach (var gap in Gaps(verdicts))
            yield return gap;
        foreach (var same in verdicts.Where(v => v.Objection is not null).GroupBy(v => v.Objection!.Reason))
        {
            var state = same.Key.State == ProtectionState.Unknown ? "protection unknown" : "unprotected";
            yield return $"{state}: {Names(same)} ({same.Key.Meaning})";
        }

        foreach (var zone in verdicts.Where(v => v.Zone is not null).GroupBy(v => v.Zone!.Name).OrderBy(z => z.Key))
        {
            foreach (var same in zone.GroupBy(verdict => verdict.Zone!.Objection?.Reason))
                yield return $"if zone {zone.Key} fails: {Names(same)} {Fate(same.Key, same.Key?.Meaning)}";
        }
    }

    public static IEnumerable<string> Gaps(IReadOnlyCollection<GuestVerdict> verdicts) =>
        from verdict in verdicts
        from gap in verdict.Gaps
        group verdict by gap.Reason.NotCovered into same
        select $"not covered{(same.Count() == verdicts.Count ? "" : $" for {Names(same)}")}: {same.Key}";

    /// <summary>One guest's verdict, with each answer and the age of its evidence.</summary>
    public static void Write(IAnsiConsole console, GuestVerdict verdict)
    {
        console.WriteLine(verdict.State == ProtectionState.Protected
            ? $"Failover: protected; it would restart on {verdict.Target}"
            : $"Failover: {verdict.State.Word()}");
        var table = CommandRunner.Table("question", "ok", "answer", "evidence");
        foreach (var answer in verdict.Answers)
        {
            var mark = answer.Reason.State switch
            {
                ProtectionState.Protected => "yes",
                ProtectionState.Unprotected => "NO",
                _ => "?",
            };
            var age = answer.Age is { } known ? FormattableString.Invariant($"{known.TotalSeconds:0} s old") : "none";
            table.AddText(answer.Reason.Question.Word(), mark, answer.Text, age);
        }

        console.Write(table);
        foreach (var gap in Gaps([verdict]))
            console.WriteLine(gap);
        if (verdict.Zone is var (zone, objection))
            console.WriteLine($"If zone {zone} fails, it {Fate(objection?.Reason, objection?.Text)}");
    }

    private static string Fate(Reason? against, string? why) => against?.State switch
    {
        null => "would restart, if the shared storage survives",
        ProtectionState.Unknown => $"might stay down ({why})",
        _ => $"would stay down ({why})",
    };

    private static string Names(IEnumerable<GuestVerdict> verdicts) =>
        string.Join(", ", verdicts.Take(MostNamed).Select(verdict => verdict.Id))
        + (verdicts.Count() - MostNamed is > 0 and var rest ? FormattableString.Invariant($" and {rest} more") : "");
}
