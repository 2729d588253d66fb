using AkkaHa.Cli.Assess.Managers;
using AkkaHa.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Assess.Output;

/// <summary>A report for the terminal, and the rows and lists that the HTML page shares with it.</summary>
internal static class ReportText
{
    public static readonly string[] Columns = ["if this fails", "guests", "come back", "after about"];

    public static void Write(IAnsiConsole console, Report report)
    {
        console.WriteLine(report.Title);
        var table = CommandRunner.Table(Columns);
        foreach (var (_, cells) in Rows(report))
            table.AddText(cells);
        console.Write(table);
        foreach (var (heading, lines) in Sections(report))
        {
            console.MarkupLineInterpolated($"[bold]{heading}[/]");
            var list = new Grid().AddColumn(new GridColumn().PadRight(1)).AddColumn(new GridColumn().PadRight(0));
            lines.ForEach(line => list.AddRow(new Text("-"), new Text(line)));
            console.Write(list);
            console.WriteLine();
        }

        // Monitoring reads this as one line.
        console.Profile.Out.Writer.WriteLine(report.Summary);
    }

    /// <summary>Guests with the same fate share a row.</summary>
    public static IEnumerable<(Fate Fate, string[] Cells)> Rows(Report report)
    {
        foreach (var failure in report.Failures)
        {
            var name = string.Join(", ", failure.Fails);
            if (!failure.IsKnown)
                yield return (Fate.Unknown, [name, "not read", "UNKNOWN", "-"]);
            else if (failure.Guests.Count == 0)
                yield return (Fate.Returns, [name, "none", "-", "-"]);
            var rows = failure.Guests.OrderBy(guest => guest.Fate).ThenBy(guest => guest.Target)
                .GroupBy(guest => (guest.Fate, Where(guest), guest.AfterSeconds), guest => guest.Name);
            foreach (var same in rows)
            {
                var (fate, where, seconds) = same.Key;
                var after = seconds is null ? "-" : FormattableString.Invariant($"{seconds} s");
                yield return (fate, [name, string.Join(", ", same), where, after]);
            }
        }
    }

    public static IEnumerable<(string Heading, List<string> Lines)> Sections(Report report)
    {
        var ofGuests =
            from guest in report.Failures.SelectMany(failure => failure.Guests).OrderByDescending(guest => guest.Fate)
            where guest.Problem is not null
            group guest.Fate == Fate.ByHand ? "By hand" : guest.Name by guest.Problem into same
            select $"{string.Join(", ", same.Distinct())}: {same.Key}";
        var remarks = report.Remarks.ToLookup(remark => remark.Kind, remark => remark.Text);
        (string, List<string> Lines)[] sections =
        [
            ("To fix", [.. remarks[RemarkKind.Critical], .. ofGuests, .. remarks[RemarkKind.Warning]]),
            ("Not known by reading", [.. remarks[RemarkKind.Unknown]]),
            ("With AkkaHa", report.WithAkkaHa),
        ];
        return sections.Where(section => section.Lines.Count > 0);
    }

    private static string Where(GuestFate guest) => guest.Fate switch
    {
        Fate.Returns when guest.FromReplica => $"on {guest.Target}, from a replica",
        Fate.Returns when guest.Overcommits => $"on {guest.Target}, with overcommit",
        Fate.Returns => $"on {guest.Target}",
        Fate.ByHand => $"by hand, on {guest.Target}",
        Fate.AtRisk => $"AT RISK on {guest.Target}",
        Fate.Unknown => guest.Target is null ? "UNKNOWN" : $"UNKNOWN on {guest.Target}",
        _ => "NO",
    };
}
