using Akka.Actor;
using AkkaHa.Cluster;
using AkkaHa.Cluster.Quorum;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;

namespace AkkaHa.Node;

/// <summary>Has the cluster disarm the boots that this daemon's stop would otherwise cost their guests.</summary>
internal static class OrderlyStop
{
    /// <summary>The longest delay of the stop.</summary>
    public static readonly TimeSpan Limit = StopAnnouncement.Limit + TimeSpan.FromSeconds(1);

    /// <param name="system">The daemon's actor system.</param>
    /// <param name="boot">Its own boot; null for an arbiter, and after a clean leave.</param>
    public static async Task<StopAnswer> TryAsync(ActorSystem system, Boot? boot)
    {
        if (system.WhenTerminated.IsCompleted)
            return new("it has no quorum");
        // Resumes on the caller's context, because a simulation has only one thread.
        var answer = system.ActorSelection($"/user/{ActorNames.Departure}")
            .Ask<StopAnswer>(new StopRequest(boot), Limit);
        await Task.WhenAny(answer, system.WhenTerminated).ConfigureAwait(true);
        return answer.IsCompletedSuccessfully ? await answer.ConfigureAwait(true) : new("it has lost quorum");
    }
}
