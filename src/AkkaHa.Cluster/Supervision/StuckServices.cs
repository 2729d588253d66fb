using Akka.Actor;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;

namespace AkkaHa.Cluster.Supervision;

/// <summary>Notifies the owner of an actor system when one of its services hangs.</summary>
internal static class StuckServices
{
    /// <summary>Watches the services of a node.</summary>
    /// <param name="system">The node's actors.</param>
    /// <param name="self">This node.</param>
    /// <param name="freezeTolerance">How long a node may be suspended without being treated as dead.</param>
    /// <returns>A task that completes only if a service hangs, with a sentence that names it.</returns>
    public static Task<string> Watch(ActorSystem system, NodeName self, TimeSpan freezeTolerance)
    {
        var stuck = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        Action<string> onStuck = text => stuck.TrySetResult(text);
        var limit = ServiceSilence.LimitOf(freezeTolerance);
        system.ActorOf(Props.Create(() => new ServiceWatch(self, limit, onStuck)), ActorNames.Services);
        return stuck.Task;
    }
}
