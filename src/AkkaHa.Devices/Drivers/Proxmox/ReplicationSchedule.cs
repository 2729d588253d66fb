using System.Globalization;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>The schedule of a replication job: <c>[WEEKDAYS] [[YEARS-]MONTHS-DAYS] [[HOURS:]MINUTES]</c>.</summary>
internal sealed record ReplicationSchedule(int[] Weekdays, int[] Months, int[] Days, int[] Hours, int[] Minutes)
{
    private const string Default = "*/15";
    private const int DaysPerLeapCycle = 1461;

    // A run takes time, and Proxmox retries a failed one after up to 30 minutes.
    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(30);

    private static readonly string[] WeekdayNames =
        ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];

    private static readonly ReplicationSchedule Monthly = Parse("monthly")!;

    /// <summary>When a replica has missed two runs. A schedule that cannot be read counts as monthly.</summary>
    public static DateTimeOffset Deadline(string? text, DateTimeOffset syncedAt, TimeZoneInfo zone)
    {
        text ??= Default;
        var isUtc = text.EndsWith(" UTC", StringComparison.OrdinalIgnoreCase);
        var schedule = Parse(isUtc ? text[..^4] : text) ?? Monthly;
        var start = TimeZoneInfo.ConvertTime(syncedAt, isUtc ? TimeZoneInfo.Utc : zone).DateTime;
        var second = schedule.RunsAfter(start).Concat(Monthly.RunsAfter(start)).ElementAt(1);
        return syncedAt + (second - start) + Grace;
    }

    private static ReplicationSchedule? Parse(string text)
    {
        var words = Expanded(text.Trim().ToLowerInvariant()).Split(' ', StringSplitOptions.RemoveEmptyEntries).ToList();
        var weekdays = Take(word => char.IsAsciiLetter(word[0])) ?? "*";
        var date = (Take(word => word.Contains('-', StringComparison.Ordinal)) ?? "*-*").Split('-');
        var time = (Take(_ => true) ?? "0:0").Split(':');
        var (hours, minutes) = time is [var hour, var minute, ..] ? (hour, minute) : ("*", time[0]);
        var schedule = new ReplicationSchedule(
            Values(weekdays, 0, 6), Values(date[^2], 1, 12), Values(date[^1], 1, 31), Values(hours, 0, 23),
            Values(minutes, 0, 59));
        var isValid = schedule is ([_, ..], [_, ..], [_, ..], [_, ..], [_, ..]);
        return isValid && words.Count == 0 ? schedule : null;

        string? Take(Predicate<string> fits)
        {
            if (words is not [var first, ..] || !fits(first))
                return null;
            words.RemoveAt(0);
            return first;
        }
    }

    private static string Expanded(string text) => text switch
    {
        "minutely" => "*:*",
        "hourly" => "*:0",
        "daily" => "0:0",
        "weekly" => "mon",
        "monthly" => "*-1",
        "quarterly" => "1/3-1",
        "semiannually" or "semi-annually" => "1,7-1",
        "yearly" or "annually" => "1-1",
        _ => text,
    };

    // A list of 'N', '*' or 'N..M', each with an optional '/STEP'.
    private static int[] Values(string list, int min, int max)
    {
        return [.. Enumerable.Range(min, max - min + 1).Where(value => list.Split(',').Any(item => Has(item, value)))];

        bool Has(string item, int value)
        {
            var parts = item.Split('/');
            var range = parts[0] == "*" ? [min, max] : Array.ConvertAll(parts[0].Split(".."), Number);
            var (first, last) = (range[0], range.Length > 1 ? range[1] : parts.Length > 1 ? max : range[0]);
            var step = parts.Length > 1 ? Number(parts[1]) : 1;
            var isInRange = first <= last ? value >= first && value <= last : value >= first || value <= last;
            return first >= 0 && last >= 0 && step > 0 && isInRange && (value - first) % step == 0;
        }
    }

    private static int Number(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : Array.FindIndex(WeekdayNames, name => text == name || text == name[..3]);

    private IEnumerable<DateTime> RunsAfter(DateTime start) =>
        from offset in Enumerable.Range(0, 2 * DaysPerLeapCycle)
        let day = start.Date.AddDays(offset)
        where Weekdays.Contains(((int)day.DayOfWeek + 6) % 7) && Months.Contains(day.Month) && Days.Contains(day.Day)
        from hour in Hours
        from minute in Minutes
        let run = day + new TimeSpan(hour, minute, 0)
        where run > start
        select run;
}
