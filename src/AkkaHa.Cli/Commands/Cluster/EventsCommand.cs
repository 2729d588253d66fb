using System.CommandLine;
using System.Globalization;
using AkkaHa.Cli.Commands.Guests;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Outages;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Cluster;

/// <summary><c>akkaha events [SUBJECT] [--since TIME] [--follow]</c>.</summary>
internal static class EventsCommand
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PollOverlap = TimeSpan.FromSeconds(30);

    public static Command Create()
    {
        var subject = new Argument<string?>("subject")
        {
            Description = "Show only events about this node or guest, such as pve1 or vm:100.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var since = new Option<string?>("--since")
        {
            Description = "Show only newer events: a duration (10m), a time in the last 24 hours (22:00) or a "
                + "timestamp (2026-01-31T08:00:00Z).",
        };
        var follow = new Option<bool>("--follow") { Description = "Keep printing new events until interrupted." };
        var json = JsonOption.Create();
        const string Description = "Show the events of all nodes, oldest first.";
        return OperatorCommand.Create("events", Description, [subject], [since, follow, json], parsed =>
        {
            var from = parsed.GetValue(since) is { } text
                ? Time(text, SystemClock.Instance.GetUtcNow())
                : DateTimeOffset.UnixEpoch;
            var about = parsed.GetValue(subject) is { } typed ? GuestNames.Subject(typed) : null;
            return async (client, endpoint, stop) =>
            {
                var printed = new HashSet<(NodeName, long, DateTimeOffset)>();
                var silent = new HashSet<NodeName>();
                while (true)
                {
                    var reply = await client.Ask(endpoint, new HistoryRequest(from, EventsRequest.MaxLimit))
                        .ConfigureAwait(false);
                    var matching = reply.Events.Where(e => about is null || e.Subject == about);
                    foreach (var e in matching.Where(e => printed.Add((e.Node, e.Sequence, e.At))))
                    {
                        if (parsed.GetValue(json))
                            await JsonOption.Write(StatusAnswers.Of(e)).ConfigureAwait(false);
                        else
                            Console.WriteLine(EventText.Line(e, isLocal: !Console.IsOutputRedirected));
                    }

                    silent.IntersectWith(reply.Gaps.Select(gap => gap.Node));
                    foreach (var gap in reply.Gaps.Where(gap => silent.Add(gap.Node)))
                        Console.Error.WriteLine($"note: {gap.Text}.");
                    if (!parsed.GetValue(follow))
                    {
                        foreach (var report in reply.Outages.Where(o => IsAbout(o, about)).Select(OutageTexts.Report))
                            Console.Error.WriteLine($"open: {report}.");
                        if (printed.Count == 0)
                        {
                            Console.Error.WriteLine(
                                $"No events{(about is null ? "" : $" about {about}")} since "
                                + $"{from.ToLocalTime():yyyy-MM-dd HH:mm:ss zzz}.");
                        }
                        return ExitCodes.Ok;
                    }

                    // Polls overlap, because a node can report an event late.
                    from = reply.Events.IsEmpty || reply.Events[^1].At - PollOverlap < from ? from : reply.Events[^1].At - PollOverlap;
                    await Task.Delay(PollInterval, SystemClock.Instance, stop).ConfigureAwait(false);
                }
            };
        });
    }

    private static bool IsAbout(Outage outage, string? subject) =>
        subject is null || subject == outage.Subject || (ResourceId.TryParse(subject, out var id) && outage.Awaits(id));

    private static DateTimeOffset Time(string text, DateTimeOffset now)
    {
        if (Input.Length(text) is { } ago)
            return now - ago;

        // A time of day is local time, and means its most recent occurrence.
        if (TimeOnly.TryParseExact(text, ["H:mm", "H:mm:ss"], out var clock))
        {
            var today = now.ToLocalTime().Date + clock.ToTimeSpan();
            return today <= now.LocalDateTime ? today : today.AddDays(-1);
        }

        return DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : throw new FormatException(
                $"Invalid time '{text}': expected a duration such as 10m or 2h, a time such as 22:00, "
                + "or 2026-01-31T08:00:00Z.");
    }
}
