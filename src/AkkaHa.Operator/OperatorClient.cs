using System.Runtime.CompilerServices;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Operator;

/// <summary>Asks the gateways of nodes.</summary>
internal sealed class OperatorClient : IAsyncDisposable
{
    private static readonly string Me = $"{Environment.UserName}@{Environment.MachineName}";
    private static readonly TimeSpan ConfigTimeout = TimeSpan.FromMinutes(1);

    private readonly IGatewayConnection _connection;

    private OperatorClient(IGatewayConnection connection) => _connection = connection;

    /// <summary>Starts a client: over the API's socket where the node's daemon listens there, else as an actor system of its own.</summary>
    /// <param name="node">A node that it will speak to: tells by which of this host's addresses it can be answered.</param>
    /// <exception cref="DotNetNeededException">Only the .NET part of AkkaHa can reach the node, and this is not it.</exception>
    public static OperatorClient Start(NodeEndpoint node)
    {
        var problem = "";
        if (node.Socket is { } socket && SocketConnection.TryOpen(socket, out problem) is { } local)
            return new OperatorClient(local);
        if (node.Host.Length == 0)
            throw new OperatorException($"Cannot connect to {node}: {problem}");
        // False in the native program, which is compiled without what follows.
        return RuntimeFeature.IsDynamicCodeSupported ? new OperatorClient(new RemotingConnection(node)) : throw new DotNetNeededException();
    }

    public Task<ClusterStatus> Status(NodeEndpoint node, TimeSpan timeout) => AskOrRefused<ClusterStatus>(node, StatusRequest.Instance, timeout);

    /// <summary>What one node has recorded.</summary>
    public Task<EventsReply> Events(NodeEndpoint node, long since, TimeSpan timeout) => Ask<EventsReply>(node, new EventsRequest(since, 10_000), timeout);

    /// <summary>What the whole cluster has recorded from a time on.</summary>
    public Task<EventsReply> History(NodeEndpoint node, DateTimeOffset from, TimeSpan timeout) => Ask<EventsReply>(node, new HistoryRequest(from, 10_000), timeout);

    public Task<FenceTestReport> FenceTest(NodeEndpoint node, FenceTestRequest request, TimeSpan timeout) => Ask<FenceTestReport>(node, request, timeout);

    public Task<StorageStatusReport> Storages(NodeEndpoint node, TimeSpan timeout) => Ask<StorageStatusReport>(node, StorageStatusRequest.Instance, timeout);

    /// <summary>Gives a command; returns when it is committed.</summary>
    /// <exception cref="OperatorException">It was refused, or nobody answered.</exception>
    public Task<CommandAccepted> Submit(NodeEndpoint node, LogCommand command, TimeSpan timeout) => Order(
        node, new Submit(command) { By = Me }, timeout);

    /// <summary>Adds a guest that runs already, with the node where it does; returns when that is committed.</summary>
    /// <exception cref="OperatorException">It was refused, or nobody answered.</exception>
    public Task<CommandAccepted> TakeOver(NodeEndpoint node, AddResource command, TimeSpan timeout) =>
        Order(node, new Submit(command) { By = Me, TakesOver = true }, timeout);

    /// <summary>The guests that run and that HA does not care for.</summary>
    public Task<FoundGuestsReport> FoundGuests(NodeEndpoint node, TimeSpan timeout) => Ask<FoundGuestsReport>(node, FoundGuestsRequest.Instance, timeout);

    /// <summary>Asks every node whether it could start these guests.</summary>
    public Task<ReadinessReport> Readiness(NodeEndpoint node, IEnumerable<ResourceDefinition> guests) =>
        AskOrRefused<ReadinessReport>(node, new ReadinessRequest([.. guests]), FoundGuestsRequest.ClientTimeout);

    /// <summary>Says that a lost node has no power; returns when that is committed as a proof.</summary>
    /// <exception cref="OperatorException">The word was not taken, or nobody answered.</exception>
    public Task<CommandAccepted> ConfirmOff(NodeEndpoint endpoint, NodeName node, BootId boot, bool isForced, TimeSpan timeout) =>
        Order(endpoint, new ConfirmOff(node, boot) { By = Me, IsForced = isForced }, timeout);

    public Task<ConfigText> ShowConfig(NodeEndpoint node) =>
        AskOrRefused<ConfigText>(node, new ShowConfig(), ConfigTimeout);

    public Task<ConfigReport> ChangeConfig(NodeEndpoint node, ChangeConfig change) =>
        AskOrRefused<ConfigReport>(node, change with { By = Me }, ConfigTimeout);

    public Task<ConfigReport> ReloadConfig(NodeEndpoint node) =>
        AskOrRefused<ConfigReport>(node, new ReloadConfig(), ConfigTimeout);

    public Task<CommandAccepted> AddNode(NodeEndpoint node, NodeName added) =>
        Order(node, new ChangeNode(added, Removes: false) { By = Me }, ConfigTimeout);

    /// <summary>Takes the next step of a removal.</summary>
    public Task<NodeChangeProgress> RemoveNode(NodeEndpoint node, NodeName removed) =>
        AskOrRefused<NodeChangeProgress>(node, new ChangeNode(removed, Removes: true) { By = Me }, ConfigTimeout);

    /// <summary>How votes, replicas and the resolver stand.</summary>
    public Task<QuorumStatus> Quorum(NodeEndpoint node, TimeSpan timeout) => Ask<QuorumStatus>(node, QuorumRequest.Instance, timeout);

    /// <summary>Gives an order that concerns votes; returns when it is committed.</summary>
    /// <exception cref="OperatorException">It was refused, or nobody answered.</exception>
    public Task<CommandAccepted> Change(NodeEndpoint node, IQuorumRequest request, TimeSpan timeout) => Order(node, request, timeout);

    private Task<CommandAccepted> Order(NodeEndpoint node, object message, TimeSpan timeout) => AskOrRefused<CommandAccepted>(node, message, timeout);

    /// <summary>The committed record of a resource, or of all, with the groups and rules.</summary>
    /// <exception cref="OperatorException">There is no such resource, or nobody answered.</exception>
    public async Task<ResourceReply> Resources(NodeEndpoint node, ResourceId? id, TimeSpan timeout)
    {
        var reply = await AskOrRefused<ResourceReply>(node, new ResourceQuery(id), timeout).ConfigureAwait(false);
        // On standard error: programs read what follows.
        if (reply.IsStale)
        {
            await Console.Error.WriteLineAsync(
                $"stale: {node} has no quorum; this is its last known state. "
                + "Run 'akkaha status' to see what runs there now").ConfigureAwait(false);
        }
        return reply;
    }

    /// <summary>Why a resource runs where it does.</summary>
    /// <exception cref="OperatorException">There is no such resource, or nobody answered.</exception>
    public Task<ExplainReply> Explain(NodeEndpoint node, ResourceId id, TimeSpan timeout) =>
        AskOrRefused<ExplainReply>(node, new ExplainRequest(id), timeout);

    /// <summary>The drills that the cluster remembers.</summary>
    /// <exception cref="OperatorException">Nobody answered.</exception>
    public Task<DrillReply> Drills(NodeEndpoint node, TimeSpan timeout) => AskOrRefused<DrillReply>(node, DrillQuery.Instance, timeout);

    public Task<RebalanceReply> Rebalance(NodeEndpoint node, bool applies, TimeSpan timeout) =>
        AskOrRefused<RebalanceReply>(node, new RebalanceRequest(applies, Me), timeout);

    public Task<RollingReply> Rolling(NodeEndpoint node, TimeSpan timeout) =>
        AskOrRefused<RollingReply>(node, new RollingQuery(), timeout);

    /// <summary>What would become of the resources if nodes failed.</summary>
    /// <exception cref="OperatorException">There is no such node, or nobody answered.</exception>
    public Task<PlanReply> Plan(NodeEndpoint node, IEnumerable<NodeName> fail, TimeSpan timeout) =>
        AskOrRefused<PlanReply>(node, new PlanRequest([.. fail]), timeout);

    private async Task<T> AskOrRefused<T>(NodeEndpoint node, object question, TimeSpan timeout)
    {
        var answer = await Ask<object>(node, question, timeout).ConfigureAwait(false);
        return answer switch
        {
            T expected => expected,
            CommandRefused refused => throw new OperatorException(refused.Reason) { IsInputWrong = refused.IsInputWrong },
            _ => throw new OperatorException(
                $"{node} sent {answer.GetType().Name}, which this version does not support"),
        };
    }

    public ValueTask DisposeAsync() => _connection.DisposeAsync();

    private async Task<T> Ask<T>(NodeEndpoint node, object message, TimeSpan timeout) =>
        await _connection.Ask(node, message, timeout).ConfigureAwait(false) is T answer
            ? answer
            : throw new OperatorException($"{node} sent a response that this version does not support");
}
