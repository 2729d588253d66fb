using AkkaHa.Core.Model;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Tests.Processes;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>Somebody has started a second copy by mistake, and suspended it at once. Its memory grows older than its disks.</summary>
public sealed class SecondCopyTests
{
    [SimulatedFact]
    public void It_is_ended_as_a_split_brain_and_the_guest_runs_on()
    {
        var cluster = new OneGuestCluster(hasBmcs: true);

        var other = SuspendedCopy(cluster);

        Assert.True(cluster.World.RunUntil(() => other.Guests.Count == 0, TimeSpan.FromSeconds(20)), string.Join('\n', cluster.World.Trace.Tail));
        Assert.StartsWith("split-brain", cluster.Resource.Reason, StringComparison.Ordinal);
        Assert.Same(cluster.Guest, cluster.Home.Guests[OneGuestCluster.Vm]);
    }

    [SimulatedFact]
    public void One_whose_kill_fails_is_named_in_the_status_and_killed_again_until_it_is_gone()
    {
        var cluster = new OneGuestCluster(hasBmcs: true);
        cluster.World.Misbehave(OneGuestCluster.Vm, new GuestBehaviour { StopFails = true });
        var other = SuspendedCopy(cluster);
        cluster.World.RunFor(TimeSpan.FromSeconds(30));
        var isNamed = cluster.World.RunUntil(
            () => cluster.Client.Status(other.Name)?.Problems.Exists(text => text.StartsWith($"the second copy of vm:101 on {other.Name} has not ended", StringComparison.Ordinal)) == true, TimeSpan.FromSeconds(5));

        cluster.World.Misbehave(OneGuestCluster.Vm, new GuestBehaviour());

        Assert.True(cluster.World.RunUntil(() => other.Guests.Count == 0 && !cluster.Resource.IsSplit, TimeSpan.FromSeconds(5)), string.Join('\n', cluster.World.Trace.Tail));
        Assert.True(isNamed);
        Assert.Same(cluster.Guest, cluster.Home.Guests[OneGuestCluster.Vm]);
    }

    private static Machine SuspendedCopy(OneGuestCluster cluster)
    {
        var other = cluster.World.Machine(cluster.Other);
        var copy = other.Spawn(cluster.Guest.Definition, Token.None);
        (copy.State, copy.IsSuspended) = (RunState.Paused, true);
        return other;
    }
}
