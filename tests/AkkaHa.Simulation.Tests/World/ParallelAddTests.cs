using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>A script adds guests concurrently.</summary>
public sealed class ParallelAddTests
{
    [SimulatedTheory]
    [InlineData("/links/vm-200", 1)]
    [InlineData("/links/vm-202", 2)]
    public void A_disk_added_under_two_names_goes_to_only_one_guest(string otherDisk, int accepted)
    {
        var cluster = new OneGuestCluster(hasBmcs: true);
        List<string?> refusals = [];

        foreach (var (number, disk) in new[] { (200, "/shared/vm-200"), (202, otherDisk) })
        {
            var definition = OperatorClient.Definition(ResourceId.Vm(number), 64) with { Disks = [new DiskDefinition("shared", disk)] };
            cluster.Client.Submit(cluster.Other, new AddResource(definition, RequestedState.Started), refusals.Add);
        }

        cluster.World.RunFor(TimeSpan.FromSeconds(10));
        Assert.Null(cluster.World.Oracles.Violation);
        Assert.Equal((2, accepted), (refusals.Count, refusals.Count(refusal => refusal is null)));
    }
}
