using System.Runtime.CompilerServices;
using AkkaHa.Core.Model;
using AkkaHa.Node.Embedding;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Operator;

/// <summary>Sends requests to the gateways of nodes.</summary>
internal sealed class OperatorClient : IAsyncDisposable
{
    private static readonly string Me = $"{Environment.UserName}@{Environment.MachineName}";

    private readonly IGatewayConnection _connection;

    internal OperatorClient(IGatewayConnection connection) => _connection = connection;

    /// <summary>Connects over the API socket if the daemon listens on it. Otherwise starts an actor system.</summary>
    /// <param name="node">A node to connect to. The route to it selects the local address for replies.</param>
    /// <exception cref="DotNetNeededException">An actor system is needed, and this is the native program.</exception>
    public static OperatorClient Start(NodeEndpoint node)
    {
        var problem = "";
        if (node.Socket is { } socket && SocketConnection.TryOpen(socket, out problem) is { } local)
            return new OperatorClient(local);
        if (node.Host.Length == 0)
            throw new OperatorException($"Cannot connect to {node}: {problem}");
        // False in the native program, whose compiler then trims away RemotingConnection.
        return RuntimeFeature.IsDynamicCodeSupported
            ? new OperatorClient(new RemotingConnection(node))
            : throw new DotNetNeededException();
    }

    /// <summary>Sends a request in the name of this process's user.</summary>
    /// <exception cref="OperatorException">It was refused, or the node did not respond.</exception>
    public async Task<T> Ask<T>(NodeEndpoint node, IOperatorRequest<T> request, TimeSpan? timeout = null)
    {
        var answer = await CrmRetry
            .SendAsync(() => Send(node, request, timeout), SystemClock.Instance, CancellationToken.None)
            .ConfigureAwait(false);
        return answer switch
        {
            T expected => expected,
            CommandRefused refused => throw new OperatorException(refused.Reason) { IsInputWrong = refused.IsInputWrong },
            _ => throw new OperatorException(
                $"{node} sent {answer.GetType().Name}, which this version does not support"),
        };
    }

    /// <summary>Like <see cref="Ask"/>, but returns the reply unchanged, even a refusal.</summary>
    public Task<object> Send(NodeEndpoint node, IOperatorRequest request, TimeSpan? timeout = null) =>
        _connection.Ask(node, (request as IAttributedRequest)?.AttributedTo(Me) ?? request, timeout ?? request.Timeout);

    /// <summary>The committed record of a resource, or of all, with the groups and rules.</summary>
    /// <exception cref="OperatorException">There is no such resource, or the node did not respond.</exception>
    public async Task<ResourceReply> Resources(NodeEndpoint node, ResourceId? id, TimeSpan? timeout = null)
    {
        var reply = await Ask(node, new ResourceQuery(id), timeout).ConfigureAwait(false);
        // On standard error, because programs parse standard output.
        if (reply.IsStale)
        {
            await Console.Error.WriteLineAsync(
                $"stale: {node} has no quorum; this is its last known state. "
                + "Run 'akkaha status' to see what runs there now").ConfigureAwait(false);
        }
        return reply;
    }

    public ValueTask DisposeAsync() => _connection.DisposeAsync();
}
