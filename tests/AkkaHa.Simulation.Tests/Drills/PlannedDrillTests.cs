using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;
using AkkaHa.Node.State;
using AkkaHa.Simulation.Drills;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.Drills;

public sealed class PlannedDrillTests
{
    private const string Configuration = """
        akkaha {
          node = n1
          data-directory = /nowhere
          nodes { n1 { address = "10.0.0.1:4400", votes = 1 }, n2 { address = "10.0.0.2:4400", votes = 1 }, n3 { address = "10.0.0.3:4400", votes = 1 } }
          watchdog.device = /dev/watchdog
        }
        """;

    [SimulatedFact]
    public void A_copy_of_a_cluster_predicts_the_effect_of_losing_a_node()
    {
        var file = Path.GetTempFileName();
        File.WriteAllText(file, Configuration);
        var content = LiveCluster();

        var answer = PlannedDrill.Run(file, content, FaultKind.PowerCut, new NodeName("n2"), seed: 1);

        File.Delete(file);
        Assert.True(answer.IsRecovered, answer.ToString());
        var ranThere = content.State.Resources.Values.Where(r => r.Owner?.Node.Value == "n2").Select(r => r.Id);
        Assert.Equal(ranThere, answer.Resources.Select(r => r.Id));
        // Without a power device the self-fence bound has to pass.
        Assert.All(answer.Resources, r => Assert.InRange(r.Seconds!.Value, 12, 40));
    }

    [SimulatedFact]
    public void A_copy_does_not_wait_for_a_comparison_with_the_real_disks()
    {
        var file = Path.GetTempFileName();
        File.WriteAllText(file, Configuration);
        var live = LiveCluster();
        var data = GuestData.Unknown with { Disks = new([new("/mnt/vm/disk.raw", FingerprintKind.Place, "disk.raw", "vms")]) };
        var state = live.State.Resources.Values.Aggregate(live.State, (next, guest) => next.With(guest with { Data = data }));

        var answer = PlannedDrill.Run(file, live with { State = state }, FaultKind.PowerCut, new NodeName("n2"), seed: 1);

        File.Delete(file);
        Assert.NotEmpty(answer.Resources);
        Assert.All(answer.Resources, guest => Assert.Equal("", guest.Reason));
    }

    [SimulatedFact]
    public void A_copy_recovers_guests_of_any_driver_with_disks_of_any_name()
    {
        var file = Path.GetTempFileName();
        File.WriteAllText(file, Configuration);
        var live = LiveCluster();
        ResourceDefinition AsOnSite(ResourceDefinition guest) => guest with
        {
            Driver = new(guest.Id.Number < 104 ? "libvirt" : "exec"),
            Disks = [new("shared", $"/srv/images/web{guest.Id.Number}.qcow2")],
        };
        var state = live.State.Resources.Values.Aggregate(
            live.State, (next, guest) => next.With(guest with { Definition = AsOnSite(guest.Definition) }));

        var answer =
            PlannedDrill.Run(file, live with { State = state }, FaultKind.PowerCut, new NodeName("n2"), seed: 1);

        File.Delete(file);
        Assert.Null(answer.Violation);
        Assert.NotEmpty(answer.Resources);
        Assert.All(answer.Resources, guest => Assert.Equal("", guest.Reason));
    }

    /// <summary>The state log of a cluster with three nodes and six VMs.</summary>
    private static StateContent LiveCluster()
    {
        var node = new NodeName("n1");
        var world = new SimulatedWorld(new WorldSettings { Seed = 7, Nodes = [node, new NodeName("n2"), new NodeName("n3")], HasBmcs = false });
        var client = new OperatorClient(world);
        world.PowerOn();
        Assert.True(world.RunUntil(() => client.Status(node) is { IsStale: false }, TimeSpan.FromSeconds(60)));
        foreach (var number in Enumerable.Range(101, 6))
            client.Submit(node, new AddResource(OperatorClient.Definition(ResourceId.Vm(number), 512), RequestedState.Started));
        Assert.True(world.RunUntil(() => client.Status(node)!.Resources.Count(r => r.Actual == "started") == 6, TimeSpan.FromSeconds(60)));
        world.RunFor(TimeSpan.FromSeconds(2));
        var replica = Replica.Recover(node, LogSettings.Default, world.Machine(node).Disk.Read(ReplicaActor.Id).Select(e => (JournalEvent)e.Payload));
        foreach (var machine in world.Machines.Values)
            machine.Daemon?.Kill();
        return new StateContent(replica, TailState.Empty.Follow(replica.Log, replica.CommitIndex).Committed);
    }
}
