using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>A container with an RPO of a minute runs on the last host. The data oracle judges every start.</summary>
public sealed class ReplicatedDiskTests
{
    private static readonly ResourceId Id = ResourceId.Parse("ct:200");

    private ScriptedCluster Cluster => field ??= Start();

    private ReplicatedDisks Disks => Cluster.World.Replicated!;

    private Machine Home => Cluster.Hosts[2];

    [SimulatedFact]
    public void A_power_cut_costs_the_writes_since_the_last_run_and_the_way_back_costs_none()
    {
        Home.CutMains();
        AwaitGuest();
        Home.RestoreMains();
        Home.PowerOn();
        Cluster.Await(() => Cluster.State.Nodes[Home.Name].IsOnline, 120);
        Cluster.Run(5);

        Cluster.Commit(new MoveResource(Id, Home.Name, MoveKind.Relocate, ""));

        Cluster.Await(() => Home.Guests.Values.Any(guest => guest.CanWrite), 60);
        Assert.Equal(1, Disks.Failovers);
    }

    [SimulatedFact]
    public void A_guest_waits_for_a_live_holder_that_cannot_send_its_disk()
    {
        MoveWithoutHolder();
        Cluster.Run(40);
        Assert.Empty(Cluster.Running);

        Disks.Outside.Clear();

        AwaitGuest();
        Assert.Equal(0, Disks.Failovers);
    }

    [SimulatedFact]
    public void The_RPO_holds_if_the_holder_dies_after_the_guest_was_placed()
    {
        Cluster.Run(60);
        MoveWithoutHolder();

        Home.CutMains();

        Cluster.Run(40);
        Assert.Empty(Cluster.Running);
        Cluster.Commit(new SetResource(Cluster.State.Resources[Id].Definition with { Rpo = TimeSpan.FromHours(1) }));
        AwaitGuest();
    }

    [SimulatedFact]
    public void The_rules_hold_in_random_seeds_with_replicas() => Assert.All(
        RandomPlans(6).Select(plan => Run.Of(plan)),
        run => Assert.True(run.Violation is null, $"{run.Plan.Seed}: {run.Violation}\n{string.Join('\n', run.Tail)}"));

    internal static IEnumerable<RunPlan> RandomPlans(int count) => Enumerable.Range(1, int.MaxValue)
        .Select(seed => Swarm.Draw(seed, new SwarmOptions { SafetySeconds = 120, Nodes = 3, HasReplicas = true }))
        .Where(plan => plan.HasReplicas).Take(count);

    private static ScriptedCluster Start()
    {
        var cluster = new ScriptedCluster(
            prepare: world => world.Replicated = new(world, Id, world.Machines.Values.Last()),
            shape: world => world with { Drivers = [DriverDefinition.Proxmox] });
        cluster.Add(2, ScriptedCluster.Vm(Id.Number) with
        {
            Id = Id,
            Rpo = TimeSpan.FromMinutes(1),
            Driver = new(DriverDefinition.Proxmox)
            {
                Source = cluster.Hosts[2].Name,
                Content = DriverDefinition.Replicated,
            },
        });
        cluster.World.Replicated!.Replicate();
        cluster.Run(10);
        return cluster;
    }

    private void MoveWithoutHolder()
    {
        Disks.Outside.Add(Home);
        Cluster.Commit(new MoveResource(Id, Cluster.Hosts[0].Name, MoveKind.Relocate, ""));
        Cluster.Await(() => Cluster.State.Resources[Id].Actual == ActualState.Starting, 60);
    }

    private void AwaitGuest() => Cluster.Await(() => Cluster.Running.Count == 1, 90);
}
