using AkkaHa.Api.SignIn;
using AkkaHa.Client;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Log;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Diagnostics;
using AkkaHa.Node.Drills;
using AkkaHa.Node.Embedding;
using AkkaHa.Protocol.Operator;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace AkkaHa.Api;

/// <summary>Sends requests to the node's gateway on behalf of a caller, if the caller's role allows them.</summary>
/// <param name="ask">Sends a message and awaits the reply; throws <see cref="TimeoutException"/>.</param>
/// <param name="record">Records an event on the node.</param>
/// <param name="time">The clock.</param>
internal sealed class Gateway(
    Func<object, TimeSpan, CancellationToken, Task<object>> ask, Action<RecordEvent> record, TimeProvider time)
{
    public ILogger Log { get; init; } = NodeLog.StandardError;

    /// <summary>The node's revocations and tokens; null if it has none.</summary>
    public AccessList? AccessList { get; init; }

    /// <summary>Null if the node cannot create guests.</summary>
    public CanaryStarter? Canaries { get; init; }

    /// <summary>Sends messages with the identity and permissions of a request's caller.</summary>
    public NodeRequests For(HttpContext http) => new((message, timeout, _) => Deliver(http, message, timeout), time);

    /// <summary>Returns the gateway's reply unchanged, even a refusal.</summary>
    public Task<object> Ask(HttpContext http, object message, TimeSpan timeout) =>
        For(http).SendAsync(message, timeout, http.RequestAborted);

    public Task<T> Ask<T>(HttpContext http, IOperatorRequest<T> request) =>
        For(http).AskAsync(() => request, reply => reply, http.RequestAborted);

    /// <summary>Sends a command and returns once it is committed.</summary>
    public async Task<Committed> Commit(HttpContext http, IOperatorRequest<CommandAccepted> command) =>
        new((await Ask(http, command).ConfigureAwait(false)).Index);

    /// <inheritdoc cref="Commit" />
    public Task<Committed> SubmitCommand(HttpContext http, LogCommand command) => Commit(http, new Submit(command));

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
        var isReadOnly = Revocable.CheckAgain(http, needed);
        var answer = await ask(WithAuthor(message, caller), timeout, http.RequestAborted).ConfigureAwait(false);
        // Commands about votes have no author field, so their author is recorded here.
        if (answer is CommandAccepted && VoteText(message) is var (subject, text))
            record(new RecordEvent(EventKinds.OperatorCommand, subject, text) { By = caller.Name });
        return caller.Role == Role.Admin && !isReadOnly ? answer : Redaction.WithoutSecrets(answer);
    }

    private static object WithAuthor(object message, Caller caller) =>
        message is IAttributedRequest request ? request.AttributedTo(AuthorOf(request.By, caller)) : message;

    private static (string Subject, string Text)? VoteText(object message) => message switch
    {
        InitCluster => ("cluster", "the cluster is initialized without waiting for all voters"),
        ChangeVoter { Change: VoterChange.Add, Node: var node } => (node.Value, $"{node} gets a vote"),
        ChangeVoter { Change: VoterChange.Remove, Node: var node } => (node.Value, $"{node} loses its vote"),
        ChangeVoter { Node: var node } => (node.Value, $"the vote of {node} moves to its current replica"),
        ForceExpected forced => ("cluster", FormattableString.Invariant(
            $"{forced.Votes} votes are expected, without {string.Join(", ", forced.Dead)}")),
        _ => null,
    };

    private static string AuthorOf(string claimed, Caller caller) => caller.MayActForOthers && claimed.Length > 0 ? claimed : caller.Name;
}
