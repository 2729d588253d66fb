using Akka.Actor;
using Akka.Cluster;
using AkkaHa.Cluster;
using AkkaHa.Cluster.Leases;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaCluster = Akka.Cluster.Cluster;

namespace AkkaHa.Node;

/// <summary>Obtains a lease that keeps a stopping daemon's guests running until the next daemon starts.</summary>
internal static class RestartLeases
{
    /// <summary>How long a stopping daemon waits for the lease.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Readmits the node with the longer lease terms, and requests the lease.</summary>
    /// <remarks>
    /// <paramref name="listing"/>, the time that the hypervisor needs to list its guests, extends the timeout. The
    /// voters are asked only after that, and a hung guest command must not look like a missing majority.
    /// </remarks>
    /// <returns>False if no majority grants it in time. The guests then run on the existing lease.</returns>
    public static async Task<bool> TryAsync(ActorSystem system, ILeaseGuard guard, TimeSpan ttl, TimeSpan listing = default)
    {
        var isMember = !system.WhenTerminated.IsCompleted
            && AkkaCluster.Get(system).SelfMember.Status == MemberStatus.Up;
        if (!isMember || await guard.PrepareRestartAsync(ttl).ConfigureAwait(true) is not null)
            return false;
        // Only a session's first report carries the terms, so restart the LRM to open a new session.
        system.ActorSelection($"/user/{ActorNames.Lrm}/{NodeActors.LrmManager}").Tell(PoisonPill.Instance);
        try
        {
            await system.ActorSelection($"/user/{ActorNames.Lease}")
                .Ask<RestartLease>(new RestartLeaseRequest(guard.Terms), Timeout + listing).ConfigureAwait(true);
            return true;
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }
}
