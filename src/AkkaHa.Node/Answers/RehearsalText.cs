using System.Globalization;
using System.Text.RegularExpressions;
using AkkaHa.Client;

namespace AkkaHa.Node.Answers;

/// <summary>Formats rehearsals and recovery times.</summary>
internal static partial class RehearsalText
{
    public static readonly string[] Columns =
        ["guest", "target", "result", "date (UTC)", "fence", "start", "boot", "recovery", "rto", "reason"];

    public static string[] Row(GuestRehearsal guest) =>
    [
        Title(guest), guest.Target ?? "-", Result(guest), Date(guest.Date), Seconds(guest.FenceSeconds),
        Seconds(guest.StartSeconds), Seconds(guest.BootSeconds), Recovery(guest),
        Seconds(guest.RtoSeconds) + (guest.MissesRto ? ", MISSED" : ""), guest.Detail,
    ];

    /// <summary>The columns of <c>drill list</c>.</summary>
    public static string[] Row(RehearsalReport report) =>
    [
        $"{report.Id}", Date(report.Date), Title(report.Request), report.Request.On ?? "-", report.Result, "-", "-",
        string.Join(", ", report.Guests.CountBy(Result).Select(count => $"{count.Value} {count.Key}")),
    ];

    /// <summary>The time or the result, with its node and date.</summary>
    public static string Brief(GuestRehearsal guest)
    {
        if (guest is not { Target: { } node, Result: not "not-rehearsed" })
            return Result(guest);
        var result = $"{Result(guest)} on {node}, {Date(guest.Date)} UTC";
        var rto = guest.MissesRto ? $", over its RTO of {Seconds(guest.RtoSeconds)}" : "";
        return guest.RecoverySeconds is null ? result : $"{Recovery(guest)}{rto} ({result})";
    }

    public static string Full(GuestRehearsal guest) => Brief(guest) + (guest.Detail == "" ? "" : $": {guest.Detail}");

    public static string Title(GuestRehearsal guest) => guest.Name == "" ? guest.Id : $"{guest.Name} ({guest.Id})";

    public static string Title(NewRehearsal request) =>
        $"rehearse {request.Guest ?? "all"}{(request.Boot ? " --boot" : "")}";

    public static string ScreenshotName(GuestRehearsal guest) =>
        $"rehearsal-{guest.Rehearsal}-{guest.Id.Replace(':', '-')}.png";

    public static string Markdown(RehearsalReport report) => $"""
        # Rehearsal {report.Id}: {report.Result}

        `{Title(report.Request)}`, begun by {Escaped(report.Tester)} on {Date(report.Date)} UTC.

        {Table([.. report.Guests, .. report.Pending.Select(id => new GuestRehearsal(id, "", "pending", ""))])}
        """;

    public static string RecoveryTimes(IReadOnlyList<GuestRehearsal> guests) => $"# Recovery times\n\n{Table(guests)}";

    public static string Table(IReadOnlyList<GuestRehearsal> guests)
    {
        string[][] rows = [Columns, [.. Columns.Select(_ => "---")], .. guests.Select(Row)];
        return string.Concat(rows.Select(row => $"| {string.Join(" | ", row.Select(Escaped))} |\n"))
            + string.Concat(Hints(guests).Select(hint => $"\n{hint}\n"));
    }

    public static IEnumerable<string> Hints(IReadOnlyList<GuestRehearsal> guests)
    {
        if (guests.Any(guest => guest is { RecoverySeconds: not null, FenceSeconds: null }))
            yield return "To time detection and fencing, run: akkaha drill run power-off NODE";
        if (guests.Any(guest => guest is { Result: "passed", BootSeconds: null }))
            yield return "To test and time a boot, run: akkaha drill rehearse GUEST --boot";
    }

    public static string Date(DateTimeOffset? date) =>
        date?.UtcDateTime.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture) ?? "-";

    private static string Result(GuestRehearsal guest) =>
        (guest.Outdated ? "outdated: " : "") + guest.Result.Replace('-', ' ');

    private static string Recovery(GuestRehearsal guest)
    {
        var isPartial = guest is { RecoverySeconds: not null } and ({ FenceSeconds: null } or { BootSeconds: null });
        return (isPartial ? "at least " : "") + Seconds(guest.RecoverySeconds);
    }

    private static string Seconds(double? time) => time?.ToString("0.0 s", CultureInfo.InvariantCulture) ?? "-";

    private static string Escaped(string text) => Markup().Replace(text.ReplaceLineEndings(" "), @"\$0");

    [GeneratedRegex(@"[\\|<\[*`&]")]
    private static partial Regex Markup();
}
