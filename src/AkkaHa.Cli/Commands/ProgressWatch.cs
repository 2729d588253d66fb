using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary>Prints the progress of an operation that the cluster runs, across reboots and changes of CRM.</summary>
internal static class ProgressWatch
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LongestSilence = TimeSpan.FromMinutes(30);

    /// <summary>Polls until <paramref name="describe"/> returns null, and returns that reply.</summary>
    public static async Task<T> Follow<T>(
        Func<Task<T>> poll, Func<T, string?> describe, TextWriter output, CancellationToken stop)
    {
        var time = SystemClock.Instance;
        var (shown, answeredAt) = ("", time.GetTimestamp());
        while (true)
        {
            string line;
            try
            {
                var reply = await poll().ConfigureAwait(false);
                if (describe(reply) is not { } progress)
                    return reply;
                (line, answeredAt) = (progress, time.GetTimestamp());
            }
            catch (OperatorException) when (time.GetElapsedTime(answeredAt) < LongestSilence)
            {
                line = "Waiting for the cluster to answer.";
            }

            if (line != shown)
                output.WriteLine(shown = line);
            await Task.Delay(Interval, time, stop).ConfigureAwait(false);
        }
    }
}
