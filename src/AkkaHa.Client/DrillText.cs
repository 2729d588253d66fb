using System.Globalization;
using System.Text;

namespace AkkaHa.Client;

/// <summary>Formats drill reports as readable text.</summary>
public static class DrillText
{
    /// <summary>The report as Markdown, for reading or archiving.</summary>
    public static string Markdown(DrillReport report)
    {
        ArgumentNullException.ThrowIfNull(report);
        var text = new StringBuilder();
        Line(text, $"# Drill: {report.Drill}{(report.Node is { } node ? $" of {node}" : "")}");
        Line(text, $"");
        Line(text, $"| | |");
        Line(text, $"|---|---|");
        Row(text, "Date", string.Create(CultureInfo.InvariantCulture, $"{report.Date.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC"));
        Row(text, "Method", report.Method);
        Row(text, "Expected", report.Expected);
        Row(text, "Hypervisor", report.Hypervisor);
        Row(text, "Fence device", report.FenceDevice);
        Row(text, "Tester", report.Tester);
        if (report.Outage is { } outage)
            Row(text, "Outage", outage.Summary + (outage.ProvenBy is { } by ? $"; proven off by {by}" : ""));
        Row(text, "Total failover", Seconds(report.FailoverSeconds)
            + (report.RtoSeconds is { } rto ? string.Create(CultureInfo.InvariantCulture, $" of {rto:0.#} s") : ""));
        Row(text, "Canary conflicts", report.Conflicts?.ToString(CultureInfo.InvariantCulture) ?? "-");
        foreach (var loss in report.Timeline.Where(moment => moment.Event == "replica-used"))
            Row(text, "Lost writes", loss.Text);
        if (report.Before is { } before)
            Row(text, "The one before", string.Create(
                CultureInfo.InvariantCulture,
                $"{before.Result} on {before.Date.UtcDateTime:yyyy-MM-dd}, total failover {Seconds(before.FailoverSeconds)}"));
        Row(text, "**Result**", $"**{report.Result}**");
        Line(text, $"");
        Line(text, $"| Offset | Event | Subject | |");
        Line(text, $"|---:|---|---|---|");
        foreach (var moment in report.Timeline)
            Line(text, $"| {moment.At:0.000} s | {moment.Event} | {moment.Subject} | {moment.Text} |");
        if (report.Vms.Count > 0)
        {
            Line(text, $"");
            Line(text, $"| VM | From | To | Recovery |");
            Line(text, $"|---|---|---|---:|");
            foreach (var vm in report.Vms)
                Line(text, $"| {vm.Id} | {vm.From} | {vm.To ?? "-"} | {Seconds(vm.RecoverySeconds)} |");
        }

        foreach (var issue in report.Issues)
            Line(text, $"\nIssue: {issue}");
        return text.ToString();
    }

    private static void Row(StringBuilder text, string name, string? value)
    {
        if (value is not null)
            Line(text, $"| {name} | {value} |");
    }

    private static void Line(StringBuilder text, FormattableString line) =>
        text.Append(line.ToString(CultureInfo.InvariantCulture)).Append('\n');

    private static string Seconds(double? time) => time is { } t ? string.Create(CultureInfo.InvariantCulture, $"{t:0.00} s") : "-";
}
