using AkkaHa.Client;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary>Follows a drill to its end, and tells what happens on the way.</summary>
/// <param name="client">Speaks to the node.</param>
/// <param name="endpoint">The node that is asked.</param>
/// <param name="tell">Takes a line.</param>
internal sealed class DrillWatch(OperatorClient client, NodeEndpoint endpoint, Action<string> tell)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    // The node that is asked may be the one that is broken.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    /// <summary>The report of the drill once it is over.</summary>
    /// <exception cref="OperatorException">Nobody has answered for a long time.</exception>
    public async Task<DrillReport> UntilOver(long id, CancellationToken stop)
    {
        var clock = SystemClock.Instance;
        var heardAt = clock.GetTimestamp();
        var told = 0;
        while (true)
        {
            try
            {
                var report = Drills.Shown((await client.Ask(endpoint, DrillQuery.Instance).ConfigureAwait(false)).Drills).First(r => r.Id == id);
                heardAt = clock.GetTimestamp();
                foreach (var moment in report.Timeline.Skip(told))
                    tell(FormattableString.Invariant($"{moment.At,8:0.0} s  {moment.Text}"));
                told = report.Timeline.Count;
                if (report.Result != "OPEN")
                    return report;
            }
            catch (OperatorException) when (clock.GetElapsedTime(heardAt) < Patience)
            {
                // That may be the drill itself.
            }

            await Task.Delay(Pause, clock, stop).ConfigureAwait(false);
        }
    }
}
