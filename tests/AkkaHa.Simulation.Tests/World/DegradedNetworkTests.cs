using AkkaHa.Simulation.Network;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>Links that still carry probes, but connections only badly.</summary>
public sealed class DegradedNetworkTests
{
    private static readonly LinkQuality Full = new(TimeSpan.FromMilliseconds(600), TimeSpan.FromMilliseconds(650));

    [SimulatedTheory]
    [InlineData(0.0, 3.0)]
    [InlineData(0.7, 0.0)]
    public void A_host_behind_a_bad_link_keeps_its_guest(double loss, double delaySeconds)
    {
        var cluster = new FreezeCluster(Fencing.Both, RunPlan.DefaultTolerance);
        var delay = TimeSpan.FromSeconds(delaySeconds);

        Degrade(cluster, [cluster.Third], new(delay, delay + LinkQuality.Lan.MaximumDelay) { Loss = loss });
        cluster.Run(300);
        Degrade(cluster, cluster.All, LinkQuality.Lan);
        cluster.Run(90);

        cluster.AssertWhole();
    }

    [SimulatedTheory]
    [InlineData(Fencing.Bmcs)]
    [InlineData(Fencing.Watchdogs)]
    public void The_guest_of_a_hung_CRM_host_fails_over_although_all_links_are_full(Fencing fencing)
    {
        var cluster = new FreezeCluster(fencing, RunPlan.DefaultTolerance);
        Degrade(cluster, cluster.All, Full);
        cluster.Run(60);
        cluster.AssertWhole();

        var victim = cluster.World.Machine(cluster.Status(cluster.Home).CrmNode!.Value);
        var guest = victim.Guests.Keys.Single();
        var others = Array.FindAll(cluster.All, machine => machine != victim);
        victim.Pause();
        cluster.CutOff(victim);

        bool HasFailedOver() => others.Any(machine => machine.Guests.ContainsKey(guest));
        Assert.True(
            cluster.World.RunUntil(HasFailedOver, TimeSpan.FromMinutes(2)),
            string.Join('\n', cluster.World.Trace.Tail));
        cluster.AssertUntouched(others);
    }

    private static void Degrade(FreezeCluster cluster, Machine[] machines, LinkQuality quality)
    {
        foreach (var machine in machines)
        {
            foreach (var other in cluster.All.Where(other => other != machine))
            {
                cluster.World.Links.Degrade(machine.Name, other.Name, quality);
                cluster.World.Links.Degrade(other.Name, machine.Name, quality);
            }
        }
    }
}
