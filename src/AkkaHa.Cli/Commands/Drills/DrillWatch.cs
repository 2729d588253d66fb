using AkkaHa.Client;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Drills;

/// <summary>Polls a drill or rehearsal until it ends, and prints its progress.</summary>
internal sealed class DrillWatch(OperatorClient client, NodeEndpoint endpoint, Action<string> print)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    // The polled node may be the drill's target.
    private static readonly TimeSpan SilenceTimeout = TimeSpan.FromMinutes(10);

    /// <summary>Waits for the drill to end, and returns its report.</summary>
    /// <exception cref="OperatorException">The node has not answered for too long.</exception>
    public Task<DrillReport> WaitForReport(long id, CancellationToken stop) => Poll(
        DrillQuery.Instance,
        reply => DrillAnswers.Reports(reply).First(r => r.Id == id),
        report => [.. report.Timeline.Select(m => FormattableString.Invariant($"{m.At,8:0.0} s  {m.Text}"))],
        report => report.Result != "OPEN",
        stop);

    /// <inheritdoc cref="WaitForReport" />
    public Task<RehearsalReport> WaitForRehearsal(long id, CancellationToken stop) => Poll(
        new RehearsalQuery(),
        reply => RehearsalAnswers.Reports(reply).First(r => r.Id == id),
        report =>
        [
            .. report.Guests.SelectMany(guest => new[] { $"rehearsing {guest.Id}", $"  {RehearsalText.Brief(guest)}" }),
            report.Pending is [var current, ..] ? $"rehearsing {current}" : "",
        ],
        report => report.Pending.Count == 0,
        stop);

    private async Task<TReport> Poll<TReply, TReport>(
        IOperatorRequest<TReply> query, Func<TReply, TReport> find, Func<TReport, List<string>> progress,
        Predicate<TReport> isOver, CancellationToken stop)
    {
        var clock = SystemClock.Instance;
        var answeredAt = clock.GetTimestamp();
        var printed = 0;
        while (true)
        {
            try
            {
                var report = find(await client.Ask(endpoint, query).ConfigureAwait(false));
                answeredAt = clock.GetTimestamp();
                for (var lines = progress(report); printed < lines.Count; printed++)
                    print(lines[printed]);
                if (isOver(report))
                    return report;
            }
            catch (OperatorException) when (clock.GetElapsedTime(answeredAt) < SilenceTimeout)
            {
                // The drill itself may have caused this.
            }

            await Task.Delay(PollInterval, clock, stop).ConfigureAwait(false);
        }
    }
}
