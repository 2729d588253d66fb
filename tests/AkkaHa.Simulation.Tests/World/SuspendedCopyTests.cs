using AkkaHa.Core.Model;
using AkkaHa.Simulation.Tests.Processes;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>Somebody has started a second copy by mistake, and suspended it at once. Its memory grows older than its disks.</summary>
public sealed class SuspendedCopyTests
{
    [SimulatedFact]
    public void It_is_ended_as_a_split_brain_and_the_guest_runs_on()
    {
        var cluster = new OneGuestCluster(hasBmcs: true);
        var other = cluster.World.Machine(cluster.Other);
        var copy = other.Spawn(cluster.Guest.Definition, Token.None);

        (copy.State, copy.IsSuspended) = (RunState.Paused, true);

        Assert.True(cluster.World.RunUntil(() => other.Guests.Count == 0, TimeSpan.FromSeconds(20)), string.Join('\n', cluster.World.Trace.Tail));
        Assert.StartsWith("split-brain", cluster.Resource.Reason, StringComparison.Ordinal);
        Assert.Same(cluster.Guest, cluster.Home.Guests[OneGuestCluster.Vm]);
    }
}
