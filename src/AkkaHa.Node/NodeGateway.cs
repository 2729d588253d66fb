using Akka.Actor;
using AkkaHa.Cluster;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Diagnostics;
using AkkaHa.Protocol.Operator;
using AkkaCluster = Akka.Cluster.Cluster;

namespace AkkaHa.Node;

/// <summary>The in-process entry point to a node. It stays valid when the actor system is replaced.</summary>
internal sealed class NodeGateway
{
    private readonly Lock _lock = new();
    private TaskCompletionSource<ActorSystem> _system = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource<ActorSystem> _next = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The settings since the last reload; null before the first.</summary>
    internal Settings.NodeSettings? Reloaded { get; set; }

    /// <summary>Set before the gateway opens; null without TLS.</summary>
    internal AccessList? Access { get; set; }

    internal RecentLog RecentLog { get; } = new();

    private Task<ActorSystem> Current
    {
        get
        {
            lock (_lock)
                return _system.Task;
        }
    }

    /// <summary>Sends an operator request, first waiting for an actor system if there is none.</summary>
    /// <param name="message">The request.</param>
    /// <param name="timeout">How long to wait for the reply.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the command.</param>
    /// <exception cref="TimeoutException">There was no answer in time.</exception>
    public async Task<object> AskAsync(object message, TimeSpan timeout, CancellationToken cancellationToken)
    {
        Task<ActorSystem> current, next;
        lock (_lock)
            (current, next) = (_system.Task, _next.Task);
        var system = await current.WaitAsync(timeout, cancellationToken).ConfigureAwait(false);
        var reply = system.ActorSelection($"/user/{ActorNames.Gateway}")
            .Ask<object>(message, timeout, cancellationToken);
        // A system drops requests while it terminates, as after a loss of quorum. Only a query is safe to repeat.
        var isQuery = message is IOperatorRequest { Needs: Protocol.Operator.Access.View };
        if (isQuery && await Task.WhenAny(reply, next).ConfigureAwait(false) == next)
            return await AskAsync(message, timeout, cancellationToken).ConfigureAwait(false);
        try
        {
            return await reply.ConfigureAwait(false);
        }
        catch (AskTimeoutException e)
        {
            throw new TimeoutException(e.Message, e);
        }
    }

    /// <summary>Records an event. It is dropped if the node currently has no actor system.</summary>
    public void Record(RecordEvent happened)
    {
        if (Current is { IsCompletedSuccessfully: true } open)
            open.Result.ActorSelection($"/user/{ActorNames.Events}").Tell(happened, ActorRefs.NoSender);
    }

    /// <summary>Waits until the node's actors have started.</summary>
    public Task OpenAsync(CancellationToken cancellationToken) => Current.WaitAsync(cancellationToken);

    /// <summary>Whether a member of the cluster runs a version below this level.</summary>
    internal bool HasMemberBelow(FeatureLevel level) =>
        Current is { IsCompletedSuccessfully: true } open
        && AkkaCluster.Get(open.Result).State.Members.Any(member => LevelRoles.Read(member.Roles) < level);

    internal void Publish(object message)
    {
        if (Current is { IsCompletedSuccessfully: true } open)
            open.Result.EventStream.Publish(message);
    }

    internal void Open(ActorSystem system)
    {
        lock (_lock)
            _system.TrySetResult(system);
    }

    internal void Close()
    {
        lock (_lock)
            (_system, _next) = (_next, new(TaskCreationOptions.RunContinuationsAsynchronously));
    }
}
