using AkkaHa.Api.SignIn;
using AkkaHa.Client;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Log;
using AkkaHa.Node.Diagnostics;
using AkkaHa.Node.Embedding;
using AkkaHa.Protocol.Operator;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace AkkaHa.Api;

/// <summary>Asks the node's gateway for who makes a request, as far as they may.</summary>
/// <param name="ask">Hands a message over, and waits so long for the answer; throws <see cref="TimeoutException"/>.</param>
/// <param name="record">Has the node record an event.</param>
internal sealed class Gateway(Func<object, TimeSpan, CancellationToken, Task<object>> ask, Action<RecordEvent> record)
{
    public ILogger Log { get; init; } = NodeLog.StandardError;

    /// <summary>Sends messages with the identity and permissions of a request's caller.</summary>
    public NodeRequests For(HttpContext http) => new((message, timeout, _) => Deliver(http, message, timeout));

    /// <summary>What the gateway answers, whatever it is.</summary>
    public Task<object> Ask(HttpContext http, object message, TimeSpan timeout) =>
        For(http).SendAsync(message, timeout, http.RequestAborted);

    /// <summary>What is asked for.</summary>
    public Task<T> Ask<T>(HttpContext http, IOperatorRequest<T> request) =>
        For(http).AskAsync(() => request, reply => reply, http.RequestAborted);

    /// <summary>Gives an order; returns when it is committed.</summary>
    public async Task<Committed> Order(HttpContext http, IOperatorRequest<CommandAccepted> order) =>
        new((await Ask(http, order).ConfigureAwait(false)).Index);

    /// <inheritdoc cref="Order" />
    public Task<Committed> Give(HttpContext http, LogCommand command) => Order(http, new Submit(command));

    private async Task<object> Deliver(HttpContext http, object message, TimeSpan timeout)
    {
        var needed = (message as IOperatorRequest)?.Needs switch
        {
            Access.View => Role.Viewer,
            Access.Operate => Role.Operator,
            Access.Administer => Role.Admin,
            _ => throw new RefusedException(
                StatusCodes.Status403Forbidden, $"{message.GetType().Name} is not an operator command"),
        };
        var caller = await http.RequireAsync(needed).ConfigureAwait(false);
        var answer = await ask(Signed(message, caller), timeout, http.RequestAborted).ConfigureAwait(false);
        // Orders about votes carry no name.
        if (answer is CommandAccepted && VoteText(message) is var (subject, text))
            record(new RecordEvent(EventKinds.OperatorCommand, subject, text) { By = caller.Name });
        return caller.Role == Role.Admin ? answer : Redaction.WithoutSecrets(answer);
    }

    private static object Signed(object message, Caller caller) =>
        message is IAttributedRequest request ? request.AttributedTo(By(request.By, caller)) : message;

    private static (string Subject, string Text)? VoteText(object message) => message switch
    {
        InitCluster => ("cluster", "the cluster is initialized without waiting for all voters"),
        ChangeVoter { Change: VoterChange.Add, Node: var node } => (node.Value, $"{node} gets a vote"),
        ChangeVoter { Change: VoterChange.Remove, Node: var node } => (node.Value, $"{node} loses its vote"),
        ChangeVoter { Node: var node } => (node.Value, $"the vote of {node} moves to its current replica"),
        ForceExpected forced => ("cluster", FormattableString.Invariant($"{forced.Votes} votes are expected, without {string.Join(", ", forced.Dead)}")),
        _ => null,
    };

    private static string By(string claimed, Caller caller) => caller.SpeaksForOthers && claimed.Length > 0 ? claimed : caller.Name;
}
