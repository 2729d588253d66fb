using Akka.Actor;
using Akka.Cluster;
using AkkaHa.Cluster;
using AkkaHa.Cluster.Leases;
using AkkaHa.Devices.SelfFence;
using AkkaCluster = Akka.Cluster.Cluster;

namespace AkkaHa.Node;

/// <summary>Gets a lease that lasts until another daemon has taken over the guests of one that is being stopped.</summary>
internal static class RestartLeases
{
    /// <summary>How long a daemon that is being stopped waits for it.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Has the node admitted with a longer lease, and asks for it.</summary>
    /// <param name="system">The node's actors.</param>
    /// <param name="guard">Its lease guard.</param>
    /// <param name="ttl">How long the lease is to last.</param>
    /// <param name="listing">How long the hypervisor takes to list the guests. The voters are asked only after that, and a guest's command that hangs is no missing majority.</param>
    /// <returns>Whether it is held; false if no majority of the voters grants it in time, and the guests live by the lease that there is.</returns>
    public static async Task<bool> TryAsync(ActorSystem system, ILeaseGuard guard, TimeSpan ttl, TimeSpan listing = default)
    {
        if (system.WhenTerminated.IsCompleted || AkkaCluster.Get(system).SelfMember.Status != MemberStatus.Up || await guard.PrepareRestartAsync(ttl).ConfigureAwait(true) is not null)
            return false;
        // Terms are told by the first report of a session, so the LRM opens another one.
        system.ActorSelection($"/user/{ActorNames.Lrm}/{NodeActors.LrmManager}").Tell(PoisonPill.Instance);
        try
        {
            await system.ActorSelection($"/user/{ActorNames.Lease}").Ask<RestartLease>(new RestartLeaseRequest(guard.Terms), Timeout + listing).ConfigureAwait(true);
            return true;
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }
}
