using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster;
using AkkaHa.Cluster.Quorum;
using AkkaHa.Core.Model;

namespace AkkaHa.Node;

/// <summary>Delays a stopping daemon while guests on other nodes depend on its vote.</summary>
internal static class LastVote
{
    /// <summary>The longest delay: about twice the time that a daemon needs to restart.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Waits until the daemon may exit.</summary>
    /// <param name="system">Its actor system, still a member of the cluster.</param>
    /// <param name="isLogged">Whether the log will record the stop, as a restart lease or a clean leave.</param>
    /// <param name="maxWait">The longest wait.</param>
    /// <returns>The nodes with guests that cannot renew their leases without this vote.</returns>
    public static async Task<ImmutableSortedSet<NodeName>> AwaitAsync(ActorSystem system, bool isLogged, TimeSpan maxWait)
    {
        if (system.WhenTerminated.IsCompleted)
            return [];
        try
        {
            // Resumes on the caller's context, because a simulation has only one thread.
            var answer = await system.ActorSelection($"/user/{ActorNames.Departure}")
                .Ask<MayDepart>(new DepartureRequest(isLogged, maxWait), maxWait + AnswerTimeout).ConfigureAwait(true);
            return answer.Dependents;
        }
        catch (AskTimeoutException)
        {
            return [];
        }
    }
}
