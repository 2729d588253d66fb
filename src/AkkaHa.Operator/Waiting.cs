using AkkaHa.Protocol.Operator;

namespace AkkaHa.Operator;

/// <summary>Polls the cluster status until it meets a condition.</summary>
internal sealed class Waiting(OperatorClient client, NodeEndpoint node, TimeSpan patience, TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The first status from an active CRM that meets the condition. Failed requests are retried.</summary>
    /// <exception cref="OperatorException">The timeout expired.</exception>
    public async Task<ClusterStatus> Until(Func<ClusterStatus, bool> wanted, string what, CancellationToken stop)
    {
        var started = time.GetTimestamp();
        var trouble = "";
        while (time.GetElapsedTime(started) < patience)
        {
            try
            {
                var status = await client.Ask(node, StatusRequest.Instance, AskTimeout).ConfigureAwait(false);
                trouble = status.WaitsFor;
                if (!status.IsStale && wanted(status))
                    return status;
            }
            catch (OperatorException e)
            {
                trouble = e.Message;
            }

            await Task.Delay(Pause, time, stop).ConfigureAwait(false);
        }

        throw new OperatorException(FormattableString.Invariant(
            $"Timed out after {patience.TotalSeconds:0} s waiting for {what}. {trouble}"));
    }
}
