using System.Net;

namespace AkkaHa.Cli.Assess.Output;

/// <summary>A report as one page without scripts or other files.</summary>
internal static class ReportHtml
{
    private const string Head = """
        <!DOCTYPE html>
        <html lang="en">
        <meta charset="utf-8">
        <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
        <meta name="viewport" content="width=device-width">
        <title>Would this cluster survive a host?</title>
        <style>
        :root { color-scheme: light dark; font: 16px/1.5 system-ui, sans-serif }
        body { max-width: 60rem; margin: 2rem auto; padding: 0 1rem; overflow-wrap: anywhere }
        table { border-collapse: collapse; width: 100% }
        th, td { text-align: left; vertical-align: top; padding: .3rem .6rem; border-bottom: 1px solid #8886 }
        th, td:not(:nth-child(2)) { white-space: nowrap }
        li { margin: .4rem 0 }
        p[class] { padding: .6rem; font-weight: bold }
        .ok { background: #2a52 } .warning { background: #eb03 } .critical { background: #e333 }
        </style>
        <h1>Would this cluster survive a host?</h1>
        """;

    private static readonly string[] _classes = ["ok", "warning", "critical"];

    public static string Of(Report report)
    {
        var rows = ReportText.Rows(report).Select(
            row => $"<tr class=\"{ClassOf(row.Fate)}\">{Each("td", row.Cells)}</tr>");
        var sections = ReportText.Sections(report).Select(
            section => $"{Each("h2", [section.Heading])}\n<ul>{Each("li", section.Lines)}</ul>");
        return FormattableString.Invariant($"""
            {Head}
            {Each("p", [$"{report.Title} Read by akkaha assess at {report.AssessedAt:u}."])}
            <p class="{_classes[report.ExitCode]}">{WebUtility.HtmlEncode(report.Summary)}</p>
            <table>
            <tr>{Each("th", ReportText.Columns)}</tr>
            {string.Join('\n', rows)}
            </table>
            {string.Join('\n', sections)}
            </html>

            """);
    }

    private static string ClassOf(Fate fate) => _classes[fate == Fate.Returns ? 0 : fate < Fate.AtRisk ? 1 : 2];

    private static string Each(string tag, IEnumerable<string> texts) =>
        string.Concat(texts.Select(text => $"<{tag}>{WebUtility.HtmlEncode(text)}</{tag}>"));
}
