using Akka.Actor;
using Akka.Cluster;
using AkkaHa.Cluster;
using AkkaHa.Cluster.Lrm;
using AkkaCluster = Akka.Cluster.Cluster;

namespace AkkaHa.Node;

/// <summary>Announces that the daemon is stopping with no guest running, so that the node is not fenced.</summary>
internal static class CleanLeave
{
    // With the exec and ocf drivers, the LRM first runs a status command for each HA guest.
    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(15);

    /// <summary>Asks the LRM to leave. That fails if guests run here, outside a cluster, or on a timeout.</summary>
    public static async Task<LeaveReply> TryAsync(ActorSystem system)
    {
        if (system.WhenTerminated.IsCompleted || AkkaCluster.Get(system).SelfMember.Status != MemberStatus.Up)
            return new LeaveReply(false);
        try
        {
            // Resumes on the caller's context, because a simulation has only one thread.
            return await system.ActorSelection($"/user/{ActorNames.Lrm}")
                .Ask<LeaveReply>(LeaveRequest.Instance, LeaveTimeout).ConfigureAwait(true);
        }
        catch (AskTimeoutException)
        {
            return new LeaveReply(false, "its LRM does not answer.");
        }
    }
}
