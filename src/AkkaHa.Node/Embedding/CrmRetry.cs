using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Embedding;

/// <summary>
/// Repeats a request while the CRM lacks its authority. On an overloaded host that can last for seconds, and a script
/// that adds many guests must not fail because of it. Such a refusal has changed nothing.
/// </summary>
internal static class CrmRetry
{
    private const int Retries = 20;
    private static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(500);

    public static async Task<object> SendAsync(Func<Task<object>> send, TimeProvider time, CancellationToken stop)
    {
        var answer = await send().ConfigureAwait(false);
        for (var retry = 0; retry < Retries && answer is CommandRefused { IsCrmInactive: true }; retry++)
        {
            await Task.Delay(_pause, time, stop).ConfigureAwait(false);
            answer = await send().ConfigureAwait(false);
        }

        return answer;
    }
}
