using AkkaHa.Client;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Drills;

/// <summary>Polls a drill until it ends, and prints its timeline.</summary>
internal sealed class DrillWatch(OperatorClient client, NodeEndpoint endpoint, Action<string> print)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    // The polled node may be the drill's target.
    private static readonly TimeSpan SilenceTimeout = TimeSpan.FromMinutes(10);

    /// <summary>Waits for the drill to end, and returns its report.</summary>
    /// <exception cref="OperatorException">The node has not answered for too long.</exception>
    public async Task<DrillReport> WaitForReport(long id, CancellationToken stop)
    {
        var clock = SystemClock.Instance;
        var answeredAt = clock.GetTimestamp();
        var printed = 0;
        while (true)
        {
            try
            {
                var reply = await client.Ask(endpoint, DrillQuery.Instance).ConfigureAwait(false);
                var report = DrillAnswers.ToApi(reply.Drills).First(r => r.Id == id);
                answeredAt = clock.GetTimestamp();
                foreach (var moment in report.Timeline.Skip(printed))
                    print(FormattableString.Invariant($"{moment.At,8:0.0} s  {moment.Text}"));
                printed = report.Timeline.Count;
                if (report.Result != "OPEN")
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
