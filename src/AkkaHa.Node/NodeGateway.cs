using Akka.Actor;
using AkkaHa.Cluster;
using AkkaHa.Cluster.Events;

namespace AkkaHa.Node;

/// <summary>The way to a node for what lives in its process: the same before, between and after its actor systems.</summary>
public sealed class NodeGateway
{
    private readonly Lock _lock = new();
    private TaskCompletionSource<ActorSystem> _system = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The settings since the last reload; null before the first.</summary>
    internal Settings.NodeSettings? Reloaded { get; set; }

    private Task<ActorSystem> Current
    {
        get
        {
            lock (_lock)
                return _system.Task;
        }
    }

    /// <summary>Asks the node as operators do. One that has no actor system now is waited for.</summary>
    /// <param name="message">A message that operators send.</param>
    /// <param name="timeout">How long the answer is waited for.</param>
    /// <param name="cancellationToken">Ends the waiting; what was ordered goes on.</param>
    /// <exception cref="TimeoutException">There was no answer in time.</exception>
    public async Task<object> AskAsync(object message, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var system = await Current.WaitAsync(timeout, cancellationToken).ConfigureAwait(false);
        try
        {
            return await system.ActorSelection($"/user/{ActorNames.Gateway}").Ask<object>(message, timeout, cancellationToken).ConfigureAwait(false);
        }
        catch (AskTimeoutException e)
        {
            throw new TimeoutException(e.Message, e);
        }
    }

    /// <summary>Has the node record an event. One that has no actor system now has nobody to record it.</summary>
    public void Record(RecordEvent happened)
    {
        if (Current is { IsCompletedSuccessfully: true } open)
            open.Result.ActorSelection($"/user/{ActorNames.Events}").Tell(happened, ActorRefs.NoSender);
    }

    /// <summary>Waits until the node has begun.</summary>
    public Task OpenAsync(CancellationToken cancellationToken) => Current.WaitAsync(cancellationToken);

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
            _system = new TaskCompletionSource<ActorSystem>(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
