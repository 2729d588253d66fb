using System.Net;
using AkkaHa.Client;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Embedding;

/// <summary>Sends operator messages to a node and reports every failure as an <see cref="AkkaHaException"/>.</summary>
/// <param name="ask">Delivers a message for one caller; throws <see cref="TimeoutException"/>.</param>
/// <param name="time">The clock.</param>
internal sealed class NodeRequests(Func<object, TimeSpan, CancellationToken, Task<object>> ask, TimeProvider time)
{
    /// <summary>Requests of the program that embeds the node. The event log records its commands by name.</summary>
    public static NodeRequests InProcess(NodeGateway gateway, string caller, TimeProvider time) => new(
        (message, timeout, stop) =>
            gateway.AskAsync((message as IAttributedRequest)?.AttributedTo(caller) ?? message, timeout, stop),
        time);

    /// <summary>Returns the node's reply unchanged, even if it is a refusal.</summary>
    public async Task<object> SendAsync(object message, TimeSpan timeout, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        try
        {
            return await ask(message, timeout, stop).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            throw new AkkaHaException(
                HttpStatusCode.GatewayTimeout,
                FormattableString.Invariant($"the node did not answer within {timeout.TotalSeconds:0.#} s; ")
                + "the command may still be executed, so check the status before retrying");
        }
    }

    /// <summary>Builds a message from the caller's input, sends it, and converts the reply.</summary>
    public async Task<TResult> AskAsync<TReply, TResult>(
        Func<IOperatorRequest<TReply>> build, Func<TReply, TResult> convert, CancellationToken stop)
    {
        IOperatorRequest message;
        try
        {
            message = build();
        }
        catch (FormatException e)
        {
            throw new AkkaHaException(HttpStatusCode.BadRequest, e.Message);
        }

        // A query is not repeated, so that the page and the metrics show an outage without delay.
        Task<object> Send() => SendAsync(message, message.Timeout, stop);
        var answer = message.Needs == Access.View ? Send() : CrmRetry.SendAsync(Send, time, stop);
        return await answer.ConfigureAwait(false) switch
        {
            TReply reply => convert(reply),
            CommandRefused refused => throw new AkkaHaException(
                refused.IsInputWrong ? HttpStatusCode.BadRequest : HttpStatusCode.Conflict, refused.Reason),
            var other => throw new InvalidOperationException(
                $"the gateway answered {message.GetType().Name} with {other.GetType().Name}"),
        };
    }
}
