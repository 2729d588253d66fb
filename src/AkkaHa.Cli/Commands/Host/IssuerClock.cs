using AkkaHa.Core.Decisions;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Host;

/// <summary>
/// Compares this host's clock with those of the nodes before a command issues a certificate. Without an answer the
/// command goes on, since a new certificate is also the way to bring back nodes that cannot connect.
/// </summary>
internal static class IssuerClock
{
    /// <param name="socket">That of this host's daemon, which need not run.</param>
    /// <exception cref="OperatorException">The clocks disagree.</exception>
    public static async Task CheckAsync(string? socket)
    {
        if (socket is null || LocalSocket.Refusal(socket) is not null)
            return;
        var endpoint = NodeEndpoint.Of(socket);
        await using var client = OperatorClient.Start(endpoint);
        var status = await AnswerAsync(client.Send(endpoint, StatusRequest.Instance)).ConfigureAwait(false);
        var nodes = (status as StatusReply)?.Nodes.Where(node => node.IsReachable).Select(node => node.Name) ?? [];
        await CheckAsync(nodes, node => client.Send(endpoint, new PrepareRenewal(node)), SystemClock.Instance)
            .ConfigureAwait(false);
    }

    /// <inheritdoc cref="CheckAsync(string?)" />
    public static async Task CheckAsync(
        IEnumerable<NodeName> nodes, Func<NodeName, Task<object>> ask, TimeProvider time)
    {
        Dictionary<NodeName, TimeSpan?> ahead = [];
        foreach (var (node, request) in nodes.ToDictionary(node => node, node => AnswerAsync(ask(node))))
        {
            if (await request.ConfigureAwait(false) is SigningRequest answer)
                ahead[node] = answer.Clock - time.GetUtcNow();
        }

        if (ClockAgreement.Refusal(ahead, ahead.Count) is { } refusal)
            throw new OperatorException($"No certificate was issued: {refusal}");
    }

    private static async Task<object?> AnswerAsync(Task<object> request)
    {
        await ((Task)request).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return request.IsCompletedSuccessfully ? await request.ConfigureAwait(false) : null;
    }
}
