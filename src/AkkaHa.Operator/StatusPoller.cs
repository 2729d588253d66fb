using AkkaHa.Protocol.Operator;

namespace AkkaHa.Operator;

/// <summary>Polls the cluster status until it meets a condition.</summary>
internal sealed class StatusPoller(OperatorClient client, NodeEndpoint node, TimeSpan timeout, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The first status from an active CRM that meets the condition. Failed requests are retried.</summary>
    /// <exception cref="OperatorException">The timeout expired.</exception>
    public async Task<StatusReply> Until(Func<StatusReply, bool> wanted, string what, CancellationToken stop)
    {
        var started = time.GetTimestamp();
        var lastProblem = "";
        while (time.GetElapsedTime(started) < timeout)
        {
            try
            {
                var status = await client.Ask(node, StatusRequest.Instance, AskTimeout).ConfigureAwait(false);
                lastProblem = status.WaitsFor;
                if (!status.IsStale && wanted(status))
                    return status;
            }
            catch (OperatorException e)
            {
                lastProblem = e.Message;
            }

            await Task.Delay(PollInterval, time, stop).ConfigureAwait(false);
        }

        throw new OperatorException(FormattableString.Invariant(
            $"Timed out after {timeout.TotalSeconds:0} s waiting for {what}. {lastProblem}"));
    }
}
